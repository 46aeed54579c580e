package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the test that diverts a method to its body with barriers if a scope is open:
 *
 * <pre>{@code
 * if (UndoLog.scopeFlag() != 0) {
 *     UndoLog log = UndoLog.current();
 *     if (log != null) {
 *         return reknit$scoped$book(log, order);
 *     }
 * }
 * }</pre>
 */
final class Prologue extends MethodVisitor {
    private final ClassModel type;
    private final MethodModel method;
    private final int line;
    private final boolean endsTurn;
    private final Label start = new Label();

    /** The first label of the original code, at which the ranges of the parameters begin. */
    private @Nullable Label originalStart;

    /**
     * Creates the visitor.
     *
     * @param line the method's first line; negative if it is not known
     * @param endsTurn whether the original body may write to the arrays of its receiver
     */
    Prologue(MethodVisitor next, ClassModel type, MethodModel method, int line, boolean endsTurn) {
        super(OpenedClassReader.ASM_API, next);
        this.type = type;
        this.method = method;
        this.line = line;
        this.endsTurn = endsTurn;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        super.visitLabel(start);
        Label outside = new Label();
        Label body = new Label();
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "scopeFlag", "()I", false);
        super.visitJumpInsn(Opcodes.IFEQ, body);
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "current", "()" + Names.LOG_DESCRIPTOR, false);
        super.visitInsn(Opcodes.DUP);
        super.visitJumpInsn(Opcodes.IFNULL, outside);
        callScoped();
        super.visitInsn(method.result().getOpcode(Opcodes.IRETURN));
        super.visitLabel(outside);
        super.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {Names.LOG});
        super.visitInsn(Opcodes.POP);
        super.visitLabel(body);
        super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        super.visitInsn(Opcodes.NOP); // separates this frame from a frame at the start of the original code
        if (endsTurn && !method.isStatic()) {
            Members.callTurn(mv, type.name(), Barriers.Body.NO_LOG);
        }
    }

    private void callScoped() {
        if (line >= 0) {
            // Stack traces need a line for this call. The test before it has none, so no breakpoint stops there.
            Label call = new Label();
            super.visitLabel(call);
            super.visitLineNumber(line, call);
        }
        int local = 0;
        if (!method.isStatic()) {
            super.visitVarInsn(Opcodes.ALOAD, local++);
            super.visitInsn(Opcodes.SWAP);
        }
        for (Type each : method.parameters()) {
            super.visitVarInsn(each.getOpcode(Opcodes.ILOAD), local);
            local += each.getSize();
        }
        super.visitMethodInsn(
                method.isStatic() ? Opcodes.INVOKESTATIC : Opcodes.INVOKESPECIAL,
                type.name(),
                Names.scoped(method.name()),
                Names.scopedDescriptor(method.descriptor()),
                type.isInterface());
    }

    @Override
    public void visitLabel(Label label) {
        if (originalStart == null) {
            originalStart = label;
        }
        super.visitLabel(label);
    }

    @Override
    public void visitLocalVariable(
            String name, String descriptor, @Nullable String signature, Label from, Label to, int index) {
        // The upper bits hold the slots of the arguments, and count a receiver even for a static method.
        int arguments = (Type.getArgumentsAndReturnSizes(method.descriptor()) >> 2) - (method.isStatic() ? 1 : 0);
        boolean isParameter = index < arguments && from.equals(originalStart);
        super.visitLocalVariable(name, descriptor, signature, isParameter ? start : from, to, index);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        int logAndArguments = 1 + (Type.getArgumentsAndReturnSizes(method.descriptor()) >> 2);
        super.visitMaxs(Math.max(maxStack, Math.max(2, logAndArguments)), maxLocals);
    }
}
