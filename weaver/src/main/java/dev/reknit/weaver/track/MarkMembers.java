package dev.reknit.weaver.track;

import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ConstantDynamic;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Generates the members that implement {@link dev.reknit.runtime.state.Marked}. The topmost marked class of a hierarchy
 * declares the field, and its subclasses inherit it.
 *
 * <p>The <i>mark</i> is a {@code long} field whose flags say when to notify the change tracker of the durable object
 * that contains the object. The sign bit, <i>watched</i>, asks for writes to be reported, and {@link #ASKED_BIT} for
 * reads of untracked parts. {@link DirtyChecks} calls the generated methods.
 */
final class MarkMembers {
    private static final int VISIBLE_TO_SUBCLASSES =
            Opcodes.ACC_PROTECTED | Opcodes.ACC_VOLATILE | Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
    private static final int CALLED_BY_KEEPER = Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC;
    /**
     * The bit of a mark that asks for the change tracker to be notified when one of the object's untracked parts is
     * read.
     */
    private static final int ASKED_BIT = 62;

    private static final String VAR_HANDLE = "java/lang/invoke/VarHandle";
    private static final Handle FIELD_HANDLE = new Handle(
            Opcodes.H_INVOKESTATIC,
            "java/lang/invoke/ConstantBootstraps",
            "fieldVarHandle",
            "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/Class;Ljava/lang/Class;Ljava/lang/Class;)L"
                    + VAR_HANDLE + ";",
            false);
    private static final Handle PRIMITIVE_CLASS = new Handle(
            Opcodes.H_INVOKESTATIC,
            "java/lang/invoke/ConstantBootstraps",
            "primitiveClass",
            "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/Class;)Ljava/lang/Class;",
            false);

    private final ClassVisitor into;
    private final String owner;
    private final boolean hasDynamicConstants;

    MarkMembers(ClassVisitor into, String owner, int version) {
        this.into = into;
        this.owner = owner;
        this.hasDynamicConstants = (version & 0xFFFF) >= Opcodes.V11;
    }

    /**
     * Writes the members.
     *
     * @param tracked null if objects of the class do not log their changes
     * @param inheritsMark whether a superclass has the mark
     */
    void write(@Nullable TrackedClass tracked, boolean inheritsMark) {
        if (!inheritsMark) {
            FieldVisitor field = into.visitField(VISIBLE_TO_SUBCLASSES, Names.MARK, "J", null, null);
            if (field != null) {
                field.visitEnd();
            }
            writeGetter();
            writeSetter();
            writeBorn();
        }
        if (tracked != null && tracked.hasNonFinalField()) {
            writeWrote(tracked.generatedMethodAccess());
        }
        if (tracked != null && tracked.mayReachUntracked()) {
            writeMet(tracked.generatedMethodAccess());
        }
    }

    private void writeGetter() {
        MethodVisitor code = beginMethod(CALLED_BY_KEEPER, Names.MARK, "()J");
        code.visitFieldInsn(Opcodes.GETFIELD, owner, Names.MARK, "J");
        code.visitInsn(Opcodes.LRETURN);
        code.visitMaxs(2, 1);
        code.visitEnd();
    }

    private void writeSetter() {
        MethodVisitor code = beginMethod(CALLED_BY_KEEPER, Names.MARK, "(J)V");
        code.visitVarInsn(Opcodes.LLOAD, 1);
        code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.MARK, "J");
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(3, 3);
        code.visitEnd();
    }

    /** Generates {@code long newborn = UndoLog.initialMark(); if (newborn != 0) { self.mark = newborn; }}. */
    private void writeBorn() {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        MethodVisitor code = into.visitMethod(access, Names.BORN, "(L" + owner + ";)V", null, null);
        Label done = new Label();
        code.visitCode();
        code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.LOG, "initialMark", "()J", false);
        code.visitVarInsn(Opcodes.LSTORE, 1);
        code.visitVarInsn(Opcodes.LLOAD, 1);
        code.visitInsn(Opcodes.LCONST_0);
        code.visitInsn(Opcodes.LCMP);
        code.visitJumpInsn(Opcodes.IFEQ, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.LLOAD, 1);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, owner, Names.BORN, "(L" + owner + ";J)V", false);
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_APPEND, 1, new Object[] {Opcodes.LONG}, 0, null);
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(4, 3);
        code.visitEnd();
        // HotSpot may not compile a method that has an unresolved dynamic constant, so that branch is a method of its
        // own.
        setFirst(into.visitMethod(access, Names.BORN, "(L" + owner + ";J)V", null, null));
    }

    /**
     * Emits the first write of the mark. No other thread can see the object yet, so a plain write through a
     * {@code VarHandle} is used to avoid the fence of a volatile write, provided that the class file version supports
     * dynamic constants.
     */
    private void setFirst(MethodVisitor code) {
        code.visitCode();
        if (hasDynamicConstants) {
            ConstantDynamic type = new ConstantDynamic("J", "Ljava/lang/Class;", PRIMITIVE_CLASS);
            code.visitLdcInsn(new ConstantDynamic(
                    Names.MARK, "L" + VAR_HANDLE + ";", FIELD_HANDLE, Type.getObjectType(owner), type));
        }
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.LLOAD, 1);
        if (hasDynamicConstants) {
            code.visitMethodInsn(Opcodes.INVOKEVIRTUAL, VAR_HANDLE, "set", "(L" + owner + ";J)V", false);
        } else {
            code.visitFieldInsn(Opcodes.PUTFIELD, owner, Names.MARK, "J");
        }
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(4, 3);
        code.visitEnd();
    }

    /** Generates {@code if (self.mark < 0) ChangeTracker.written(self, known);}. */
    private void writeWrote(int access) {
        MethodVisitor code = beginMethod(access, Names.WROTE, "(L" + owner + ";Z)V");
        Label done = new Label();
        skipUnlessWatched(code, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC, Names.KEEPER, "written", "(" + Names.MARKED_DESCRIPTOR + "Z)V", false);
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(4, 2);
        code.visitEnd();
    }

    /**
     * Jumps unless the mark's watched bit is set. The test uses an int: for a comparison of longs, HotSpot's compiler
     * reserves a register for the branch that is never taken, and the enclosing loop then keeps its counter in memory.
     * Counting leading zeros takes one instruction; a shift and a cast take two.
     */
    private void skipUnlessWatched(MethodVisitor code, Label to) {
        code.visitFieldInsn(Opcodes.GETFIELD, owner, Names.MARK, "J");
        code.visitMethodInsn(Opcodes.INVOKESTATIC, "java/lang/Long", "numberOfLeadingZeros", "(J)I", false);
        code.visitJumpInsn(Opcodes.IFNE, to);
    }

    /** Generates {@code if (self.mark << 1 < 0) ChangeTracker.handingOut(self, part);}. */
    private void writeMet(int access) {
        MethodVisitor code = beginMethod(access, Names.MET, "(L" + owner + ";Ljava/lang/Object;)V");
        Label done = new Label();
        skipUnlessAsked(code, done);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitMethodInsn(
                Opcodes.INVOKESTATIC,
                Names.KEEPER,
                "handingOut",
                "(" + Names.MARKED_DESCRIPTOR + "Ljava/lang/Object;)V",
                false);
        code.visitLabel(done);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(4, 2);
        code.visitEnd();
    }

    /**
     * Emits a jump that is taken unless the mark's {@code ASKED_BIT} is set. The test shifts that bit into the sign of
     * an int.
     */
    private void skipUnlessAsked(MethodVisitor code, Label to) {
        code.visitFieldInsn(Opcodes.GETFIELD, owner, Names.MARK, "J");
        code.visitIntInsn(Opcodes.BIPUSH, ASKED_BIT - (Integer.SIZE - 1));
        code.visitInsn(Opcodes.LSHR);
        code.visitInsn(Opcodes.L2I);
        code.visitJumpInsn(Opcodes.IFGE, to);
    }

    /** Begins a method, and loads its receiver or first parameter. */
    private MethodVisitor beginMethod(int access, String name, String descriptor) {
        MethodVisitor code = into.visitMethod(access, name, descriptor, null, null);
        code.visitCode();
        code.visitVarInsn(Opcodes.ALOAD, 0);
        return code;
    }
}
