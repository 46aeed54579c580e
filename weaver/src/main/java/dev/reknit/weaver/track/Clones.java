package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Resets the lock and the mark of each copy that {@link Object#clone} makes, so that it does not share the original's.
 */
final class Clones extends MethodVisitor {
    private static final String DESCRIPTOR = "()Ljava/lang/Object;";

    /** The extra stack slots: the copy, and a null lock or a mark. */
    private static final int STACK = 3;

    private final TrackedNest nest;
    private final ClassModel type;
    private final ClassIndex index;

    Clones(MethodVisitor next, TrackedNest nest, ClassModel type, ClassIndex index) {
        super(OpenedClassReader.ASM_API, next);
        this.nest = nest;
        this.type = type;
        this.index = index;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (name.equals("clone") && descriptor.equals(DESCRIPTOR) && isOfObject(owner)) {
            if (nest.hasMark(type.name())) {
                copied(Names.MARKED);
                super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "initialMark", "()J", false);
                super.visitMethodInsn(Opcodes.INVOKEINTERFACE, Names.MARKED, Names.MARK, "(J)V", true);
            }
            if (nest.find(type.name()) != null) {
                copied(Names.TRACKED);
                super.visitInsn(Opcodes.ACONST_NULL);
                String taking = "(" + Names.INSTANCE_LOCK_DESCRIPTOR + ")V";
                super.visitMethodInsn(Opcodes.INVOKEINTERFACE, Names.TRACKED, Names.LOCK, taking, true);
            }
        }
    }

    /**
     * Returns whether a call resolves to {@code Object.clone}: {@code super.clone()}, or {@code clone()} without an
     * override.
     */
    private boolean isOfObject(String owner) {
        if (!owner.equals(type.name())) {
            return owner.equals(Names.OBJECT);
        }
        ClassModel each = type;
        while (each != null
                && each.superName() != null
                && each.method("clone", DESCRIPTOR).isEmpty()) {
            if (each.superName().equals(Names.OBJECT)) {
                return true;
            }
            each = index.find(each.superName()).orElse(null);
        }
        return false;
    }

    private void copied(String interfaceName) {
        super.visitInsn(Opcodes.DUP);
        super.visitTypeInsn(Opcodes.CHECKCAST, interfaceName);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
