package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.PartParameters;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.StackEffects;
import dev.reknit.weaver.track.TouchRules.Barrier;
import java.util.HashSet;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Inserts barriers into a method: calls of the runtime that keep old values in the undo log, so that a failed call can
 * be rolled back. This class decides where a barrier is needed, and {@link BarrierEmitter} generates it.
 *
 * <p>A field is <i>logged</i> if all code that writes it has barriers; other fields, such as public ones, are
 * <i>unlogged</i>. An <i>untracked</i> object, such as a {@code Date}, has no barriers of its own, so it must be copied
 * before code can change it. An array <i>escapes</i> when it is stored, returned or passed where code without barriers
 * can write to it. The barriers are:
 *
 * <ul>
 *   <li>before a write to a field or an array element: keep the old value;
 *   <li>after a read of a field or an array element: copy the value if it is untracked;
 *   <li>before an array escapes: save all its elements;
 *   <li>before a call: report the operands that the callee may change without barriers ({@link TouchRules});
 *   <li>on entry to a lambda or checkpointed method: copy the parameters that are state;
 *   <li>after receiving an entity: make it a root of the state.
 * </ul>
 *
 * <p>An object that the running method has created needs no barrier. Every rollback scope that is open now was already
 * open when the object was created, so the object is unreachable after any of these scopes rolls back.
 * {@link Operands} finds such objects by simulating the operand stack; {@code operand(n)} is the kind of the value
 * {@code n} slots below its top. A new object is {@code FRESH} while it stays on the stack, and {@code OWN} once a
 * local variable has held it. Only the original instructions, which go to {@code super}, pass through that simulation.
 */
final class Barriers extends Operands {
    /** The types of parameters whose elements a call may store. */
    private static final Set<String> CONTAINERS = Set.of(
            "java/lang/Iterable", "java/util/Collection", "java/util/List", "java/util/Set", "java/util/Optional");

    /** Each adds about 25 bytes, and HotSpot compiles no method of more than 8,000. */
    private static final int MAX_USES = 120;

    private final TrackedNest nest;
    private final Escapes escapes;
    private final TouchRules touchRules;
    private final OpenFields openFields;
    private final Body body;
    private final BarrierEmitter emit;

    /** Tells whether a constructor has called {@code super(...)}; until then, no barrier may receive {@code this}. */
    private final Construction construction;

    /** Whether the previous call returned a collector that creates its collection, as in {@code collect(toList())}. */
    private boolean followsNewCollector;

    private final Set<Label> catchBlocks = new HashSet<>();
    private boolean beginsCatchBlock;
    /** Null in a constructor, and in a class without checkpointed methods. */
    private @Nullable PartParameters parts;

    private int notes;

    private int uses;
    private int stores;
    private boolean omitsUses;

    /** Whether local variable 0 still holds {@code this}. A bytecode optimizer may reuse it. */
    private boolean keepsReceiver = true;

    /**
     * The method that gets barriers.
     *
     * @param log the local variable that holds the undo log; {@link #NO_LOG} if each barrier looks it up
     * @param locals the method's number of local variables
     * @param checkpointed whether the method opens a rollback scope
     */
    record Body(int version, int access, String name, String descriptor, int log, int locals, boolean checkpointed) {
        static final int NO_LOG = -1;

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

    Barriers(MethodVisitor next, TrackedNest nest, Escapes escapes, OpenFields openFields, Body body) {
        super(next, body.version(), body.isConstructor());
        this.nest = nest;
        this.escapes = escapes;
        this.touchRules = escapes.touches();
        this.openFields = openFields;
        this.body = body;
        this.emit = new BarrierEmitter(
                next, body.log(), body.locals(), openFields.index().weavesLibrary());
        this.construction = new Construction(body.isConstructor());
    }

    /** Returns the emitter, which tells what has been inserted so far. */
    BarrierEmitter emitted() {
        return emit;
    }

    // ---- method entry

    /**
     * Reports the object parameters of a lambda or checkpointed method to the undo log, since an enclosing call may
     * have copied these objects as state.
     */
    @Override
    public void visitCode() {
        super.visitCode();
        if (omitsUses) {
            emit.uses.unreported();
        }
        if (!body.isLambda() && !body.checkpointed()) {
            return;
        }
        if (body.isLambda() && !body.isStatic()) {
            emit.reportParameter(0); // the captured "this"
        }
        // The log is the first parameter of a body with barriers, so the original parameters follow it.
        int local = body.log() + 1;
        for (Type each : Type.getArgumentTypes(body.descriptor())) {
            if (each.getSort() == Type.OBJECT && !Escapes.isValue(each)) {
                emit.reportParameter(local);
                reportRoot(each, local);
            } else if (body.checkpointed() && parts != null && parts.isEntityArray(each)) {
                emit.reportEntity(local, parts.holder());
                emit.reportArgument(local, "container");
            }
            local += each.getSize();
        }
    }

    private void reportRoot(Type parameter, int local) {
        if (parts == null) {
            return;
        } else if (!body.checkpointed()) {
            if (parts.isEntity(parameter)) { // As in find(id).ifPresent(...).
                emit.reportEntity(local, parts.holder());
            }
            return;
        }
        if (!RawClassFile.isPlatform(parameter.getInternalName())
                || parameter.getInternalName().equals(Names.OBJECT)) {
            emit.reportArgument(local, "argument");
        } else if (parts.keepsArguments(body.name(), body.descriptor())) {
            emit.reportArgument(local, "unrestored");
        }
        if (CONTAINERS.contains(parameter.getInternalName())) {
            emit.reportArgument(local, "container");
        }
        if (!body.isStatic() && parts.includes(parameter)) {
            emit.reportArgument(local, "possiblePart");
        }
    }

    /** Reports the result on top of the stack if it may be an entity. */
    private void reportResult(Type result) {
        if (parts != null && !body.isConstructor() && (parts.isEntity(result) || parts.isEntityArray(result))) {
            emit.afterEntity(parts.holder());
        }
    }

    /** Has the methods of a class with checkpointed methods report the objects that may be state. */
    Barriers copying(@Nullable PartParameters selected) {
        parts = selected;
        return this;
    }

    /** Returns false in the dry run, so that these barriers alone give no method a second body. */
    private boolean reportsUsesInScope() {
        return body.log() >= 0 && touchRules.reportsUses();
    }

    /** Counts a place that needs use barriers, and returns whether it gets them. */
    private boolean hasRoomForUse() {
        uses++;
        return !omitsUses;
    }

    /** Returns whether use barriers could make the method too large to be compiled or loaded. */
    boolean hasTooManyUses() {
        return uses > MAX_USES;
    }

    /** Leaves out the use barriers of calls and assignments, if a dry run has found too many. */
    Barriers omittingUses(boolean omits) {
        omitsUses = omits;
        return this;
    }

    // ---- catch blocks

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        super.visitTryCatchBlock(start, end, handler, type);
        if (type != null && body.checkpointed() && reportsUsesInScope()) {
            catchBlocks.add(handler);
        }
    }

    @Override
    public void visitLabel(Label label) {
        super.visitLabel(label);
        beginsCatchBlock = catchBlocks.contains(label);
    }

    @Override
    public void visitFrame(int kind, int localCount, Object[] locals, int stackCount, Object[] stack) {
        super.visitFrame(kind, localCount, locals, stackCount, stack);
        keepsReceiver &= kind != Opcodes.F_NEW
                || (localCount > 0 && openFields.type().name().equals(locals[0]));
        if (beginsCatchBlock) {
            emit.uses.caught();
        }
    }

    // ---- fields

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        switch (opcode) {
            case Opcodes.GETFIELD -> readField(owner, name, descriptor);
            case Opcodes.PUTFIELD -> {
                saveArrayStoredInField(owner, name, descriptor);
                beforeFieldWrite(owner, name, descriptor);
                assign(owner, name, descriptor);
            }
            case Opcodes.PUTSTATIC -> {
                saveArrayStoredInField(owner, name, descriptor);
                super.visitFieldInsn(opcode, owner, name, descriptor);
            }
            default -> super.visitFieldInsn(opcode, owner, name, descriptor);
        }
    }

    /** Emits a {@code getfield} with its barriers. */
    private void readField(String owner, String name, String descriptor) {
        // A cursor, such as an iterator, writes to an underlying object that no barrier can see.
        if (touchRules.isCursor(descriptor)) {
            emit.beforeCursorRead();
        }
        boolean readsUnloggedMutable = openFields.mayChangeUnlogged(Opcodes.GETFIELD, owner, name, descriptor);
        if (readsUnloggedMutable && isReportable(operand(0))) {
            emit.beforeUnloggedRead();
            super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
            emit.afterUnloggedRead();
        } else if ((isLoggedAndMayHoldUntracked(owner, name, descriptor)
                        || (openFields.index().weavesLibrary() && isReferenceOfState(owner, name, descriptor)))
                && !isNew(operand(0))) {
            emit.beforeLoggedRead();
            super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
            emit.afterLoggedRead();
        } else if (isNotStored(owner, name, operand(0))
                && FieldChoice.forTypeQueries(openFields.index()).isTrackingUncertain(descriptor)) {
            emit.beforeUnloggedRead();
            super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
            emit.afterTransientRead();
        } else {
            readOtherField(owner, name, descriptor);
        }
    }

    /** The note of such a read only spares a search. So it gives no method a second body, and a long one omits it. */
    private void readOtherField(String owner, String name, String descriptor) {
        boolean isNoted = body.log() >= 0
                && isReportable(operand(0))
                && isReferenceOfState(owner, name, descriptor)
                && notes++ < MAX_USES;
        if (isNoted) {
            emit.beforeUnloggedRead();
        }
        super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
        if (isNoted) {
            emit.afterStateRead();
        }
    }

    private boolean isNotStored(String owner, String name, Kind holder) {
        return touchRules.reportsUses() && isReportable(holder) && openFields.isNotStored(owner, name);
    }

    /** Returns whether a field is logged, but only the runtime can tell whether its value is tracked. */
    private boolean isLoggedAndMayHoldUntracked(String owner, String name, String descriptor) {
        TrackedClass declaring = nest.declaring(owner, name, descriptor);
        return declaring != null && declaring.uncertain().contains(name);
    }

    private boolean isReferenceOfState(String owner, String name, String descriptor) {
        return descriptor.length() > 1
                && !FieldChoice.forTypeQueries(openFields.index()).needsNoCopy(descriptor)
                && (nest.declaring(owner, name, descriptor) != null || openFields.isCopied(owner, name, descriptor));
    }

    /** Saves an array that escapes through a field which code outside the nest may read. */
    private void saveArrayStoredInField(String owner, String name, String descriptor) {
        boolean isArray = descriptor.charAt(0) == '[';
        if (isArray && escapes.isOpen(owner, name, descriptor) && mustSave(Type.getType(descriptor), operand(0))) {
            emit.saveEscapingArray();
        }
    }

    /** Emits the barrier of a {@code putfield}, if it writes state of an object that this method has not created. */
    private void beforeFieldWrite(String owner, String name, String descriptor) {
        int valueSlots = Type.getType(descriptor).getSize();
        TrackedClass declaring = nest.declaring(owner, name, descriptor);
        if (declaring != null) {
            beforeLoggedWrite(declaring, owner, declaring.loggedField(name, descriptor), valueSlots);
        } else if (isNotStored(owner, name, operand(valueSlots))) {
            emit.beforeTransientWrite(owner, name, descriptor);
        } else if (openFields.mayChangeUnlogged(Opcodes.PUTFIELD, owner, name, descriptor)) {
            if (isReportable(operand(valueSlots))) {
                emit.beforeUnloggedWrite(valueSlots);
            }
        } else if (openFields.index().weavesLibrary()) {
            if (openFields.isCopied(owner, name, descriptor) && isReportable(operand(valueSlots))) {
                emit.beforeCopiedWrite(valueSlots);
            }
        } else if (touchRules.isEnabled()
                && openFields.isStateOutsideNest(owner, name, descriptor)
                && isReportable(operand(valueSlots))) {
            emit.beforeWriteOutsideNest(valueSlots);
        }
    }

    /** Emits a {@code putfield}, with use barriers if the field is copied. */
    private void assign(String owner, String name, String descriptor) {
        int valueSlots = Type.getType(descriptor).getSize();
        boolean isCopied = touchRules.reportsUses()
                && isReportable(operand(valueSlots))
                && openFields.isCopied(owner, name, descriptor)
                && hasRoomForUse();
        if (isCopied) {
            emit.uses.beforeAssignment(name, valueSlots);
        }
        super.visitFieldInsn(Opcodes.PUTFIELD, owner, name, descriptor);
        if (isCopied) {
            emit.uses.returned();
        }
    }

    private void beforeLoggedWrite(TrackedClass declaring, String owner, @Nullable FieldModel field, int valueSlots) {
        if (field != null && !field.isFinal() && isReportable(operand(valueSlots))) {
            // A declaring class in another nest may be inaccessible, so the barrier is then called through the owner
            // that the instruction names, which inherits the field.
            String accessibleOwner = nest.find(declaring.name()) == null ? owner : declaring.name();
            emit.beforeLoggedWrite(accessibleOwner, declaring, field, valueSlots);
        }
    }

    /**
     * Returns whether a barrier that receives the target of a field access is needed and legal. The target must not be
     * new, nor possibly an uninitialized {@code this}. Barriers that receive only a value or an array test for new
     * objects alone.
     */
    private boolean isReportable(Kind object) {
        return !isNew(object) && (object != Kind.UNKNOWN || construction.isComplete());
    }

    // ---- array elements and returned arrays

    @Override
    public void visitInsn(int opcode) {
        switch (opcode) {
            case Opcodes.IASTORE,
                    Opcodes.FASTORE,
                    Opcodes.AASTORE,
                    Opcodes.BASTORE,
                    Opcodes.CASTORE,
                    Opcodes.SASTORE -> {
                writeElement(opcode, /* valueSlots= */ 1);
                return;
            }
            case Opcodes.LASTORE, Opcodes.DASTORE -> {
                writeElement(opcode, /* valueSlots= */ 2);
                return;
            }
            case Opcodes.AALOAD -> emit.beforeElementRead();
            case Opcodes.ARETURN -> {
                saveReturnedArray();
                if (reportsUsesInScope() && !Escapes.isValue(Type.getReturnType(body.descriptor()))) {
                    emit.uses.returning();
                }
            }
            default -> {}
        }
        super.visitInsn(opcode);
        if (opcode == Opcodes.AALOAD) {
            emit.afterElementRead();
        }
    }

    private void writeElement(int opcode, int valueSlots) {
        boolean isLogged = !isNew(operand(valueSlots + 1)); // The array is below the value and the index.
        if (isLogged) {
            emit.beforeElementWrite(valueSlots);
        }
        super.visitInsn(opcode);
        TrackedClass self = nest.find(openFields.type().name());
        if (isLogged
                && keepsReceiver
                && body.log() > 0
                && self != null
                && self.hasArrayField()
                && stores++ < MAX_USES) {
            Members.callTurn(mv, self.name(), body.log());
        }
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        keepsReceiver &= local != 0 || opcode == Opcodes.ALOAD;
        super.visitVarInsn(opcode, local);
    }

    /** Saves an array that escapes as the result of a method which code outside the nest may call. */
    private void saveReturnedArray() {
        Type result = Type.getReturnType(body.descriptor());
        if (result.getSort() == Type.ARRAY
                && Escapes.isOpen(body.access(), body.name())
                && mustSave(result, operand(0))) {
            emit.saveEscapingArray();
        }
    }

    /** Returns whether an array that escapes must be saved first. */
    private boolean mustSave(Type array, Kind kind) {
        // A new array has no old contents to restore. But one that was kept in a local variable (OWN) may have received
        // older mutable objects, unless its elements are immutable values.
        return kind != Kind.FRESH && !(kind == Kind.OWN && escapes.holdsValues(array));
    }

    // ---- calls

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.NEW) {
            construction.recordNew();
        }
        super.visitTypeInsn(opcode, type);
        if (opcode == Opcodes.CHECKCAST) { // The result of a generic method.
            reportResult(Type.getObjectType(type));
        } else if (opcode == Opcodes.ANEWARRAY) {
            afterArrayCreation(1, !type.equals(Names.OBJECT)); // Most arrays of objects hold variable arguments.
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        super.visitIntInsn(opcode, operand);
        if (opcode == Opcodes.NEWARRAY) {
            afterArrayCreation(1, /* isBarrier= */ true);
        }
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        super.visitMultiANewArrayInsn(descriptor, dimensions);
        afterArrayCreation(dimensions, /* isBarrier= */ true);
    }

    /** A library logs its writes to new arrays too, and so needs no barrier here. */
    private void afterArrayCreation(int dimensions, boolean isBarrier) {
        if (!openFields.index().weavesLibrary()) {
            emit.afterArrayCreation(dimensions, isBarrier);
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (copiesIntoOldArray(owner, name)) {
            emit.loggingArraycopy();
            // The original call is replaced, so the simulated stack must be updated by hand.
            called(descriptor, /* onObject= */ false);
            return;
        }
        saveArrayArguments(opcode, owner, name, descriptor);
        if (name.equals("<init>")) {
            construction.recordConstructorCall();
        }
        int argumentSlots = StackEffects.argumentSlots(descriptor);
        touchOperands(opcode, owner, name, descriptor, operand(argumentSlots));
        // A new untracked object is reported after the call, but only the stack before the call shows that it is new.
        boolean reportsCreation = touchRules.isEnabled() && createsUntracked(owner, name, argumentSlots);
        followsNewCollector = returnsNewCollector(owner, name);
        UseRule use = touchRules.useOf(opcode, owner, name, descriptor);
        // A bridge stays one call: CGLIB would take the call of its scoped copy for the bridge's target.
        boolean isBridge = (body.access() & Opcodes.ACC_BRIDGE) != 0;
        use = use != null && !isBridge && hasRoomForUse() ? use : null;
        // A call that only reads still counts, also in the dry run, so that the method keeps all its other barriers.
        if (use != null && body.log() >= 0 && touchRules.onlyReads(owner, name, descriptor)) {
            use = null;
        }
        if (use != null) {
            emit.uses.before(use, opcode, owner, name, descriptor);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (use != null) {
            emit.uses.after(use);
        }
        reportResult(Type.getReturnType(descriptor));
        if (reportsCreation) {
            emit.afterUntrackedCreation();
        }
        if (returnsNewArray(owner, name, descriptor)) {
            afterArrayCreation(1, /* isBarrier= */ false);
        }
    }

    /** Returns whether a method of the JDK that cannot be overridden is specified to return a new array. */
    private static boolean returnsNewArray(String owner, String name, String descriptor) {
        return owner.startsWith("[")
                ? name.equals("clone")
                : descriptor.contains(")[")
                        && (owner.equals("java/lang/String")
                                || owner.equals("java/util/regex/Pattern")
                                || owner.equals("java/util/Arrays")
                                || owner.startsWith("java/util/Base64$"));
    }

    /** Returns whether a call is a {@code System.arraycopy} into an array that this method has not created. */
    private boolean copiesIntoOldArray(String owner, String name) {
        // The destination is below the destination's offset and the length.
        return owner.equals("java/lang/System") && name.equals("arraycopy") && !isNew(operand(2));
    }

    /** Saves the arrays that a callee may write to without barriers. */
    private void saveArrayArguments(int opcode, String owner, String name, String descriptor) {
        Type[] arguments = Type.getArgumentTypes(descriptor);
        if (owner.equals("java/lang/reflect/Array") && name.startsWith("set")) {
            emit.saveEscapingArguments(arguments, 0); // Array.set declares its array as an Object.
        } else if (owner.equals("java/lang/foreign/MemorySegment") && descriptor.endsWith("JLjava/lang/Object;II)V")) {
            emit.saveEscapingArguments(arguments, arguments.length - 3); // So does the method that copies into one.
        } else if (owner.equals("java/util/Arrays")
                && name.equals("stream")
                && arguments.length == 1
                && firstArrayToSave(arguments) == 0) {
            emit.saveStreamedArray();
        } else if (mentionsArray(descriptor) && escapes.mayWrite(opcode, owner, name, descriptor)) {
            emit.saveEscapingArguments(arguments, firstArrayToSave(arguments));
        }
    }

    /** Emits the barriers that {@link TouchRules} requires before a call, except those that are redundant here. */
    private void touchOperands(int opcode, String owner, String name, String descriptor, Kind receiver) {
        Barrier[] barriers = touchRules.of(opcode, owner, name, descriptor);
        if (barriers == null) {
            return;
        }
        // Index 0 is the receiver's barrier, and the arguments' barriers follow.
        if (barriers[0] == Barrier.WRITING && isNew(receiver)) {
            barriers[0] = Barrier.NONE;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].getSort() == Type.ARRAY && escapes.holdsValues(arguments[i])) {
                barriers[i + 1] = Barrier.NONE; // The array barrier has already saved this argument.
            }
        }
        if (TouchRules.hasAny(barriers)) {
            emit.beforeCall(opcode, owner, name, descriptor, barriers);
        }
    }

    /** Whether a call leaves a new mutable object on the stack, or a typed view of a buffer that it has touched. */
    private boolean createsUntracked(String owner, String name, int argumentSlots) {
        if (name.equals("<init>")) {
            // After "new; dup", a second reference remains on the stack when the constructor returns.
            return JdkTouchRules.isMutable(owner)
                    && operand(argumentSlots) == Kind.FRESH
                    && operand(argumentSlots + 1) == Kind.FRESH;
        }
        if (owner.equals("java/nio/ByteBuffer")) {
            return name.startsWith("as") || name.equals("allocate");
        }
        return followsNewCollector && owner.equals("java/util/stream/Stream") && name.equals("collect");
    }

    private static boolean returnsNewCollector(String owner, String name) {
        return owner.equals("java/util/stream/Collectors")
                && (name.equals("toList") || name.equals("toSet") || name.equals("toMap") || name.equals("groupingBy"));
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        if (mentionsArray(descriptor) && escapes.mayWrite(bootstrap, arguments)) {
            Type[] captured = Type.getArgumentTypes(descriptor);
            emit.saveEscapingArguments(captured, firstArrayToSave(captured));
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }

    private static boolean mentionsArray(String methodDescriptor) {
        return methodDescriptor.indexOf('[') > 0;
    }

    /**
     * Returns the index of the first array argument that must be saved, or the number of arguments if there is none.
     */
    private int firstArrayToSave(Type[] arguments) {
        int first = arguments.length;
        int slotsAbove = 0;
        for (int i = arguments.length - 1; i >= 0; i--) {
            if (arguments[i].getSort() == Type.ARRAY && mustSave(arguments[i], operand(slotsAbove))) {
                first = i;
            }
            slotsAbove += arguments[i].getSize();
        }
        return first;
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + BarrierEmitter.EXTRA_STACK, Math.max(maxLocals, emit.localsNeeded()));
    }

    @Override
    boolean isOfEphemeralClass(String owner, String field) {
        return owner.equals(openFields.type().name())
                && openFields
                        .type()
                        .field(field)
                        .filter(FieldModel::isOfEphemeralClass)
                        .isPresent();
    }
}
