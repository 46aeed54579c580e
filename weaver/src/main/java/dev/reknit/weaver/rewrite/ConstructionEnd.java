package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassModel;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Notifies the gate of a durable class at each return from a constructor. A constructor that delegates with
 * {@code this(…)} leaves the notification to the constructor that it calls, so the rest of its own body runs after the
 * notification.
 */
final class ConstructionEnd extends ConstructorVisitor {
    /** The stack slots for the gate and the object. */
    private static final int STACK = 2;

    private final ClassModel type;
    private final Constant gate;
    private boolean leaves;

    ConstructionEnd(MethodVisitor next, ClassModel type, Constant gate) {
        super(next);
        this.type = type;
        this.gate = gate;
    }

    @Override
    void initialized(String owner) {
        leaves = owner.equals(type.name());
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        if (local == 0 && opcode >= Opcodes.ISTORE && opcode <= Opcodes.ASTORE) {
            throw ClassFileException.of(new IllegalStateException("a constructor has something else in place of this"));
        }
        super.visitVarInsn(opcode, local);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.RETURN && !leaves) {
            gate.load(mv, type.name());
            super.visitVarInsn(Opcodes.ALOAD, 0);
            super.visitMethodInsn(
                    Opcodes.INVOKEVIRTUAL, Names.DURABLE_GATE, "constructed", "(Ljava/lang/Object;)V", false);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
