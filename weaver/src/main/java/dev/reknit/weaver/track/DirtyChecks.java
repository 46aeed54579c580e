package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassModel;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Inserts a test of an object's mark after each write to one of its fields, so that the object's
 * {@link dev.reknit.runtime.state.Keeper} is notified of writes that no undo log records. The <i>mark</i> is a field of
 * each tracked object, and the <i>keeper</i> is the change tracker of the durable object that contains it. Which writes
 * go unrecorded depends on the kind of code:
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
 * <p>A constructor also sets the object's initial mark, and omits the test while the object cannot have escaped. The
 * inserted code has no branch, so it needs no stack map frame.
 */
final class DirtyChecks extends Operands {
    /** The extra stack slots needed to keep the object below a two-slot value. */
    private static final int STACK = 2;

    private final OpenFields unloggedFields;
    private final TrackedNest nest;
    private final ClassModel type;
    private final Code code;
    private final boolean hasUnloggedArrayWrites;
    private final boolean writesArrays;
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
     */
    DirtyChecks(
            MethodVisitor next,
            OpenFields unloggedFields,
            Code code,
            boolean hasUnloggedArrayWrites,
            boolean writesArrays) {
        super(next, unloggedFields.type().version(), code == Code.CONSTRUCTOR);
        this.unloggedFields = unloggedFields;
        this.nest = unloggedFields.nest();
        this.type = unloggedFields.type();
        this.code = code;
        this.hasUnloggedArrayWrites = hasUnloggedArrayWrites;
        this.writesArrays = writesArrays;
        this.construction = new Construction(code == Code.CONSTRUCTOR);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (code != Code.IN_SCOPES && unloggedFields.isUsedOfAnother(opcode, owner, name, descriptor)) {
            accessUnloggedField(opcode, owner, name, descriptor);
        } else if (opcode == Opcodes.PUTFIELD) {
            writeField(owner, name, descriptor);
        } else if (opcode == Opcodes.GETFIELD) {
            readField(owner, name, descriptor);
        } else {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }
    }

    /**
     * Emits an access to a field that is not logged, followed by a call into the runtime, because only the runtime
     * knows whether the object has a mark.
     */
    private void accessUnloggedField(int opcode, String owner, String name, String descriptor) {
        int slots = opcode == Opcodes.PUTFIELD ? Type.getType(descriptor).getSize() : 0;
        Kind object = operand(slots);
        if (isNew(object) || !isInitialized(object)) {
            super.visitFieldInsn(opcode, owner, name, descriptor);
        } else if (opcode == Opcodes.PUTFIELD) {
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
        TrackedClass declaring = nest.writing(owner, name, descriptor);
        Kind object = operand(Type.getType(descriptor).getSize());
        if (declaring == null || !declaring.marked() || !mayBeVisible(object) || isLoggedInScope(object)) {
            super.visitFieldInsn(Opcodes.PUTFIELD, owner, name, descriptor);
            return;
        }
        putAndKeep(owner, name, descriptor);
        // A constructor, and a write to a copied field, may run within a scope. The flag tells the runtime that an open
        // scope then knows of the write, which it does not for an object that this method has created.
        boolean mayRunInScope = code == Code.CONSTRUCTOR || declaring.field(name, descriptor) == null;
        mv.visitInsn(mayRunInScope && !isNew(object) ? Opcodes.ICONST_1 : Opcodes.ICONST_0);
        callGenerated(declaring, owner, Names.WROTE, "Z");
    }

    /** Returns whether other code may have seen an object. */
    private boolean mayBeVisible(Kind object) {
        return isInitialized(object) && !(object == Kind.SELF && isSelfHidden());
    }

    private boolean isLoggedInScope(Kind object) {
        return code == Code.IN_SCOPES && !isNew(object);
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
        boolean notifiesAlways = isArray ? hasUnloggedArrayWrites : code == Code.OUTSIDE_OF_SCOPES;
        boolean notifiesIfNoOwnScope = code == Code.IN_SCOPES && (!isArray || writesArrays);
        TrackedClass declaring = notifiesAlways || notifiesIfNoOwnScope ? nest.holding(owner, name, descriptor) : null;
        if (declaring == null || !reportsPart(declaring, name) || !isInitialized(operand(0))) {
            super.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
            return;
        }
        getAndKeep(owner, name, descriptor);
        if (notifiesAlways) {
            callGenerated(declaring, owner, Names.MET, "Ljava/lang/Object;");
        } else {
            String reading = "(" + Names.MARKED_DESCRIPTOR + "Ljava/lang/Object;)V";
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, Names.KEEPER, "reading", reading, false);
        }
    }

    /** Whether a field may lead to an untracked object, and its class has the method that notifies the holder. */
    private static boolean reportsPart(TrackedClass declaring, String field) {
        return declaring.met() && declaring.parts().contains(field);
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
            hideSelf();
        }
        String self = type.name();
        // After super(...), the topmost class with a mark sets the initial mark (Names.BORN).
        boolean isTopmost = nest.marks(self) && !nest.subclasses().contains(self);
        if (initializesThis && isTopmost && !owner.equals(self)) {
            mv.visitVarInsn(Opcodes.ALOAD, 0);
            mv.visitMethodInsn(Opcodes.INVOKESTATIC, self, Names.BORN, "(L" + self + ";)V", false);
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
