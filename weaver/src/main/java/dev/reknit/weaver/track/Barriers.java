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
    /** The additional operand stack slots that a barrier needs: for an array, an index and the undo log. */
    private static final int STACK = 3;

    private final TrackedNest nest;
    private final Escapes escapes;
    private final OpenFields open;
    private final Body body;
    private final Construction construction;
    private int locals;
    private int written;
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

    Barriers(MethodVisitor next, TrackedNest nest, Escapes escapes, OpenFields open, Body body) {
        super(next, body.version(), body.isConstructor());
        this.nest = nest;
        this.escapes = escapes;
        this.open = open;
        this.body = body;
        this.construction = new Construction(body.isConstructor());
    }

    /** Returns the number of barriers inserted so far. */
    int written() {
        return written;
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

    /**
     * Emits code that reports the object parameters of a lambda or checkpointed method to the undo log, since an
     * enclosing call may have copied these objects as state.
     */
    @Override
    public void visitCode() {
        super.visitCode();
        int local = body.log() + 1;
        if (body.isLambda() && !body.isStatic()) {
            meet(0);
        }
        if (body.isLambda() || body.checkpointed()) {
            for (Type each : Type.getArgumentTypes(body.descriptor())) {
                if (each.getSort() == Type.OBJECT && !Escapes.isValue(each)) {
                    meet(local);
                }
                local += each.getSize();
            }
        }
    }

    private void meet(int local) {
        mv.visitVarInsn(Opcodes.ALOAD, local);
        call(Names.LOG, "meet", "Ljava/lang/Object;");
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        TrackedClass declaring = nest.declaring(owner, name, descriptor);
        FieldModel field = declaring == null ? null : declaring.field(name, descriptor);
        if (opcode == Opcodes.GETFIELD && escapes.touches().isCursor(descriptor)) {
            new TouchBarriers(mv, body.log()).usingCursor();
            written++;
        }
        boolean isArray = descriptor.charAt(0) == '[';
        if (isArray && opcode != Opcodes.GETFIELD && opcode != Opcodes.GETSTATIC) {
            storeArray(owner, name, descriptor);
        }
        if (opcode == Opcodes.PUTFIELD && declaring != null && field != null && !field.isFinal()) {
            store(declaring, owner, Type.getType(descriptor).getSize());
        }
        if (open.isUsed(opcode, owner, name, descriptor)) {
            accessOpenField(opcode, owner, name, descriptor);
            return;
        }
        if (opcode == Opcodes.PUTFIELD
                && escapes.touches().isEnabled()
                && open.isStateOutsideNest(owner, name, descriptor)
                && copyTargetToTop(Type.getType(descriptor).getSize())) {
            new TouchBarriers(mv, body.log()).writing();
            written++;
        }
        boolean mayYieldUntracked = opcode == Opcodes.GETFIELD
                && declaring != null
                && declaring.uncertain().contains(name)
                && !isNew(operand(0));
        super.visitFieldInsn(opcode, owner, name, descriptor);
        if (mayYieldUntracked) {
            mv.visitInsn(Opcodes.DUP);
            call(Names.LOG, "reach", "Ljava/lang/Object;");
        }
    }

    private void storeArray(String owner, String name, String descriptor) {
        if (escapes.isOpen(owner, name, descriptor) && mustSave(Type.getType(descriptor), operand(0))) {
            letOut();
        }
    }

    /** Emits an access to one of the {@link OpenFields}, with a barrier unless this method has created the object. */
    private void accessOpenField(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD) {
            if (copyTargetToTop(Type.getType(descriptor).getSize())) {
                call(Names.OPEN_FIELDS, "writing", "Ljava/lang/Object;");
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        } else if (mayPreexist(operand(0))) {
            mv.visitInsn(Opcodes.DUP);
            super.visitFieldInsn(opcode, owner, name, descriptor);
            mv.visitInsn(Opcodes.DUP_X1);
            call(Names.OPEN_FIELDS, "reading", "Ljava/lang/Object;Ljava/lang/Object;");
        } else {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }
    }

    /**
     * Emits the barrier for a field write. A declaring class in another nest may be inaccessible, so the barrier is
     * called through the owner that the instruction names, which inherits the field.
     */
    private void store(TrackedClass declaring, String owner, int slots) {
        if (copyTargetToTop(slots)) {
            String accessibleOwner = nest.find(declaring.name()) == null ? owner : declaring.name();
            call(accessibleOwner, Names.TOUCH, "L" + declaring.name() + ";");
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
        return kind != Kind.FRESH && !(kind == Kind.OWN && escapes.holdsValues(array));
    }

    @Override
    public void visitInsn(int opcode) {
        switch (opcode) {
            case Opcodes.IASTORE, Opcodes.FASTORE, Opcodes.AASTORE, Opcodes.BASTORE, Opcodes.CASTORE, Opcodes.SASTORE ->
                storeElement(1);
            case Opcodes.LASTORE, Opcodes.DASTORE -> storeElement(2);
            case Opcodes.ARETURN -> returned();
            default -> {}
        }
        super.visitInsn(opcode);
        if (opcode == Opcodes.AALOAD) {
            mv.visitInsn(Opcodes.DUP);
            call(Names.LOG, "reachElement", "Ljava/lang/Object;");
        }
    }

    /** Emits the barrier for an array store, given the size of the value. It receives copies of the array and index. */
    private void storeElement(int slots) {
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
        call(Names.ARRAYS, "write", "Ljava/lang/Object;I");
    }

    private void returned() {
        Type result = Type.getReturnType(body.descriptor());
        if (result.getSort() == Type.ARRAY
                && Escapes.isOpen(body.access(), body.name())
                && mustSave(result, operand(0))) {
            letOut();
        }
    }

    /** Emits code that saves the whole array on top of the stack, because code without barriers may write to it. */
    private void letOut() {
        mv.visitInsn(Opcodes.DUP);
        call(Names.ARRAYS, "all", "Ljava/lang/Object;");
        letsArraysOut = true;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.NEW) {
            construction.created();
        }
        super.visitTypeInsn(opcode, type);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (owner.equals("java/lang/System") && name.equals("arraycopy") && !isNew(operand(2))) {
            call(Names.ARRAYS, name, "Ljava/lang/Object;ILjava/lang/Object;II");
            called(descriptor, false);
            return;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        if (owner.equals("java/lang/reflect/Array") && name.startsWith("set")) {
            letOut(arguments, 0);
        } else if (descriptor.indexOf('[') > 0 && escapes.mayWrite(opcode, owner, name, descriptor)) {
            letOut(arguments, firstArray(arguments));
        }
        if (name.equals("<init>")) {
            // Called for its effect: it records that a constructor call has happened.
            construction.isOwn();
        }
        int slots = (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
        touch(opcode, owner, name, descriptor, slots);
        boolean creates = escapes.touches().isEnabled() && createsUntracked(owner, name, slots);
        hasNewCollector = owner.equals("java/util/stream/Collectors")
                && (name.equals("toList") || name.equals("toSet") || name.equals("toMap") || name.equals("groupingBy"));
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (creates) {
            new TouchBarriers(mv, body.log()).created();
        }
    }

    /** Emits the barriers that {@link TouchRules} requires before a call whose arguments take {@code slots} slots. */
    private void touch(int opcode, String owner, String name, String descriptor, int slots) {
        Barrier[] barriers = escapes.touches().of(opcode, owner, name, descriptor);
        if (barriers == null) {
            return;
        }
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
            locals = Math.max(locals, code.before(opcode, owner, name, descriptor, barriers, body.locals()));
            written++;
        }
    }

    /** Whether a call leaves a new mutable object on the stack, or a typed view of a buffer that it has touched. */
    private boolean createsUntracked(String owner, String name, int slots) {
        if (name.equals("<init>")) {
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
            letOut(captured, firstArray(captured));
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
     * Saves the arrays among the arguments on the stack. The arguments above the first array are spilled to locals
     * meanwhile.
     */
    private void letOut(Type[] arguments, int first) {
        int spillLocal = body.locals();
        for (int i = arguments.length - 1; i >= first; i--) {
            if (i == first || arguments[i].getSort() == Type.ARRAY) {
                letOut();
            }
            if (i > first) {
                mv.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), spillLocal);
                spillLocal += arguments[i].getSize();
            }
        }
        locals = Math.max(locals, spillLocal);
        for (int i = first + 1; i < arguments.length; i++) {
            spillLocal -= arguments[i].getSize();
            mv.visitVarInsn(arguments[i].getOpcode(Opcodes.ILOAD), spillLocal);
        }
    }

    /** Emits a call of a static barrier method, and passes the undo log as the last argument if a local has it. */
    private void call(String owner, String name, String parameters) {
        boolean hasLogLocal = body.log() >= 0;
        if (hasLogLocal) {
            mv.visitVarInsn(Opcodes.ALOAD, body.log());
        }
        String descriptor = "(" + parameters + (hasLogLocal ? Names.LOG_DESCRIPTOR : "") + ")V";
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, owner, name, descriptor, false);
        written++;
        writesArrays |= owner.equals(Names.ARRAYS);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, Math.max(maxLocals, locals));
    }
}
