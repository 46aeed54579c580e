package dev.reknit.weaver.track;

import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.track.TouchRules.Barrier;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the barriers that {@link Barriers} chooses for one method, and records which kinds it has generated. A
 * barrier passes copies of operands to the runtime, and so leaves the operand stack as it was, unless noted otherwise.
 * No barrier contains a branch, so none needs a stack map frame.
 */
final class BarrierEmitter {
    /** The additional operand stack slots that a barrier needs: for five of operands, and the undo log. */
    static final int EXTRA_STACK = 6;

    private static final String OBJECT = "Ljava/lang/Object;";

    private final MethodVisitor code;
    private final int log;
    private final int firstFreeLocal;
    private final boolean isOfLibrary;
    final UseBarriers uses;

    private int localsNeeded;
    private boolean hasBarriers;
    private boolean writesArrays;
    private boolean letsArraysOut;

    /**
     * Creates an emitter.
     *
     * @param log the local variable that holds the undo log; negative if each barrier looks it up
     * @param isOfLibrary whether the method belongs to a woven library, which has barriers of its own
     */
    BarrierEmitter(MethodVisitor code, int log, int firstFreeLocal, boolean isOfLibrary) {
        this.isOfLibrary = isOfLibrary;
        this.code = code;
        this.log = log;
        this.firstFreeLocal = firstFreeLocal;
        this.uses = new UseBarriers(code, log, firstFreeLocal);
    }

    /** Returns whether any barrier was generated, other than by {@link #afterUntrackedCreation}. */
    boolean hasBarriers() {
        return hasBarriers || uses.hasAny();
    }

    /**
     * Returns whether the code writes elements of arrays that it has not created, or passes such arrays to code that
     * may.
     */
    boolean writesArrays() {
        return writesArrays;
    }

    /** Returns whether the code passes arrays that it has not created to code without barriers. */
    boolean letsArraysOut() {
        return letsArraysOut;
    }

    /** Returns the number of local variables that the barriers need, including those of the method if they add any. */
    int localsNeeded() {
        return Math.max(localsNeeded, uses.localsNeeded());
    }

    /** Has the parameter in a local variable copied if it is known to be state. */
    void reportParameter(int local) {
        code.visitVarInsn(Opcodes.ALOAD, local);
        call(Names.LOG, "copyArgument", OBJECT);
    }

    /** Passes the parameter in a local variable to a barrier of {@code StateRoots}. */
    void reportArgument(int local, String barrier) {
        code.visitVarInsn(Opcodes.ALOAD, local);
        call(Names.ROOTS, barrier, OBJECT);
    }

    /** Reports that the code of a class has received the object on top of the stack, which may be an entity. */
    void afterEntity(String receiver) {
        code.visitInsn(Opcodes.DUP);
        code.visitLdcInsn(Type.getObjectType(receiver));
        call(Names.ROOTS, "received", OBJECT + "Ljava/lang/Class;");
    }

    /** Like {@link #afterEntity}, for a parameter. */
    void reportEntity(int local, String receiver) {
        code.visitVarInsn(Opcodes.ALOAD, local);
        afterEntity(receiver);
        code.visitInsn(Opcodes.POP);
    }

    // ---- fields

    /** Calls the method that {@link Members} adds to the declaring class, which logs the fields of the target. */
    void beforeLoggedWrite(String accessibleOwner, TrackedClass declaring, FieldModel field, int valueSlots) {
        copyTargetToTop(code, valueSlots);
        code.visitLdcInsn(declaring.bitOf(field));
        call(accessibleOwner, Names.TOUCH, "L" + declaring.name() + ";I");
    }

    /** Reports the target of a write to an unlogged field, such as a public one. */
    void beforeUnloggedWrite(int valueSlots) {
        copyTargetToTop(code, valueSlots);
        call(Names.OPEN_FIELDS, "writing", OBJECT);
    }

    /** Has the target copied before a library writes a copied field. The call may have used a handle to get there. */
    void beforeCopiedWrite(int valueSlots) {
        copyTargetToTop(code, valueSlots);
        call(Names.LIBRARY_LOG, "assigning", OBJECT);
    }

    /** Has the target copied before a write to a state field that a class outside the nest declares. */
    void beforeWriteOutsideNest(int valueSlots) {
        copyTargetToTop(code, valueSlots);
        new TouchBarriers(code, log).writing();
        hasBarriers = true;
    }

    /** Turns the stack {@code target, value} into {@code target, value, target}. */
    static void copyTargetToTop(MethodVisitor code, int valueSlots) {
        if (valueSlots == 1) {
            code.visitInsn(Opcodes.DUP2);
            code.visitInsn(Opcodes.POP);
        } else {
            code.visitInsn(Opcodes.DUP2_X1);
            code.visitInsn(Opcodes.POP2);
            code.visitInsn(Opcodes.DUP_X2);
        }
    }

    /** Has the value that was read copied if it is untracked. */
    void afterLoggedRead() {
        boolean hasHolder = log >= 0 || isOfLibrary;
        code.visitInsn(hasHolder ? Opcodes.DUP_X1 : Opcodes.DUP);
        call(
                isOfLibrary ? Names.LIBRARY_LOG : Names.LOG,
                isOfLibrary ? "read" : "copyRead",
                hasHolder ? OBJECT + OBJECT : OBJECT);
    }

    /** Leaves a copy of the target for {@link #afterLoggedRead}, except in an application's constructor. */
    void beforeLoggedRead() {
        if (log >= 0 || isOfLibrary) {
            code.visitInsn(Opcodes.DUP);
        }
    }

    /** Leaves a copy of the target on the stack, which {@link #afterUnloggedRead} consumes. */
    void beforeUnloggedRead() {
        code.visitInsn(Opcodes.DUP);
    }

    /** Reports the target and the value that was read from it. */
    void afterUnloggedRead() {
        code.visitInsn(Opcodes.DUP_X1);
        call(Names.OPEN_FIELDS, "reading", OBJECT + OBJECT);
    }

    /** Reports that the code reads a cursor, such as an iterator, through which it may write to a hidden object. */
    void beforeCursorRead() {
        new TouchBarriers(code, log).usingCursor();
        hasBarriers = true;
    }

    /** Logs the old value of a transient field. */
    void beforeTransientWrite(String owner, String name, String descriptor) {
        copyTargetToTop(code, Type.getType(descriptor).getSize());
        code.visitInsn(Opcodes.DUP);
        String logged = Members.getAsLogged(code, owner, name, descriptor);
        code.visitLdcInsn(Type.getObjectType(owner));
        code.visitLdcInsn(name);
        call(Names.TRANSIENT_LOG, "write", OBJECT + logged + "Ljava/lang/Class;Ljava/lang/String;");
    }

    /** Like {@link #afterUnloggedRead}, for a transient field. */
    void afterTransientRead() {
        code.visitInsn(Opcodes.DUP_X1);
        call(Names.TRANSIENT_LOG, "read", OBJECT + OBJECT);
    }

    /** Like {@link #afterUnloggedRead}, for a state field whose value needs no copy. */
    void afterStateRead() {
        code.visitInsn(Opcodes.DUP_X1);
        call(Names.STATE_REACH, "read", OBJECT + OBJECT);
    }

    // ---- arrays

    /** Logs an element. The stack {@code array, index, value} first gets copies of the array and the index on top. */
    void beforeElementWrite(int valueSlots) {
        if (valueSlots == 1) {
            code.visitInsn(Opcodes.DUP_X2);
            code.visitInsn(Opcodes.POP);
            code.visitInsn(Opcodes.DUP2_X1);
        } else {
            code.visitInsn(Opcodes.DUP2_X2);
            code.visitInsn(Opcodes.POP2);
            code.visitInsn(Opcodes.DUP2_X2);
        }
        call(Names.ARRAYS, "write", OBJECT + "I");
    }

    /** Turns the stack {@code array, index} into {@code array, array, index}. */
    void beforeElementRead() {
        code.visitInsn(Opcodes.SWAP);
        code.visitInsn(Opcodes.DUP_X1);
        code.visitInsn(Opcodes.SWAP);
    }

    /** Has the element that was read copied if it is untracked. */
    void afterElementRead() {
        if (isOfLibrary) {
            afterLoggedRead();
        } else {
            code.visitInsn(Opcodes.DUP_X1);
            call(Names.LOG, "copyReadElement", OBJECT + OBJECT);
        }
    }

    /** Replaces a call of {@code System.arraycopy} by the runtime's logging version, and so consumes the arguments. */
    void loggingArraycopy() {
        call(Names.ARRAYS, "arraycopy", OBJECT + "I" + OBJECT + "II");
    }

    /** Saves the whole array on top of the stack, because code without barriers may write to it. */
    void saveEscapingArray() {
        saveArray("all");
    }

    /** Saves the array on top of the stack, which a stream will only read. */
    void saveStreamedArray() {
        saveArray(log >= 0 ? "reading" : "all");
    }

    private void saveArray(String barrier) {
        code.visitInsn(Opcodes.DUP);
        call(Names.ARRAYS, barrier, OBJECT);
        letsArraysOut = true;
    }

    /**
     * Saves the argument at index {@code first} and the arrays after it. To bring each to the top of the stack, the
     * later arguments are spilled to locals, and then reloaded.
     */
    void saveEscapingArguments(Type[] arguments, int first) {
        int spillLocal = firstFreeLocal;
        for (int i = arguments.length - 1; i >= first; i--) {
            if (i == first || arguments[i].getSort() == Type.ARRAY) {
                saveEscapingArray();
            }
            if (i > first) {
                code.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), spillLocal);
                spillLocal += arguments[i].getSize();
            }
        }
        localsNeeded = Math.max(localsNeeded, spillLocal);
        for (int i = first + 1; i < arguments.length; i++) {
            spillLocal -= arguments[i].getSize();
            code.visitVarInsn(arguments[i].getOpcode(Opcodes.ILOAD), spillLocal);
        }
    }

    // ---- calls

    /** Generates the barriers of a call's receiver and arguments, as {@link TouchRules#of} lists them. */
    void beforeCall(int opcode, String owner, String name, String descriptor, Barrier[] barriers) {
        int locals = new TouchBarriers(code, log).before(opcode, owner, name, descriptor, barriers, firstFreeLocal);
        localsNeeded = Math.max(localsNeeded, locals);
        hasBarriers = true;
    }

    /**
     * Reports the array on top of the stack as new.
     *
     * @param isBarrier whether the method needs a body with barriers for this alone, since another may fill the array
     */
    void afterArrayCreation(int dimensions, boolean isBarrier) {
        hasBarriers |= isBarrier;
        code.visitInsn(Opcodes.DUP);
        code.visitIntInsn(Opcodes.SIPUSH, dimensions);
        pushLog();
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC, Names.ARRAYS, "created", "(" + OBJECT + "I" + Names.LOG_DESCRIPTOR + ")V", false);
    }

    /** Reports the untracked object on top of the stack as new. This only spares a copy, so it counts as no barrier. */
    void afterUntrackedCreation() {
        new TouchBarriers(code, log).created();
    }

    /**
     * Emits a call of a static barrier method, and passes the undo log as the last argument if a local has it. The
     * barriers of a library, and those for transient fields and roots, always take it.
     */
    private void call(String owner, String name, String parameters) {
        boolean passesLog = log >= 0
                || owner.equals(Names.LIBRARY_LOG)
                || owner.equals(Names.TRANSIENT_LOG)
                || owner.equals(Names.ROOTS);
        if (passesLog) {
            pushLog();
        }
        String descriptor = "(" + parameters + (passesLog ? Names.LOG_DESCRIPTOR : "") + ")V";
        code.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, descriptor, false);
        hasBarriers = true;
        writesArrays |= owner.equals(Names.ARRAYS);
    }

    private void pushLog() {
        if (log >= 0) {
            code.visitVarInsn(Opcodes.ALOAD, log);
        } else {
            code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "current", "()" + Names.LOG_DESCRIPTOR, false);
        }
    }
}
