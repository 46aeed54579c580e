package dev.reknit.weaver.rewrite;

import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.description.field.FieldDescription;
import net.bytebuddy.description.field.FieldList;
import net.bytebuddy.description.method.MethodList;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.pool.TypePool;

/** Puts an ASM visitor into Byte Buddy's chain, and leaves the flags of the reader and the writer unchanged. */
public interface ChainedVisitor extends AsmVisitorWrapper {
    /** Returns the visitor, which passes its output to the next one. */
    ClassVisitor before(ClassVisitor next);

    @Override
    default int mergeWriter(int flags) {
        return flags;
    }

    @Override
    default int mergeReader(int flags) {
        return flags;
    }

    @Override
    default ClassVisitor wrap(
            TypeDescription type,
            ClassVisitor next,
            Implementation.Context context,
            TypePool pool,
            FieldList<FieldDescription.InDefinedShape> fields,
            MethodList<?> methods,
            int writerFlags,
            int readerFlags) {
        return before(next);
    }
}
