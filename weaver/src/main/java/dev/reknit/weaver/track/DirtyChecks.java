package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Inserts a test of an object's mark after each write to one of its fields, so that the object's
 * {@link dev.reknit.runtime.state.ChangeTracker} is notified of writes that no undo log records. The <i>mark</i> is a
 * field of each tracked object, and names the change tracker of the durable object that contains it. Which writes go
 * unrecorded depends on the kind of code:
 *
 * <ul>
 *   <li>The method body that runs outside rollback scopes logs nothing.
 *   <li>The method body that runs within scopes logs everything except writes to objects that the running method has
 *       created, although those objects may already have become part of the state.
 *   <li>A constructor has one body for both cases. A method that writes only copied fields may also have just one body,
 *       unless its class is saved.
 * </ul>
 *
 * <p>Arrays and the JDK's mutable objects have no mark. Instead, the object that holds them is notified when code reads
 * such a value from one of its fields; for an array, only if that code may write to arrays or pass them on. Within
 * scopes, the holder is notified only if no scope is open on the holder's own durable object.
 *
 * <p>An <i>open</i> field is a state field that is not logged, such as a public one. If a class of another nest
 * declares it, only the runtime knows whether the object has a mark, so the inserted code calls the runtime instead.
 *
 * <p>Each read of durable state is preceded by the barrier of {@link dev.reknit.runtime.state.ReadLog}, which isolates
 * atomic calls. All kinds of code have it, because a getter has only one body.
 *
 * <p>A constructor also sets the object's initial mark and its creation, and omits the test while the object cannot have
 * escaped. The inserted code has no branch, so it needs no stack map frame.
 */
final class DirtyChecks extends Operands {
    /** The extra stack slots needed to keep the object below a two-slot value. */
    private static final int STACK = 2;

    private final OpenFields openFields;
    private final TrackedNest nest;
    private final ClassModel type;
    private final Code codeKind;
    private final boolean hasUnloggedArrayWrites;
    private final boolean writesArrays;
    private final boolean reportsReads;
    private final Construction construction;

    /** The kind of code that is rewritten. */
    enum Code {
        OUTSIDE_OF_SCOPES,
        IN_SCOPES,
        CONSTRUCTOR
    }

    /**
     * Creates the visitor.
     *
     * @param hasUnloggedArrayWrites whether the code may change arrays, or let others do so, without logging that
     * @param writesArrays whether the code may change arrays at all
     * @param reportsReads whether the code may use durable state, and so gets read barriers
     */
    DirtyChecks(
            MethodVisitor next,
            OpenFields openFields,
            Code codeKind,
            boolean hasUnloggedArrayWrites,
            boolean writesArrays,
            boolean reportsReads) {
        super(next, openFields.type().version(), codeKind == Code.CONSTRUCTOR);
        this.openFields = openFields;
        this.nest = openFields.nest();
        this.type = openFields.type();
        this.codeKind = codeKind;
        this.hasUnloggedArrayWrites = hasUnloggedArrayWrites;
        this.writesArrays = writesArrays;
        this.reportsReads = reportsReads;
        this.construction = new Construction(codeKind == Code.CONSTRUCTOR);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.GETFIELD && needsReadBarrier(owner, name)) {
            mv.visitInsn(Opcodes.DUP);
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.READ_LOG, "reading", "(Ljava/lang/Object;)V", false);
        }
        if (opcode == Opcodes.PUTFIELD && codeKind == Code.OUTSIDE_OF_SCOPES && openFields.isNotStored(owner, name)) {
            // Tells the rollbacks of other threads that the field is not theirs to restore.
            BarrierEmitter.copyTargetToTop(mv, Type.getType(descriptor).getSize());
            mv.visitLdcInsn(name);
            String parameters = "(Ljava/lang/Object;Ljava/lang/String;)V";
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.TRANSIENT_LOG, "assigning", parameters, false);
        }
        if (codeKind != Code.IN_SCOPES && openFields.mayChangeUnloggedOutsideNest(opcode, owner, name, descriptor)) {
            accessOpenField(opcode, owner, name, descriptor);
        } else if (opcode == Opcodes.PUTFIELD) {
            writeField(owner, name, descriptor);
        } else if (opcode == Opcodes.GETFIELD) {
            readField(owner, name, descriptor);
        } else {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }
    }

    private boolean needsReadBarrier(String owner, String name) {
        return reportsReads
                && !isNew(operand(0))
                && isInitialized(operand(0))
                && openFields.mayReadDurableState(owner, name);
    }

    /**
     * Emits an access to an open field of another nest, followed by a call into the runtime unless the object is new.
     */
    private void accessOpenField(int opcode, String owner, String name, String descriptor) {
        int slots = opcode == Opcodes.PUTFIELD ? Type.getType(descriptor).getSize() : 0;
        Kind object = operand(slots);
        if (isNew(object) || !isInitialized(object)) {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        } else if (opcode == Opcodes.PUTFIELD) {
            beforeAssignment(descriptor);
            putAndKeep(owner, name, descriptor);
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.OPEN_FIELDS, "wrote", "(Ljava/lang/Object;)V", false);
        } else {
            getAndKeep(owner, name, descriptor);
            String both = "(Ljava/lang/Object;Ljava/lang/Object;)V";
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.OPEN_FIELDS, "handingOut", both, false);
        }
    }

    /** Emits a field write, followed by the test of the mark if the undo log may miss the write. */
    private void writeField(String owner, String name, String descriptor) {
        TrackedClass declaring = nest.declaringNonFinal(owner, name, descriptor);
        Kind object = operand(Type.getType(descriptor).getSize());
        if (declaring == null || !mayBeVisible(object) || isLoggedInScope(object)) {
            super.visitFieldInsn(Opcodes.PUTFIELD, owner, name, descriptor);
            return;
        }
        FieldModel logged = declaring.loggedField(name, descriptor);
        if (codeKind == Code.OUTSIDE_OF_SCOPES && logged != null && !isNew(object)) {
            // Tells the rollbacks of other threads that the field is not theirs to restore.
            BarrierEmitter.copyTargetToTop(mv, Type.getType(descriptor).getSize());
            mv.visitLdcInsn(declaring.bitOf(logged));
            callGenerated(declaring, owner, Names.WROTE, "I");
        } else if (codeKind != Code.IN_SCOPES) {
            beforeAssignment(descriptor);
        }
        putAndKeep(owner, name, descriptor);
        boolean isCopiedField = logged == null;
        // A constructor, and a write to a copied field, may use this same code within a scope.
        boolean mayRunInScope = codeKind == Code.CONSTRUCTOR || isCopiedField;
        // If this argument is true and a scope is open, the runtime leaves the write to that scope. A scope does not
        // cover an object that this method has created.
        boolean isCoveredByOpenScope = mayRunInScope && !isNew(object);
        mv.visitInsn(isCoveredByOpenScope ? Opcodes.ICONST_1 : Opcodes.ICONST_0);
        callGenerated(declaring, owner, Names.WROTE, "Z");
    }

    /** Emits the barrier by which the owner of an object can reject a field write. */
    private void beforeAssignment(String descriptor) {
        BarrierEmitter.copyTargetToTop(mv, Type.getType(descriptor).getSize());
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.FIELD_WRITERS, "assigning", "(Ljava/lang/Object;)V", false);
    }

    /** Returns whether other code may have seen an object. */
    private boolean mayBeVisible(Kind object) {
        return isInitialized(object) && !(object == Kind.SELF && isSelfHidden());
    }

    private boolean isLoggedInScope(Kind object) {
        return codeKind == Code.IN_SCOPES && !isNew(object);
    }

    /** Emits a field write that leaves the object on the stack. */
    private void putAndKeep(String owner, String name, String descriptor) {
        if (Type.getType(descriptor).getSize() == 1) {
            mv.visitInsn(Opcodes.SWAP);
            mv.visitInsn(Opcodes.DUP_X1);
            mv.visitInsn(Opcodes.SWAP);
        } else {
            mv.visitInsn(Opcodes.DUP2_X1);
            mv.visitInsn(Opcodes.POP2);
            mv.visitInsn(Opcodes.DUP_X2);
            mv.visitInsn(Opcodes.DUP_X2);
            mv.visitInsn(Opcodes.POP);
        }
        super.visitFieldInsn(Opcodes.PUTFIELD, owner, name, descriptor);
    }

    /** Emits a field read that leaves the value, the object, and the value again on the stack, from bottom to top. */
    private void getAndKeep(String owner, String name, String descriptor) {
        mv.visitInsn(Opcodes.DUP);
        super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
        mv.visitInsn(Opcodes.DUP_X1);
    }

    /** Emits a field read, and notifies the holder if the value may be an untracked part that the code can change. */
    private void readField(String owner, String name, String descriptor) {
        boolean isArray = descriptor.startsWith("[");
        boolean notifiesAlways = mayChangeValueUnlogged(isArray);
        boolean notifiesIfNoOwnScope = mayChangeValueInScope(isArray);
        TrackedClass declaring =
                notifiesAlways || notifiesIfNoOwnScope ? nest.declaringState(owner, name, descriptor) : null;
        if (declaring == null || !reportsRead(declaring, name) || !isInitialized(operand(0))) {
            super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
            return;
        }
        getAndKeep(owner, name, descriptor);
        if (notifiesAlways) {
            callGenerated(
                    declaring, owner, Names.MET, "Ljava/lang/Object;"); // Tests the mark, and calls the change tracker.
        } else {
            String reading = "(" + Names.MARKED_DESCRIPTOR + "Ljava/lang/Object;)V";
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.KEEPER, "reading", reading, false);
        }
    }

    /** Returns whether this code may change a value that it reads, without any undo log recording the change. */
    private boolean mayChangeValueUnlogged(boolean isArray) {
        return isArray ? hasUnloggedArrayWrites : codeKind == Code.OUTSIDE_OF_SCOPES;
    }

    /**
     * Returns whether this code runs in a scope and may change a value that it reads. The undo log covers that change,
     * but the scope may be a call on another durable object than the holder's.
     */
    private boolean mayChangeValueInScope(boolean isArray) {
        return codeKind == Code.IN_SCOPES && (!isArray || writesArrays);
    }

    /** Whether a field may lead to an untracked object, and its class has the method that notifies the holder. */
    private static boolean reportsRead(TrackedClass declaring, String field) {
        return declaring.reachingUntracked().contains(field);
    }

    /**
     * Emits a call of a generated static method of the class that declares a field. A declaring class in another nest
     * may be inaccessible, so the method is called through the owner that the instruction names.
     */
    private void callGenerated(TrackedClass declaring, String owner, String name, String parameters) {
        String accessibleOwner = nest.find(declaring.name()) == null ? owner : declaring.name();
        String descriptor = "(L" + declaring.name() + ";" + parameters + ")V";
        mv.visitMethodInsn(Opcodes.INVOKESTATIC, accessibleOwner, name, descriptor, false);
    }

    /**
     * Returns whether an operand is certainly initialized. Returns false for a {@code this} that may be uninitialized,
     * which no other code can have seen.
     */
    private boolean isInitialized(Kind object) {
        return construction.isComplete() || (object != Kind.SELF && object != Kind.UNKNOWN);
    }

    @Override
    public void visitTypeInsn(int opcode, String created) {
        if (opcode == Opcodes.NEW) {
            construction.recordNew();
        }
        super.visitTypeInsn(opcode, created);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean initializesThis = name.equals("<init>") && construction.recordConstructorCall();
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (initializesThis && owner.equals("java/lang/Object")) {
            markSelfHidden();
        }
        String self = type.name();
        // The class that declares the mark field sets the initial mark, after super(...) but not after this(...).
        boolean declaresMark = nest.hasMark(self) && !nest.inheritingMark().contains(self);
        if (initializesThis && declaresMark && !owner.equals(self)) {
            mv.visitVarInsn(Opcodes.ALOAD, 0);
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, self, Names.BORN, "(L" + self + ";)V", false);
        }
        if (initializesThis && nest.find(self) != null && !owner.equals(self)) {
            mv.visitVarInsn(Opcodes.ALOAD, 0);
            String creations = openFields.index().weavesLibrary() ? Names.LIBRARY_LOG : Names.BIRTHS;
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, creations, "now", "()J", false);
            mv.visitFieldInsn(Opcodes.PUTFIELD, self, Names.STAMP, "J");
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
