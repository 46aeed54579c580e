package dev.reknit.weaver.track;

import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Generates the calls of the runtime's {@code UseLog}, which tell the writes of a call from those of other threads. The
 * barriers have no branch. The token of a call is kept in the first free local variable, and its arguments above that.
 */
final class UseBarriers {
    private static final String OBJECT = "Ljava/lang/Object;";

    private final MethodVisitor code;
    private final int log;
    private final int token;
    private int localsNeeded;
    private boolean hasAny;

    /** @param log the local variable that holds the undo log; negative if each barrier looks it up */
    UseBarriers(MethodVisitor code, int log, int firstFreeLocal) {
        this.code = code;
        this.log = log;
        this.token = firstFreeLocal;
    }

    boolean hasAny() {
        return hasAny;
    }

    int localsNeeded() {
        return localsNeeded;
    }

    /** Writes the barriers before a call whose operands are on the stack. */
    void before(UseRule rule, int opcode, String owner, String name, String descriptor) {
        Type[] arguments = Type.getArgumentTypes(descriptor);
        int[] locals = new int[arguments.length];
        int next = token + 1;
        for (int i = arguments.length - 1; i >= 0; i--) {
            locals[i] = next;
            code.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), next);
            next += arguments[i].getSize();
        }
        localsNeeded = Math.max(localsNeeded, next);
        switch (rule.announcement()) {
            case NONE -> {}
            case OPAQUE -> calling(Names.OBJECT);
            case CALLING -> calling(opcode == Opcodes.INVOKESTATIC || name.equals("<init>") ? owner : null);
            case WRITING, FILLING -> {
                code.visitInsn(rule.announcement() == UseRule.Announcement.WRITING ? Opcodes.DUP : Opcodes.ACONST_NULL);
                loadKey(owner, arguments, locals);
                writing(name);
            }
        }
        operand(rule.operands().get(0));
        for (int i = 0; i < arguments.length; i++) {
            code.visitVarInsn(arguments[i].getOpcode(Opcodes.ILOAD), locals[i]);
            operand(rule.operands().get(i + 1));
        }
    }

    /** Announces the code of a class, or of the receiver on top of the stack if {@code type} is null. */
    private void calling(@Nullable String type) {
        if (type == null) {
            code.visitInsn(Opcodes.DUP);
        } else {
            code.visitLdcInsn(Type.getObjectType(type));
        }
        call("calling", OBJECT, "I");
        code.visitVarInsn(Opcodes.ISTORE, token);
    }

    /** Loads the first argument if it is an object, or the only number that an atomic receives; otherwise null. */
    private void loadKey(String owner, Type[] arguments, int[] locals) {
        int sort = arguments.length == 0 ? Type.VOID : arguments[0].getSort();
        if (sort == Type.OBJECT) {
            code.visitVarInsn(Opcodes.ALOAD, locals[0]);
        } else if (arguments.length == 1
                && (sort == Type.INT || sort == Type.LONG)
                && owner.startsWith("java/util/concurrent/atomic/")) {
            code.visitVarInsn(arguments[0].getOpcode(Opcodes.ILOAD), locals[0]);
            if (sort == Type.INT) {
                code.visitInsn(Opcodes.I2L);
            }
            code.visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Long", "valueOf", "(J)Ljava/lang/Long;", false);
        } else {
            code.visitInsn(Opcodes.ACONST_NULL);
        }
    }

    /** Announces a write, and pops its target and key. */
    private void writing(String member) {
        code.visitLdcInsn(member);
        call("writing", OBJECT + OBJECT + "Ljava/lang/String;", "I");
        code.visitVarInsn(Opcodes.ISTORE, token);
    }

    private void operand(UseRule.Operand barrier) {
        if (barrier == UseRule.Operand.SUPPLIER) {
            call("supplying", "Ljava/util/function/Supplier;", "Ljava/util/function/Supplier;");
        } else if (barrier != UseRule.Operand.NONE) {
            code.visitInsn(Opcodes.DUP);
            call(barrier == UseRule.Operand.PASSED ? "passing" : "lending", OBJECT, "V");
        }
    }

    void after(UseRule rule) {
        if (rule.announcement() != UseRule.Announcement.NONE) {
            returned();
        }
    }

    /** Writes the barrier before the assignment of a field that is not logged; {@link #returned} must follow. */
    void beforeAssignment(String field, int valueSlots) {
        BarrierEmitter.copyTargetToTop(code, valueSlots);
        code.visitInsn(Opcodes.ACONST_NULL);
        writing("=" + field);
        localsNeeded = Math.max(localsNeeded, token + 1);
    }

    void returned() {
        code.visitVarInsn(Opcodes.ILOAD, token);
        call("returned", "I", "V");
    }

    /** Reports the result on top of the stack. */
    void returning() {
        code.visitInsn(Opcodes.DUP);
        call("returning", OBJECT, "V");
    }

    void unlocked() {
        call("unlocked", "", "V");
    }

    void unreported() {
        call("unreported", "", "V");
    }

    void caught() {
        call("caught", "", "V");
    }

    /** Reports the lock on top of the stack, and pops it. */
    void locking(boolean hasThis) {
        if (hasThis) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
        } else {
            code.visitInsn(Opcodes.DUP);
        }
        call("locking", OBJECT + OBJECT, "V");
    }

    /** Reports the release of the lock on top of the stack, and pops it. */
    void unlocking() {
        call("unlocking", OBJECT, "V");
    }

    private void call(String name, String parameters, String result) {
        if (log >= 0) {
            code.visitVarInsn(Opcodes.ALOAD, log);
        } else {
            code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "current", "()" + Names.LOG_DESCRIPTOR, false);
        }
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                Names.USE_LOG,
                name,
                "(" + parameters + Names.LOG_DESCRIPTOR + ")" + result,
                false);
        hasAny = true;
    }
}
