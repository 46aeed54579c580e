package dev.reknit.weaver.check.replay;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/** Finds a method's field assignments, and whether each value comes directly from a call that matches a filter. */
final class Assignments extends MethodVisitor {
    /** The filter for the calls of interest. */
    interface Source {
        boolean is(String owner, String name, String descriptor);
    }

    /** Notified of each assignment. */
    interface Listener {
        void assigned(String field, boolean isStatic, boolean fromSource);
    }

    private final Source source;
    private final Listener listener;
    private boolean made;

    Assignments(Source source, Listener listener) {
        super(OpenedClassReader.ASM_API);
        this.source = source;
        this.listener = listener;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        made = source.is(owner, name, descriptor);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        made = false;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
            listener.assigned(name, opcode == Opcodes.PUTSTATIC, made);
        }
        made = false;
    }
}
