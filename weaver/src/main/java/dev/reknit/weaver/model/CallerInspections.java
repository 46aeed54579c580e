package dev.reknit.weaver.model;

import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Collects the calls by which a method inspects its caller: any {@code getCallerClass}, as in the JDK and in logging
 * libraries, or a walk of the stack.
 */
final class CallerInspections extends MethodVisitor {
    private static final Set<String> OF_STACK =
            Set.of("java/lang/StackWalker.walk", "java/lang/StackWalker.forEach", "java/lang/Thread.getStackTrace");

    private final List<String> into;

    /**
     * Whether the last instruction created a throwable. Reading the stack trace of such a new throwable inspects the
     * current stack rather than an earlier failure.
     */
    private boolean madeThrowable;

    CallerInspections(List<String> into, MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
        this.into = into;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean asks = name.equals("getCallerClass")
                || OF_STACK.contains(owner + "." + name)
                || (madeThrowable && name.equals("getStackTrace"));
        String question = owner.substring(owner.lastIndexOf('/') + 1).replace('$', '.') + "." + name;
        if (asks && !into.contains(question)) {
            into.add(question);
        }
        madeThrowable = opcode == Opcodes.INVOKESPECIAL
                && (owner.equals("java/lang/Throwable") || owner.equals("java/lang/Exception"));
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        madeThrowable = false;
        super.visitVarInsn(opcode, variable);
    }
}
