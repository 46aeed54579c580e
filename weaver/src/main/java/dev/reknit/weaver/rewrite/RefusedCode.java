package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Makes a method throw on entry. The original code is kept after the throwing call, so that the method still verifies.
 */
public final class RefusedCode extends MethodVisitor {
    /** The maximum length of the message, well within the size limit of a constant. */
    private static final int LIMIT = 10_000;

    private final String why;

    /** Creates a visitor that makes the method throw with the given message. */
    public RefusedCode(MethodVisitor next, String why) {
        super(OpenedClassReader.ASM_API, next);
        this.why = why;
    }

    /** Returns as much of a message as a constant can hold. */
    static String shortened(String why) {
        return why.substring(0, Math.min(why.length(), LIMIT));
    }

    @Override
    public void visitCode() {
        super.visitCode();
        super.visitLdcInsn(shortened(why));
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.DURABLE_GATE, "refuse", "(Ljava/lang/String;)V", false);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(Math.max(maxStack, 1), maxLocals);
    }
}
