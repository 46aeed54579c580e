package dev.reknit.weaver.track;

import dev.reknit.weaver.model.CodeUses.Use;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Passes each {@code SecureRandom} that code creates or reads from a field through
 * {@link dev.reknit.runtime.journal.commands.InputHooks}. Replacing the generator, not its calls, also covers libraries
 * that it is given to.
 */
final class SecureRandoms extends MethodVisitor {
    private static final String TYPE = "java/security/SecureRandom";
    private static final String DESCRIPTOR = "L" + TYPE + ";";

    /**
     * The number of allocations whose constructor has not been called yet. A subclass constructor calls its super
     * constructor without an allocation.
     */
    private int allocated;

    private boolean justAllocated;

    private SecureRandoms(MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    /**
     * Wraps the visitor of a method. A class initializer is left unchanged, because the call that triggers it can
     * differ from process to process.
     */
    static MethodVisitor around(MethodVisitor next, String method) {
        return method.equals("<clinit>") ? next : new SecureRandoms(next);
    }

    /**
     * Returns whether a field or method reference shows that the code uses a {@code SecureRandom} that must be
     * replaced.
     */
    static boolean concerns(Use use) {
        return use.isField() ? use.descriptor().equals(DESCRIPTOR) : use.owner().equals(TYPE);
    }

    /** Returns the replacement of {@code SecureRandom::new}, or else the handle itself. */
    static Handle replaced(Handle handle) {
        return handle.equals(new Handle(Opcodes.H_NEWINVOKESPECIAL, TYPE, "<init>", "()V", false))
                ? new Handle(Opcodes.H_INVOKESTATIC, Names.RECORDED, "newSecureRandom", "()" + DESCRIPTOR, false)
                : handle;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        justAllocated = opcode == Opcodes.NEW && type.equals(TYPE);
        super.visitTypeInsn(opcode, type);
        if (opcode == Opcodes.CHECKCAST && type.equals(TYPE)) { // e.g. a cast of ThreadLocal.get()
            replaceBy("secureRandom");
        }
    }

    /** Counts an allocation only if a DUP follows it. The Eclipse compiler omits the DUP if the object is not used. */
    @Override
    public void visitInsn(int opcode) {
        allocated += justAllocated && opcode == Opcodes.DUP ? 1 : 0;
        justAllocated = false;
        super.visitInsn(opcode);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        super.visitFieldInsn(opcode, owner, name, descriptor);
        if ((opcode == Opcodes.GETSTATIC || opcode == Opcodes.GETFIELD) && descriptor.equals(DESCRIPTOR)) {
            replaceBy("secureRandom");
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        justAllocated = false;
        boolean constructs = name.equals("<init>") && allocated > 0;
        if (owner.equals(TYPE) && (constructs || name.startsWith("getInstance"))) {
            allocated -= constructs ? 1 : 0;
            replaceBy("createdSecureRandom");
        }
    }

    private void replaceBy(String method) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.RECORDED, method, "(" + DESCRIPTOR + ")" + DESCRIPTOR, false);
    }
}
