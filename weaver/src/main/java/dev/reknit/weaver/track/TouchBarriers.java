package dev.reknit.weaver.track;

import dev.reknit.weaver.track.TouchRules.Barrier;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the barriers that {@link TouchRules} requires: calls of the runtime's {@code TouchLog}, which copies an
 * object before code without barriers can change it. The barriers have no branch, and need three stack slots.
 *
 * @param log the local variable that holds the undo log; negative if each barrier looks it up
 */
record TouchBarriers(MethodVisitor code, int log) {
    private static final String OBJECT = "Ljava/lang/Object;";

    /**
     * Writes the barriers of a call whose operands are on the stack.
     *
     * @param barriers the barrier of the receiver, followed by that of each argument
     * @param free the first unused local variable
     * @return how many local variables the code needs
     */
    int before(int opcode, String owner, String name, String descriptor, Barrier[] barriers, int free) {
        Type[] arguments = Type.getArgumentTypes(descriptor);
        int[] locals = new int[arguments.length];
        // Move the arguments to local variables, which leaves the receiver, if any, on top of the stack.
        int next = free;
        for (int i = arguments.length - 1; i >= 0; i--) {
            locals[i] = next;
            code.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), next);
            next += arguments[i].getSize();
        }
        if (opcode == Opcodes.INVOKESTATIC && barriers[0] == Barrier.CALLING) {
            code.visitLdcInsn(Type.getObjectType(owner)); // The class stands for the missing receiver.
            call("calling", OBJECT, "V");
        } else {
            touch(barriers[0]);
        }
        // Report each argument that is passed to other code, together with the receiver or class that gets it.
        for (int i = 0; i < arguments.length; i++) {
            if (barriers[i + 1] == Barrier.PASSING || barriers[i + 1] == Barrier.RUNNING) {
                if (opcode == Opcodes.INVOKESTATIC || name.equals("<init>")) {
                    code.visitLdcInsn(Type.getObjectType(owner));
                } else {
                    code.visitInsn(Opcodes.DUP);
                }
                code.visitVarInsn(Opcodes.ALOAD, locals[i]);
                code.visitInsn(Opcodes.SWAP); // The runtime takes the argument first, and then the callee.
                call(barriers[i + 1] == Barrier.PASSING ? "passing" : "running", OBJECT + OBJECT, "V");
            }
        }
        // Load the arguments again, and apply the remaining barrier of each while it is on top of the stack.
        for (int i = 0; i < arguments.length; i++) {
            code.visitVarInsn(arguments[i].getOpcode(Opcodes.ILOAD), locals[i]);
            Barrier barrier = barriers[i + 1];
            // The first two barriers replace a function by a wrapper of the same type.
            if (barrier == Barrier.CALLBACK) {
                call("callback", arguments[i].getDescriptor(), arguments[i].getDescriptor());
            } else if (barrier == Barrier.SUPPLYING) {
                call("supplying", arguments[i].getDescriptor(), arguments[i].getDescriptor());
            } else {
                touch(barrier);
            }
        }
        return next;
    }

    /** Writes the barrier that marks the object on top of the stack as new. */
    void created() {
        code.visitInsn(Opcodes.DUP);
        call("created", OBJECT, "V");
    }

    /** Writes the barrier before a write to the object on top of the stack, and pops that object. */
    void writing() {
        call("writing", OBJECT, "V");
    }

    /** Writes the barrier before a cursor, such as an iterator, is read from a field. */
    void usingCursor() {
        call("usingCursor", "", "V");
    }

    /** Writes a barrier that needs only the top of the stack. */
    private void touch(Barrier barrier) {
        if (barrier == Barrier.ESCAPING) {
            code.visitInsn(Opcodes.DUP);
            code.visitInsn(Opcodes.ACONST_NULL); // A null callee stands for code without barriers.
            call("passing", OBJECT + OBJECT, "V");
        } else if (barrier == Barrier.WRITING || barrier == Barrier.CALLING) {
            code.visitInsn(Opcodes.DUP);
            call(barrier == Barrier.WRITING ? "writing" : "calling", OBJECT, "V");
        }
        if (barrier == Barrier.FORKING || barrier == Barrier.PARALLEL) {
            call("forking", "", "V");
        }
        if (barrier == Barrier.JOINING || barrier == Barrier.PARALLEL) {
            call("joining", "", "V");
        }
    }

    private void call(String name, String parameters, String result) {
        if (log >= 0) {
            code.visitVarInsn(Opcodes.ALOAD, log);
        } else {
            code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "current", "()" + Names.LOG_DESCRIPTOR, false);
        }
        String descriptor = "(" + parameters + Names.LOG_DESCRIPTOR + ")" + result;
        code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.TOUCH_LOG, name, descriptor, false);
    }
}
