package dev.reknit.weaver.loaded;

import dev.reknit.weaver.rewrite.ChainedVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Hides generic signatures and nested classes from Byte Buddy's view of a class. The JVM ignores these attributes, so
 * they may be malformed, missing or inconsistent with the descriptors, which would make Byte Buddy fail. Advice does
 * not need them, and Byte Buddy preserves the attributes that it does not see.
 */
final class ErasedTypeView extends ClassVisitor {
    private String name = "";

    private ErasedTypeView(ClassVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    /** The class file without signatures, nested classes and code: enough to describe the class. */
    static byte[] outline(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        OpenedClassReader.of(classFile)
                .accept(new ErasedTypeView(writer), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        return writer.toByteArray();
    }

    @Override
    public void visit(
            int version,
            int access,
            String name,
            @Nullable String signature,
            @Nullable String superName,
            String @Nullable [] interfaces) {
        this.name = name;
        super.visit(version, access, name, null, superName, interfaces);
    }

    @Override
    public void visitInnerClass(String nested, @Nullable String outer, @Nullable String simpleName, int access) {
        if (nested.equals(name)) {
            super.visitInnerClass(nested, outer, simpleName, access);
        }
    }

    @Override
    public @Nullable FieldVisitor visitField(
            int access, String name, String descriptor, @Nullable String signature, @Nullable Object value) {
        return super.visitField(access, name, descriptor, null, value);
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        return super.visitMethod(access, name, descriptor, null, exceptions);
    }

    /**
     * Restores the class's generic signature, which was hidden from Byte Buddy. Member signatures pass through
     * unchanged.
     */
    record Signature(@Nullable String signature) implements ChainedVisitor {
        @Override
        public ClassVisitor before(ClassVisitor next) {
            return new ClassVisitor(OpenedClassReader.ASM_API, next) {
                @Override
                public void visit(
                        int version,
                        int access,
                        String name,
                        @Nullable String unseen,
                        @Nullable String superName,
                        String @Nullable [] interfaces) {
                    super.visit(version, access, name, signature, superName, interfaces);
                }
            };
        }
    }
}
