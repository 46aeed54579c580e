package dev.reknit.weaver.track;

import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Has the initializer of a class run outside of the scope that happens to need the class first. It runs once: a rollback would leave its constants empty
 * for good, and a journaled call would do more in one process than in another.
 *
 * <pre>{@code
 * UndoLog.beginInitializer();
 * try {
 *     ...                          // as it was
 * } finally {
 *     UndoLog.endInitializer();
 * }
 * }</pre>
 */
final class InitializerApart extends MethodVisitor {
    private final boolean hasFrames;
    private final Label start = new Label();

    InitializerApart(MethodVisitor next, int version) {
        super(OpenedClassReader.ASM_API, next);
        this.hasFrames = (version & 0xffff) >= Opcodes.V1_6;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        call("beginInitializer");
        super.visitLabel(start);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.RETURN) {
            call("endInitializer");
        }
        super.visitInsn(opcode);
    }

    /** The handler is entered last, so that those of the code come first. */
    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        Label handler = new Label();
        super.visitTryCatchBlock(start, handler, handler, null);
        super.visitLabel(handler);
        if (hasFrames) {
            super.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
        }
        call("endInitializer");
        super.visitInsn(Opcodes.ATHROW);
        super.visitMaxs(Math.max(maxStack, 1), maxLocals);
    }

    private void call(String name) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, name, "()V", false);
    }
}
