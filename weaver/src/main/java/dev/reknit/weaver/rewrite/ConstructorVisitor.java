package dev.reknit.weaver.rewrite;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds the {@code super(…)} or {@code this(…)} call of a constructor. It is the first constructor call without a
 * pending {@code new}, because compilers emit its arguments, including any objects that they create, directly before
 * the call.
 */
abstract class ConstructorVisitor extends MethodVisitor {
    private int pending;
    private boolean found;

    ConstructorVisitor(MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    /** Called after the call has been written, with the class whose constructor it calls. */
    abstract void initialized(String owner);

    @Override
    public void visitTypeInsn(int opcode, String created) {
        if (opcode == Opcodes.NEW) {
            pending++;
        }
        super.visitTypeInsn(opcode, created);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (!found && name.equals("<init>") && pending-- == 0) {
            found = true;
            initialized(owner);
        }
    }
}
