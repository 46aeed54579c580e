package dev.reknit.weaver.track;

import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.track.TouchRules.Barrier;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Inserts barriers into a method. A barrier before a write lets the write be rolled back. A barrier after a read that
 * may yield an untracked object copies that object before the code uses it. No barrier contains a branch, so none needs
 * a stack map frame.
 *
 * <p>An object that the running method has created needs no barrier ({@link Operands}). Every rollback scope that is
 * open now was already open when the object was created, so the object is unreachable after any of these scopes rolls
 * back.
 */
final class Barriers extends Operands {
    // The barriers, by the instruction that causes them:
    // - Entry of a lambda or checkpointed method: report the object parameters to the undo log (visitCode).
    // - Field write: log the old values. Field read: copy the value if it may be untracked (visitFieldInsn).
    // - Array store or System.arraycopy: log the elements. Element load: copy an untracked object (visitInsn).
    // - An array escapes, that is, is stored, returned or passed where code without barriers can write to it: save the
    //   whole array (saveEscapingArray).
    // - Call that may change its receiver or arguments without barriers: the "touch" barriers that TouchRules chooses.
    //
    // An unlogged field is one that code without barriers may also access, such as a public one (OpenFields). Inserted
    // code goes to mv, and so bypasses the stack simulation of Operands; the original instructions go to super.

    /** The additional operand stack slots that a barrier needs: for an array, an index and the undo log. */
    private static final int STACK = 3;

    private final TrackedNest nest;
    /** Tells which fields, results and arguments code without barriers can reach. */
    private final Escapes escapes;

    private final OpenFields unloggedFields;
    private final Body body;
    /** Tells whether a constructor has called {@code super(...)}; until then, no barrier may receive {@code this}. */
    private final Construction construction;

    /** The number of local variables that the barriers need, including those of the method if they add any. */
    private int localsNeeded;

    private int barrierCount;
    private boolean writesArrays;
    private boolean letsArraysOut;

    /** Whether the last call has returned a collector that creates its collection. */
    private boolean hasNewCollector;

    /**
     * The method that gets barriers.
     *
     * @param log the local variable that holds the log; negative if there is none, and each barrier looks it up
     * @param locals the method's number of local variables
     * @param checkpointed whether the method opens a scope
     */
    record Body(int version, int access, String name, String descriptor, int log, int locals, boolean checkpointed) {
        boolean isConstructor() {
            return name.equals("<init>");
        }

        boolean isStatic() {
            return (access & Opcodes.ACC_STATIC) != 0;
        }

        /** Returns whether this is the body of a lambda, which receives its captured values as parameters. */
        boolean isLambda() {
            int lambda = Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC;
            return (access & lambda) == lambda && !isConstructor();
        }
    }

    Barriers(MethodVisitor next, TrackedNest nest, Escapes escapes, OpenFields unloggedFields, Body body) {
        super(next, body.version(), body.isConstructor());
        this.nest = nest;
        this.escapes = escapes;
        this.unloggedFields = unloggedFields;
        this.body = body;
        this.construction = new Construction(body.isConstructor());
    }

    /** Returns the number of barriers inserted so far. */
    int written() {
        return barrierCount;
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

    // ---- method entry

    /**
     * Emits code that reports the object parameters of a lambda or checkpointed method to the undo log, since an
     * enclosing call may have copied these objects as state.
     */
    @Override
    public void visitCode() {
        super.visitCode();
        // The log is the first parameter of a body with barriers, so the original parameters follow it.
        int local = body.log() + 1;
        if (body.isLambda() && !body.isStatic()) {
            reportParameter(0);
        }
        if (body.isLambda() || body.checkpointed()) {
            for (Type each : Type.getArgumentTypes(body.descriptor())) {
                if (each.getSort() == Type.OBJECT && !Escapes.isValue(each)) {
                    reportParameter(local);
                }
                local += each.getSize();
            }
        }
    }

    private void reportParameter(int local) {
        mv.visitVarInsn(Opcodes.ALOAD, local);
        callBarrier(Names.LOG, "meet", "Ljava/lang/Object;");
    }

    // ---- fields

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        // The steps below are not alternatives: one instruction may need several barriers.
        TrackedClass declaring = nest.declaring(owner, name, descriptor);
        FieldModel field = declaring == null ? null : declaring.field(name, descriptor);
        // 1. A cursor, such as an iterator, writes to an underlying object that no barrier can see.
        if (opcode == Opcodes.GETFIELD && escapes.touches().isCursor(descriptor)) {
            new TouchBarriers(mv, body.log()).usingCursor();
            barrierCount++;
        }
        // 2. An array may escape through the field in which it is stored.
        boolean isArray = descriptor.charAt(0) == '[';
        if (isArray && opcode != Opcodes.GETFIELD && opcode != Opcodes.GETSTATIC) {
            saveArrayStoredInField(owner, name, descriptor);
        }
        // 3. A write to a logged field of a tracked class.
        if (opcode == Opcodes.PUTFIELD && declaring != null && field != null && !field.isFinal()) {
            logFieldWrite(declaring, owner, Type.getType(descriptor).getSize());
        }
        // 4. A write to an unlogged field, or a read of a mutable value from it. This step emits the instruction too.
        if (unloggedFields.isUsed(opcode, owner, name, descriptor)) {
            accessUnloggedField(opcode, owner, name, descriptor);
            return;
        }
        // 5. Any other write to unlogged state of another nest.
        if (opcode == Opcodes.PUTFIELD
                && escapes.touches().isEnabled()
                && unloggedFields.isStateOutsideNest(owner, name, descriptor)
                && copyTargetToTop(Type.getType(descriptor).getSize())) {
            new TouchBarriers(mv, body.log()).writing();
            barrierCount++;
        }
        // 6. The instruction itself. A field is "uncertain" if its value may be untracked; "reach" then copies that.
        boolean mayYieldUntracked = opcode == Opcodes.GETFIELD
                && declaring != null
                && declaring.uncertain().contains(name)
                && !isNew(operand(0));
        super.visitFieldInsn(opcode, owner, name, descriptor);
        if (mayYieldUntracked) {
            mv.visitInsn(Opcodes.DUP);
            callBarrier(Names.LOG, "reach", "Ljava/lang/Object;");
        }
    }

    private void saveArrayStoredInField(String owner, String name, String descriptor) {
        // isOpen: code outside the nest may read the field.
        if (escapes.isOpen(owner, name, descriptor) && mustSave(Type.getType(descriptor), operand(0))) {
            saveEscapingArray();
        }
    }

    /** Emits an access to one of the {@link OpenFields}, with a barrier unless this method has created the object. */
    private void accessUnloggedField(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD) {
            if (copyTargetToTop(Type.getType(descriptor).getSize())) {
                callBarrier(Names.OPEN_FIELDS, "writing", "Ljava/lang/Object;");
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        } else if (mayPreexist(operand(0))) {
            mv.visitInsn(Opcodes.DUP);
            super.visitFieldInsn(opcode, owner, name, descriptor);
            mv.visitInsn(Opcodes.DUP_X1);
            callBarrier(Names.OPEN_FIELDS, "reading", "Ljava/lang/Object;Ljava/lang/Object;");
        } else {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }
    }

    /**
     * Emits the barrier for a field write. A declaring class in another nest may be inaccessible, so the barrier is
     * called through the owner that the instruction names, which inherits the field.
     */
    private void logFieldWrite(TrackedClass declaring, String owner, int slots) {
        if (copyTargetToTop(slots)) {
            String accessibleOwner = nest.find(declaring.name()) == null ? owner : declaring.name();
            callBarrier(accessibleOwner, Names.TOUCH, "L" + declaring.name() + ";");
        }
    }

    /** Returns whether an operand is certainly initialized, and is not known to have been created by this method. */
    private boolean mayPreexist(Kind object) {
        return !isNew(object) && (object != Kind.UNKNOWN || construction.isComplete());
    }

    /**
     * Emits code that copies the target object of a field write from below the value to the top of the stack, unless
     * the running method has created that object. Returns whether code was emitted.
     */
    private boolean copyTargetToTop(int slots) {
        if (!mayPreexist(operand(slots))) {
            return false;
        }
        if (slots == 1) {
            mv.visitInsn(Opcodes.DUP2);
            mv.visitInsn(Opcodes.POP);
        } else {
            mv.visitInsn(Opcodes.DUP2_X1);
            mv.visitInsn(Opcodes.POP2);
            mv.visitInsn(Opcodes.DUP_X2);
        }
        return true;
    }

    /** Returns whether an array must be saved before it is passed to code outside the nest. */
    private boolean mustSave(Type array, Kind kind) {
        // A new array has no old contents to restore. But one that was kept in a local variable (OWN) may have received
        // older mutable objects, unless its elements are immutable values.
        return kind != Kind.FRESH && !(kind == Kind.OWN && escapes.holdsValues(array));
    }

    // ---- array elements and returned arrays

    @Override
    public void visitInsn(int opcode) {
        switch (opcode) {
            case Opcodes.IASTORE, Opcodes.FASTORE, Opcodes.AASTORE, Opcodes.BASTORE, Opcodes.CASTORE, Opcodes.SASTORE ->
                logElementWrite(1);
            case Opcodes.LASTORE, Opcodes.DASTORE -> logElementWrite(2);
            case Opcodes.ARETURN -> saveReturnedArray();
            default -> {}
        }
        super.visitInsn(opcode);
        if (opcode == Opcodes.AALOAD) {
            mv.visitInsn(Opcodes.DUP);
            callBarrier(Names.LOG, "reachElement", "Ljava/lang/Object;");
        }
    }

    /** Emits the barrier for an array store, given the size of the value. It receives copies of the array and index. */
    private void logElementWrite(int slots) {
        if (isNew(operand(slots + 1))) {
            return;
        }
        if (slots == 1) {
            mv.visitInsn(Opcodes.DUP_X2);
            mv.visitInsn(Opcodes.POP);
            mv.visitInsn(Opcodes.DUP2_X1);
        } else {
            mv.visitInsn(Opcodes.DUP2_X2);
            mv.visitInsn(Opcodes.POP2);
            mv.visitInsn(Opcodes.DUP2_X2);
        }
        callBarrier(Names.ARRAYS, "write", "Ljava/lang/Object;I");
    }

    private void saveReturnedArray() {
        Type result = Type.getReturnType(body.descriptor());
        if (result.getSort() == Type.ARRAY
                && Escapes.isOpen(body.access(), body.name())
                && mustSave(result, operand(0))) {
            saveEscapingArray();
        }
    }

    /** Emits code that saves the whole array on top of the stack, because code without barriers may write to it. */
    private void saveEscapingArray() {
        mv.visitInsn(Opcodes.DUP);
        callBarrier(Names.ARRAYS, "all", "Ljava/lang/Object;");
        letsArraysOut = true;
    }

    // ---- calls

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.NEW) {
            construction.created();
        }
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        // Replace the call by the runtime's logging version, unless the destination (operand 2) is new.
        if (owner.equals("java/lang/System") && name.equals("arraycopy") && !isNew(operand(2))) {
            callBarrier(Names.ARRAYS, name, "Ljava/lang/Object;ILjava/lang/Object;II");
            called(descriptor, false);
            return;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        // Save the arrays that the callee may write to. Array.set declares its array as an Object.
        if (owner.equals("java/lang/reflect/Array") && name.startsWith("set")) {
            saveEscapingArguments(arguments, 0);
        } else if (descriptor.indexOf('[') > 0 && escapes.mayWrite(opcode, owner, name, descriptor)) {
            saveEscapingArguments(arguments, firstArray(arguments));
        }
        if (name.equals("<init>")) {
            // Despite its name, isOwn records the constructor call. Its result is not needed here.
            construction.isOwn();
        }
        // ASM packs the argument slots, plus 1 for a receiver, above two bits for the result.
        int slots = (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
        emitTouchBarriers(opcode, owner, name, descriptor, slots);
        // A new untracked object is reported after the call, but only the stack before the call shows that it is new.
        boolean creates = escapes.touches().isEnabled() && createsUntracked(owner, name, slots);
        hasNewCollector = owner.equals("java/util/stream/Collectors")
                && (name.equals("toList") || name.equals("toSet") || name.equals("toMap") || name.equals("groupingBy"));
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (creates) {
            new TouchBarriers(mv, body.log()).created();
        }
    }

    /** Emits the barriers that {@link TouchRules} requires before a call whose arguments take {@code slots} slots. */
    private void emitTouchBarriers(int opcode, String owner, String name, String descriptor, int slots) {
        Barrier[] barriers = escapes.touches().of(opcode, owner, name, descriptor);
        if (barriers == null) {
            return;
        }
        // Index 0 is the receiver's barrier, and the arguments' barriers follow.
        if (barriers[0] == Barrier.WRITING && isNew(operand(slots))) {
            barriers[0] = Barrier.NONE;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        boolean any = barriers[0] != Barrier.NONE;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].getSort() == Type.ARRAY && escapes.holdsValues(arguments[i])) {
                barriers[i + 1] = Barrier.NONE; // The array barrier has already saved this argument.
            }
            any |= barriers[i + 1] != Barrier.NONE;
        }
        if (any) {
            TouchBarriers code = new TouchBarriers(mv, body.log());
            localsNeeded =
                    Math.max(localsNeeded, code.before(opcode, owner, name, descriptor, barriers, body.locals()));
            barrierCount++;
        }
    }

    /** Whether a call leaves a new mutable object on the stack, or a typed view of a buffer that it has touched. */
    private boolean createsUntracked(String owner, String name, int slots) {
        if (name.equals("<init>")) {
            // After "new; dup", a second reference remains on the stack when the constructor returns.
            return TouchRules.isMutable(owner) && operand(slots) == Kind.FRESH && operand(slots + 1) == Kind.FRESH;
        }
        return owner.equals("java/nio/ByteBuffer")
                ? name.startsWith("as") || name.equals("allocate")
                : hasNewCollector && owner.equals("java/util/stream/Stream") && name.equals("collect");
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        if (descriptor.indexOf('[') > 0 && escapes.mayWrite(bootstrap, arguments)) {
            Type[] captured = Type.getArgumentTypes(descriptor);
            saveEscapingArguments(captured, firstArray(captured));
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }

    /**
     * Returns the index of the first array argument that must be saved, or the number of arguments if there is none.
     */
    private int firstArray(Type[] arguments) {
        int first = arguments.length;
        int above = 0;
        for (int i = arguments.length - 1; i >= 0; i--) {
            if (arguments[i].getSort() == Type.ARRAY && mustSave(arguments[i], operand(above))) {
                first = i;
            }
            above += arguments[i].getSize();
        }
        return first;
    }

    /**
     * Saves the argument at index {@code first} and the arrays after it. To bring each to the top of the stack, the
     * later arguments are spilled to locals, and then reloaded.
     */
    private void saveEscapingArguments(Type[] arguments, int first) {
        int spillLocal = body.locals();
        for (int i = arguments.length - 1; i >= first; i--) {
            if (i == first || arguments[i].getSort() == Type.ARRAY) {
                saveEscapingArray();
            }
            if (i > first) {
                mv.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), spillLocal);
                spillLocal += arguments[i].getSize();
            }
        }
        localsNeeded = Math.max(localsNeeded, spillLocal);
        for (int i = first + 1; i < arguments.length; i++) {
            spillLocal -= arguments[i].getSize();
            mv.visitVarInsn(arguments[i].getOpcode(Opcodes.ILOAD), spillLocal);
        }
    }

    /** Emits a call of a static barrier method, and passes the undo log as the last argument if a local has it. */
    private void callBarrier(String owner, String name, String parameters) {
        boolean hasLogLocal = body.log() >= 0;
        if (hasLogLocal) {
            mv.visitVarInsn(Opcodes.ALOAD, body.log());
        }
        String descriptor = "(" + parameters + (hasLogLocal ? Names.LOG_DESCRIPTOR : "") + ")V";
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, descriptor, false);
        barrierCount++;
        writesArrays |= owner.equals(Names.ARRAYS);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, Math.max(maxLocals, localsNeeded));
    }
}
