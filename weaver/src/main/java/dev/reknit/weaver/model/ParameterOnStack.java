package dev.reknit.weaver.model;

import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/** Tracks whether the value on top of the stack is an unmodified parameter of the method. */
final class ParameterOnStack extends MethodVisitor {
    private final int locals;
    private boolean given;

    ParameterOnStack(String descriptor, MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
        locals = Type.getArgumentsAndReturnSizes(descriptor) >> 2;
    }

    boolean isGiven() {
        return given;
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        given = opcode <= Opcodes.ALOAD && local > 0 && local < locals;
        super.visitVarInsn(opcode, local);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        given &= name.equals("requireNonNull");
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        given = false;
        super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitInsn(int opcode) {
        given = false;
        super.visitInsn(opcode);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        given &= opcode == Opcodes.CHECKCAST;
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        given = false;
        super.visitJumpInsn(opcode, label);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        given = false;
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }
}
