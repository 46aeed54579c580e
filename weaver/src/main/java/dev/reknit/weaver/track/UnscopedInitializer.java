package dev.reknit.weaver.track;

import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Makes a static initializer run outside the rollback scope of the call that happens to trigger it. The initializer
 * runs only once, so a rollback would leave its constants empty permanently, and the same journaled call would log more
 * in one process than in another.
 *
 * <p>The original code is wrapped in {@code try}/{@code finally}, between {@code UndoLog.beginInitializer()} and
 * {@code UndoLog.endInitializer()}.
 */
final class UnscopedInitializer extends MethodVisitor {
    private final boolean hasFrames;
    private final Label start = new Label();

    UnscopedInitializer(MethodVisitor next, int version) {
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

    /**
     * Appends the {@code finally} handler. It is registered last, so that the initializer's own handlers take
     * precedence.
     */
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
