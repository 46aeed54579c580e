package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/** Has a method throw before its code runs, which stays behind that for the verifier's sake. */
public final class RefusedCode extends MethodVisitor {
    /** More than enough, and less than a constant can hold. */
    private static final int MOST = 10_000;

    private final String why;

    /** Takes what the method is to say. */
    public RefusedCode(MethodVisitor next, String why) {
        super(OpenedClassReader.ASM_API, next);
        this.why = why;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        super.visitLdcInsn(why.substring(0, Math.min(why.length(), MOST)));
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.DURABLE_GATE, "refuse", "(Ljava/lang/String;)V", false);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(Math.max(maxStack, 1), maxLocals);
    }
}
