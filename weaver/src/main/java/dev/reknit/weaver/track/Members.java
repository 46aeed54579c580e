package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Generates the members with which a tracked class saves its fields to the undo log, and restores them.
 *
 * <p>An entry of the undo log has the logged non-final fields that one class declares. Its <i>level</i> is the number
 * of that class's superclasses, and tells the classes of one object apart. The log's <i>epoch</i> identifies the
 * current rollback scope. The object's <i>stamp</i> field has the epoch at which its fields were last logged; while the
 * two are equal, a write needs no new entry.
 *
 * <p>Before a write, the barrier calls the generated {@code touch}, which calls {@code save} if the stamp differs. A
 * rollback calls {@code undo}, which takes the values from the log in reverse order.
 */
final class Members {
    private static final int HIDDEN_FIELD = Opcodes.ACC_PRIVATE | Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
    private static final int CALLED_BY_LOG = Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC;
    private static final int CALLED_BY_NEST = Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;

    private final ClassVisitor into;
    private final ClassModel type;
    private final TrackedClass tracked;
    private final String owner;
    private final String ownerDescriptor;

    /** The descriptor of the fields that have one bit for each logged field. */
    private final String bits;

    Members(ClassVisitor into, ClassModel type, TrackedClass tracked) {
        this.into = into;
        this.type = type;
        this.tracked = tracked;
        this.owner = type.name();
        this.ownerDescriptor = "L" + owner + ";";
        this.bits = tracked.logged().size() <= Character.SIZE ? "C" : "I";
    }

    void write() {
        addField(HIDDEN_FIELD, Names.STAMP, "J", null);
        addField(HIDDEN_FIELD | Opcodes.ACC_VOLATILE, Names.LOCK, Names.INSTANCE_LOCK_DESCRIPTOR, null);
        int constant = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
        List<FieldModel> copied = new ArrayList<>(tracked.copied());
        copied.addAll(tracked.copiedTransients());
        // These constants list the fields that are copied instead of logged, and the logged fields that are
        // package-private or protected ("near").
        addField(constant, Marks.COPIED, "Ljava/lang/String;", names(copied));
        if (!tracked.fieldsOpenToOtherNests().isEmpty()) {
            addField(constant, Marks.NEAR, "Ljava/lang/String;", names(tracked.fieldsOpenToOtherNests()));
        }
        writeUndo();
        writeReach();
        writeCreationGetter();
        writeLockGetter();
        writeLockSetter();
        if (tracked.hasNonFinalLoggedField()) {
            addField(HIDDEN_FIELD, Names.OWN, bits, null);
            addField(HIDDEN_FIELD, Names.PLAIN, bits, null);
            addField(HIDDEN_FIELD, Names.PLAIN_WRITER, "I", null);
            writeSave();
            writeTouch();
            writeTouchWithoutLog();
            writePlain();
        }
        if (tracked.hasArrayField()) {
            addField(HIDDEN_FIELD, Names.TURN, "J", null);
            writeTurn();
        }
        List<FieldModel> transients = type.fields().stream()
                .filter(each -> State.isNotStored(each) && !each.isFinal())
                .toList();
        if (!transients.isEmpty()) {
            writeAssigned(transients);
        }
    }

    /**
     * Generates {@code if (field == "total") { int before = this.writerOfTotal; this.writerOfTotal = thread; return
     * before; } ... return super.assigned(field, thread);}.
     */
    private void writeAssigned(List<FieldModel> transients) {
        String descriptor = "(Ljava/lang/String;I)I";
        transients.forEach(each -> addField(HIDDEN_FIELD, Names.ASSIGNED + '$' + each.name(), "I", null));
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.ASSIGNED, descriptor);
        for (FieldModel each : transients) {
            Label other = new Label();
            code.visitVarInsn(Opcodes.ALOAD, 1);
            code.visitLdcInsn(each.name());
            code.visitJumpInsn(Opcodes.IF_ACMPNE, other);
            load(code, Names.ASSIGNED + '$' + each.name(), "I");
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitVarInsn(Opcodes.ILOAD, 2);
            code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.ASSIGNED + '$' + each.name(), "I");
            code.visitInsn(Opcodes.IRETURN);
            code.visitLabel(other);
            code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        }
        if (tracked.trackedSuperclass() == null) {
            code.visitInsn(Opcodes.ICONST_0);
        } else {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitVarInsn(Opcodes.ALOAD, 1);
            code.visitVarInsn(Opcodes.ILOAD, 2);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), Names.ASSIGNED, descriptor, false);
        }
        endMethod(code, Opcodes.IRETURN, 3, 3);
    }

    private static String names(List<FieldModel> fields) {
        StringJoiner names = new StringJoiner(",");
        for (FieldModel each : fields) {
            names.add(each.name());
        }
        return names.toString();
    }

    /**
     * Generates {@code if (level == LEVEL) { this.stamp = ...; if (restores(b)) this.b = log.take...; ... } else
     * super.undo(level, stamp, log);}.
     */
    private void writeUndo() {
        String descriptor = "(IJ" + Names.LOG_DESCRIPTOR + ")V";
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.UNDO, descriptor);
        Label other = new Label();
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitLdcInsn(tracked.level());
        code.visitJumpInsn(Opcodes.IF_ICMPNE, other);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        if (tracked.hasNonFinalLoggedField()) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, owner, Names.BIRTH, "()J", false);
            load(code, Names.OWN, bits);
            code.visitVarInsn(Opcodes.ALOAD, 4);
            callStatic(code, Names.FIELD_WRITERS, "undoing", "(JI" + Names.LOG_DESCRIPTOR + ")J");
        } else {
            code.visitVarInsn(Opcodes.LLOAD, 2);
        }
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.STAMP, "J");
        List<FieldModel> fields = tracked.logged();
        for (int i = fields.size() - 1; i >= 0; i--) {
            if (!fields.get(i).isFinal()) {
                restoreField(code, fields.get(i));
            }
        }
        code.visitInsn(Opcodes.RETURN);
        code.visitLabel(other);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        if (tracked.trackedSuperclass() != null) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitVarInsn(Opcodes.ILOAD, 1);
            code.visitVarInsn(Opcodes.LLOAD, 2);
            code.visitVarInsn(Opcodes.ALOAD, 4);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), Names.UNDO, descriptor, false);
        }
        endMethod(code, Opcodes.RETURN, 6, 5);
    }

    private void restoreField(MethodVisitor code, FieldModel field) {
        Type of = Type.getType(field.descriptor());
        Label skipped = new Label();
        String logged = loadAsLogged(code, field);
        code.visitLdcInsn(tracked.bitOf(field));
        load(code, Names.PLAIN, bits);
        load(code, Names.PLAIN_WRITER, "I");
        code.visitVarInsn(Opcodes.ALOAD, 4);
        callStatic(code, Names.FIELD_WRITERS, "restores", "(" + logged + "III" + Names.LOG_DESCRIPTOR + ")Z");
        code.visitJumpInsn(Opcodes.IFEQ, skipped);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 4);
        if (of.getSort() >= Type.ARRAY) {
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "takeReference", "()Ljava/lang/Object;", false);
            code.visitTypeInsn(Opcodes.CHECKCAST, of.getInternalName());
        } else {
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "takeNumber", "()J", false);
            switch (of.getSort()) {
                case Type.LONG -> {}
                case Type.DOUBLE -> callStatic(code, "java/lang/Double", "longBitsToDouble", "(J)D");
                case Type.FLOAT -> {
                    code.visitInsn(Opcodes.L2I);
                    callStatic(code, "java/lang/Float", "intBitsToFloat", "(I)F");
                }
                default -> code.visitInsn(Opcodes.L2I);
            }
        }
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, field.name(), field.descriptor());
        code.visitLabel(skipped);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
    }

    /** Generates the method that passes the value of each field that may hold an untracked object to the undo log. */
    private void writeReach() {
        String descriptor = "(" + Names.LOG_DESCRIPTOR + ")V";
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.REACH, descriptor);
        for (FieldModel each : tracked.logged()) {
            if (tracked.uncertain().contains(each.name())) {
                code.visitVarInsn(Opcodes.ALOAD, 0);
                code.visitFieldInsn(Opcodes.GETFIELD, owner, each.name(), each.descriptor());
                code.visitVarInsn(Opcodes.ALOAD, 1);
                callStatic(code, Names.LOG, "copyRead", "(Ljava/lang/Object;" + Names.LOG_DESCRIPTOR + ")V");
            }
        }
        if (tracked.trackedSuperclass() != null) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitVarInsn(Opcodes.ALOAD, 1);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), Names.REACH, descriptor, false);
        }
        endMethod(code, Opcodes.RETURN, 2, 2);
    }

    private void writeCreationGetter() {
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.BIRTH, "()J");
        loadStamp(code);
        endMethod(code, Opcodes.LRETURN, 2, 1);
    }

    private void writeLockGetter() {
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.LOCK, "()" + Names.INSTANCE_LOCK_DESCRIPTOR);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, Names.LOCK, Names.INSTANCE_LOCK_DESCRIPTOR);
        endMethod(code, Opcodes.ARETURN, 1, 1);
    }

    /**
     * Generates {@code this.lock = lock; if (lock == null) { this.stamp = 0; super.lock(null); }}. A null lock is
     * passed to reset a clone.
     */
    private void writeLockSetter() {
        String descriptor = "(" + Names.INSTANCE_LOCK_DESCRIPTOR + ")V";
        MethodVisitor code = beginMethod(CALLED_BY_LOG, Names.LOCK, descriptor);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.LOCK, Names.INSTANCE_LOCK_DESCRIPTOR);
        Label done = new Label();
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitJumpInsn(Opcodes.IFNONNULL, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitInsn(Opcodes.LCONST_0);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.STAMP, "J");
        if (tracked.trackedSuperclass() != null) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitInsn(Opcodes.ACONST_NULL);
            code.visitMethodInsn(Opcodes.INVOKESPECIAL, type.superName(), Names.LOCK, descriptor, false);
        }
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        endMethod(code, Opcodes.RETURN, 3, 2);
    }

    /**
     * Generates the method that logs the fields in declaration order, unless the object is already saved. The stamp is
     * set only after the entry is complete.
     */
    private void writeSave() {
        int access = Opcodes.ACC_PRIVATE | CALLED_BY_NEST;
        MethodVisitor code = beginMethod(access, Names.SAVE, "(" + ownerDescriptor + Names.LOG_DESCRIPTOR + ")V");
        int references = 0;
        int numbers = 0;
        for (FieldModel each : tracked.logged()) {
            if (!each.isFinal()) {
                boolean isReference = Type.getType(each.descriptor()).getSort() >= Type.ARRAY;
                references += isReference ? 1 : 0;
                numbers += isReference ? 0 : 1;
            }
        }
        Label saved = new Label();
        code.visitVarInsn(Opcodes.ALOAD, 1);
        loadStamp(code);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "isSaved", "(J)Z", false);
        code.visitJumpInsn(Opcodes.IFNE, saved);
        resetBits(code);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        // Besides the fields, the entry has one reference, the object, and two numbers: its level and old stamp.
        code.visitLdcInsn(references + 1);
        code.visitLdcInsn(numbers + 2);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "beginEntry", "(II)V", false);
        for (FieldModel each : tracked.logged()) {
            if (!each.isFinal()) {
                logField(code, each);
            }
        }
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitLdcInsn(tracked.level());
        loadStamp(code);
        code.visitMethodInsn(
                Opcodes.INVOKEVIRTUAL, Names.LOG, "endEntry", "(" + Names.TRACKED_DESCRIPTOR + "IJ)V", false);
        code.visitLabel(saved);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "epoch", "()J", false);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.STAMP, "J");
        endMethod(code, Opcodes.RETURN, 8, 2);
    }

    /** Generates {@code self.own = FieldWriters.saving(...); self.plain = 0;}. */
    private void resetBits(MethodVisitor code) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        loadStamp(code);
        load(code, Names.OWN, bits);
        load(code, Names.PLAIN, bits);
        load(code, Names.PLAIN_WRITER, "I");
        code.visitVarInsn(Opcodes.ALOAD, 1);
        callStatic(
                code,
                Names.FIELD_WRITERS,
                "saving",
                "(" + Names.TRACKED_DESCRIPTOR + "JIII" + Names.LOG_DESCRIPTOR + ")I");
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.OWN, bits);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitInsn(Opcodes.ICONST_0);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.PLAIN, bits);
    }

    private void loadStamp(MethodVisitor code) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, Names.STAMP, "J");
    }

    private void load(MethodVisitor code, String field, String descriptor) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, field, descriptor);
    }

    private void logField(MethodVisitor code, FieldModel field) {
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "put", "(" + loadAsLogged(code, field) + ")V", false);
    }

    /** Loads a field as a reference or a {@code long}, and returns the descriptor of that type. */
    private String loadAsLogged(MethodVisitor code, FieldModel field) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        return getAsLogged(code, owner, field.name(), field.descriptor());
    }

    /** Like {@link #loadAsLogged}, for a field of the object on top of the stack. */
    static String getAsLogged(MethodVisitor code, String owner, String name, String descriptor) {
        Type of = Type.getType(descriptor);
        code.visitFieldInsn(Opcodes.GETFIELD, owner, name, descriptor);
        switch (of.getSort()) {
            case Type.ARRAY, Type.OBJECT, Type.LONG -> {}
            case Type.DOUBLE -> callStatic(code, "java/lang/Double", "doubleToRawLongBits", "(D)J");
            case Type.FLOAT -> {
                callStatic(code, "java/lang/Float", "floatToRawIntBits", "(F)I");
                code.visitInsn(Opcodes.I2L);
            }
            default -> code.visitInsn(Opcodes.I2L);
        }
        return of.getSort() >= Type.ARRAY ? "Ljava/lang/Object;" : "J";
    }

    /**
     * Generates {@code if (self != null) { if (self.stamp != log.epoch() && !isNew(self)) save(self, log); self.own |=
     * bit; }}. If the object is null, the subsequent field write throws.
     */
    private void writeTouch() {
        MethodVisitor code = beginBarrier(Names.TOUCH, "I" + Names.LOG_DESCRIPTOR);
        Label saved = new Label();
        Label done = new Label();
        code.visitJumpInsn(Opcodes.IFNULL, done);
        loadStamp(code);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, Names.LOG, "epoch", "()J", false);
        code.visitInsn(Opcodes.LCMP);
        code.visitJumpInsn(Opcodes.IFEQ, saved);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        loadStamp(code);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        callStatic(code, Names.BIRTHS, "isNew", "(" + Names.MARKED_DESCRIPTOR + "J" + Names.LOG_DESCRIPTOR + ")Z");
        code.visitJumpInsn(Opcodes.IFNE, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        callStatic(code, owner, Names.SAVE, "(" + ownerDescriptor + Names.LOG_DESCRIPTOR + ")V");
        code.visitLabel(saved);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        setBitAndEnd(code, Names.OWN, done);
    }

    /**
     * Generates {@code UndoLog log = UndoLog.current(); if (log != null) touch(self, bit, log); else wrote(self,
     * bit);}.
     */
    private void writeTouchWithoutLog() {
        MethodVisitor code = beginBarrier(Names.TOUCH, "I");
        Label outside = new Label();
        code.visitVarInsn(Opcodes.ILOAD, 1);
        callStatic(code, Names.LOG, "current", "()" + Names.LOG_DESCRIPTOR);
        code.visitInsn(Opcodes.DUP);
        code.visitJumpInsn(Opcodes.IFNULL, outside);
        callStatic(code, owner, Names.TOUCH, "(" + ownerDescriptor + "I" + Names.LOG_DESCRIPTOR + ")V");
        code.visitInsn(Opcodes.RETURN);
        code.visitLabel(outside);
        code.visitFrame(Opcodes.F_FULL, 0, null, 3, new Object[] {owner, Opcodes.INTEGER, Names.LOG});
        code.visitInsn(Opcodes.POP);
        callStatic(code, owner, Names.WROTE, "(" + ownerDescriptor + "I)V");
        endMethod(code, Opcodes.RETURN, 4, 2);
    }

    /**
     * Generates {@code assigning(self); if (self != null && (self.plain & bit) == 0 && isPlainWrite()) { self.writer =
     * writer(self.writer); self.plain |= bit; }}.
     */
    private void writePlain() {
        MethodVisitor code = beginBarrier(Names.WROTE, "I");
        Label done = new Label();
        callStatic(code, Names.FIELD_WRITERS, "assigning", "(Ljava/lang/Object;)V");
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitJumpInsn(Opcodes.IFNULL, done);
        load(code, Names.PLAIN, bits);
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitInsn(Opcodes.IAND);
        code.visitJumpInsn(Opcodes.IFNE, done);
        callStatic(code, Names.FIELD_WRITERS, "isPlainWrite", "()Z");
        code.visitJumpInsn(Opcodes.IFEQ, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        load(code, Names.PLAIN_WRITER, "I");
        callStatic(code, Names.FIELD_WRITERS, "writer", "(I)I");
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.PLAIN_WRITER, "I");
        setBitAndEnd(code, Names.PLAIN, done);
    }

    /**
     * Generates {@code long next = ArrayLog.stored(self, self.turn, log); if (next != self.turn) self.turn = next;}.
     */
    private void writeTurn() {
        MethodVisitor code = beginBarrier(Names.TURN, Names.LOG_DESCRIPTOR);
        Label done = new Label();
        load(code, Names.TURN, "J");
        code.visitVarInsn(Opcodes.ALOAD, 1);
        callStatic(code, Names.ARRAYS, "stored", "(Ljava/lang/Object;J" + Names.LOG_DESCRIPTOR + ")J");
        code.visitInsn(Opcodes.DUP2);
        code.visitVarInsn(Opcodes.LSTORE, 2);
        load(code, Names.TURN, "J");
        code.visitInsn(Opcodes.LCMP);
        code.visitJumpInsn(Opcodes.IFEQ, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.LLOAD, 2);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.TURN, "J");
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        endMethod(code, Opcodes.RETURN, 4, 4);
    }

    /**
     * Calls that method for the receiver. {@code log} is the local variable of the undo log; negative outside of calls.
     */
    static void callTurn(MethodVisitor code, String owner, int log) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        if (log < 0) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else {
            code.visitVarInsn(Opcodes.ALOAD, log);
        }
        callStatic(code, owner, Names.TURN, "(L" + owner + ";" + Names.LOG_DESCRIPTOR + ")V");
    }

    /** Begins a static method whose first parameter is the object, and loads that. */
    private MethodVisitor beginBarrier(String name, String parameters) {
        MethodVisitor code =
                beginMethod(tracked.generatedMethodAccess(), name, "(" + ownerDescriptor + parameters + ")V");
        code.visitVarInsn(Opcodes.ALOAD, 0);
        return code;
    }

    private void setBitAndEnd(MethodVisitor code, String field, Label done) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        load(code, field, bits);
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitInsn(Opcodes.IOR);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, field, bits);
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        endMethod(code, Opcodes.RETURN, 4, 3);
    }

    // ---- shared by all members

    private void addField(int access, String name, String descriptor, @Nullable Object value) {
        FieldVisitor field = into.visitField(access, name, descriptor, null, value);
        if (field != null) {
            field.visitEnd();
        }
    }

    private MethodVisitor beginMethod(int access, String name, String descriptor) {
        MethodVisitor code = into.visitMethod(access, name, descriptor, null, null);
        code.visitCode();
        return code;
    }

    private static void endMethod(MethodVisitor code, int returnOpcode, int maxStack, int maxLocals) {
        code.visitInsn(returnOpcode);
        code.visitMaxs(maxStack, maxLocals);
        code.visitEnd();
    }

    private static void callStatic(MethodVisitor code, String in, String name, String descriptor) {
        code.visitMethodInsn(Opcodes.INVOKESTATIC, in, name, descriptor, false);
    }
}
