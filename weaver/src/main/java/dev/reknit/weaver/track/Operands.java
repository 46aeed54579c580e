package dev.reknit.weaver.track;

import dev.reknit.weaver.model.StackEffects;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import net.bytebuddy.jar.asm.ConstantDynamic;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Simulates the operand stack to find the objects that the running method has created, which need no barrier. The
 * analysis covers straight-line code only: it forgets everything at each jump target. A subclass that inserts
 * instructions sends them directly to {@code mv}, and must leave the stack unchanged.
 */
abstract class Operands extends MethodVisitor {
    /** The known kind of an operand. */
    enum Kind {
        /** Nothing is known; the operand may even be an object under construction. */
        UNKNOWN,
        /** An initialized object, or a primitive. */
        OTHER,
        /** The object that the constructor constructs. */
        SELF,
        /**
         * An object that this method has created, and that has been on the stack ever since. If it is an array, it
         * holds only the elements that this code has stored.
         */
        FRESH,
        /**
         * An object that this method has created, but whose contents are not known: it has been kept in a local
         * variable since, or is the clone of an array.
         */
        OWN
    }

    private final boolean isConstructor;
    /** Whether each jump target has a frame. If not, every label is treated as a jump target. */
    private final boolean framesShowTargets;

    private final Map<Integer, Kind> locals = new HashMap<>();
    /** The top {@code size} slots of the operand stack. Any slots below them are unknown. */
    private Kind[] stack = new Kind[16];

    private int size;
    private boolean selfHidden;

    /**
     * Creates the visitor.
     *
     * @param version the class file version; from version 51 on, every jump target has a stack map frame
     */
    Operands(MethodVisitor next, int version, boolean isConstructor) {
        super(OpenedClassReader.ASM_API, next);
        this.isConstructor = isConstructor;
        this.framesShowTargets = version >= Opcodes.V1_7;
    }

    /** Returns whether the running call has created an operand of this kind. */
    static boolean isNew(Kind kind) {
        return kind == Kind.SELF || kind == Kind.FRESH || kind == Kind.OWN;
    }

    /** Returns the kind of the operand that is {@code above} slots below the top of the stack. */
    final Kind operand(int above) {
        return isKnown(above) ? stack[size - 1 - above] : Kind.UNKNOWN;
    }

    /** Returns whether the simulated stack includes the operand that is {@code above} slots below the top. */
    final boolean isKnown(int above) {
        return above < size;
    }

    /** Records that the object under construction has not yet escaped from this constructor. */
    final void markSelfHidden() {
        selfHidden = true;
    }

    /**
     * Returns whether the object under construction certainly has not escaped: {@link #markSelfHidden} was called, and
     * the code since then has passed no jump target and has used only the object's fields.
     */
    final boolean isSelfHidden() {
        return selfHidden;
    }

    /** Notes that the top slots are passed on or stored, which reveals {@code this} if it may be among them. */
    private void noteEscape(int slots) {
        for (int i = 0; i < slots; i++) {
            selfHidden &= operand(i) != Kind.SELF && operand(i) != Kind.UNKNOWN;
        }
    }

    /** Discards all knowledge, where the next instruction may be reached from elsewhere. */
    private void forget() {
        selfHidden = false;
        size = 0;
        locals.clear();
    }

    private void push(Kind kind) {
        if (size == stack.length) {
            stack = Arrays.copyOf(stack, 2 * size);
        }
        stack[size++] = kind;
    }

    private void pushOther(int slots) {
        for (int i = 0; i < slots; i++) {
            push(Kind.OTHER);
        }
    }

    private void pop(int slots) {
        size = Math.max(0, size - slots);
    }

    /** Copies the top {@code slots} slots, and inserts the copy beneath the next {@code below} slots. */
    private void duplicateSlots(int slots, int below) {
        Kind[] moved = new Kind[slots + below];
        for (int i = 0; i < moved.length; i++) {
            moved[i] = operand(moved.length - 1 - i);
        }
        pop(moved.length);
        for (int i = 0; i < slots; i++) {
            push(moved[below + i]);
        }
        for (Kind each : moved) {
            push(each);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        super.visitInsn(opcode);
        switch (opcode) {
            case Opcodes.POP -> pop(1);
            case Opcodes.POP2 -> pop(2);
            case Opcodes.DUP -> duplicateSlots(1, 0);
            case Opcodes.DUP_X1 -> duplicateSlots(1, 1);
            case Opcodes.DUP_X2 -> duplicateSlots(1, 2);
            case Opcodes.DUP2 -> duplicateSlots(2, 0);
            case Opcodes.DUP2_X1 -> duplicateSlots(2, 1);
            case Opcodes.DUP2_X2 -> duplicateSlots(2, 2);
            case Opcodes.SWAP -> {
                duplicateSlots(1, 1);
                pop(1);
            }
            case Opcodes.IRETURN,
                    Opcodes.LRETURN,
                    Opcodes.FRETURN,
                    Opcodes.DRETURN,
                    Opcodes.ARETURN,
                    Opcodes.RETURN,
                    Opcodes.ATHROW -> forget();
            default -> {
                noteEscape(StackEffects.taken(opcode));
                pop(StackEffects.taken(opcode));
                pushOther(StackEffects.left(opcode));
            }
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        super.visitIntInsn(opcode, operand);
        if (opcode == Opcodes.NEWARRAY) {
            pop(1);
            push(Kind.FRESH);
        } else {
            push(Kind.OTHER);
        }
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        super.visitVarInsn(opcode, local);
        switch (opcode) {
            case Opcodes.ILOAD, Opcodes.FLOAD -> pushOther(1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> pushOther(2);
            case Opcodes.ALOAD ->
                push(isConstructor && local == 0 ? Kind.SELF : locals.getOrDefault(local, Kind.OTHER));
            case Opcodes.ASTORE -> store(local, operand(0) == Kind.FRESH ? Kind.OWN : operand(0), 1);
            case Opcodes.ISTORE, Opcodes.FSTORE -> store(local, Kind.OTHER, 1);
            case Opcodes.LSTORE, Opcodes.DSTORE -> store(local, Kind.OTHER, 2);
            default -> forget(); // RET, the return from a subroutine
        }
    }

    private void store(int local, Kind kind, int slots) {
        noteEscape(slots);
        pop(slots);
        locals.put(local, kind);
        if (slots == 2) {
            locals.remove(local + 1);
        }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        super.visitTypeInsn(opcode, type);
        switch (opcode) {
            case Opcodes.NEW -> push(Kind.FRESH);
            case Opcodes.ANEWARRAY -> {
                pop(1);
                push(Kind.FRESH);
            }
            case Opcodes.INSTANCEOF -> {
                pop(1);
                pushOther(1);
            }
            default -> {} // CHECKCAST leaves its operand as it is.
        }
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        super.visitMultiANewArrayInsn(descriptor, dimensions);
        pop(dimensions);
        push(Kind.FRESH);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        super.visitFieldInsn(opcode, owner, name, descriptor);
        int slots = Type.getType(descriptor).getSize();
        boolean writes = opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC;
        boolean ofObject = opcode == Opcodes.PUTFIELD || opcode == Opcodes.GETFIELD;
        noteEscape(writes ? slots : 0);
        pop((writes ? slots : 0) + (ofObject ? 1 : 0));
        if (opcode == Opcodes.GETFIELD && descriptor.startsWith("[") && isOfEphemeralClass(owner, name)) {
            push(Kind.OWN);
        } else {
            pushOther(writes ? 0 : slots);
        }
    }

    /** Returns whether a field is of an ephemeral class. Like a new array, its array then needs no barrier. */
    boolean isOfEphemeralClass(String owner, String field) {
        return false;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        called(descriptor, opcode != Opcodes.INVOKESTATIC);
        if (owner.charAt(0) == '[' && name.equals("clone")) {
            pop(1);
            push(Kind.OWN);
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
        called(descriptor, false);
    }

    /** Updates the simulated stack for a call: pops the arguments and pushes the result. */
    final void called(String descriptor, boolean onObject) {
        int taken = StackEffects.argumentSlots(descriptor) + (onObject ? 1 : 0);
        noteEscape(taken);
        pop(taken);
        pushOther(StackEffects.resultSlots(descriptor));
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        super.visitJumpInsn(opcode, label);
        switch (opcode) {
            case Opcodes.GOTO, Opcodes.JSR -> forget();
            case Opcodes.IF_ICMPEQ,
                    Opcodes.IF_ICMPNE,
                    Opcodes.IF_ICMPLT,
                    Opcodes.IF_ICMPGE,
                    Opcodes.IF_ICMPGT,
                    Opcodes.IF_ICMPLE,
                    Opcodes.IF_ACMPEQ,
                    Opcodes.IF_ACMPNE -> pop(2);
            default -> pop(1);
        }
    }

    @Override
    public void visitLdcInsn(Object value) {
        super.visitLdcInsn(value);
        boolean twoSlots = value instanceof Long
                || value instanceof Double
                || (value instanceof ConstantDynamic computed && computed.getSize() == 2);
        pushOther(twoSlots ? 2 : 1);
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... labels) {
        super.visitTableSwitchInsn(min, max, otherwise, labels);
        forget();
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] labels) {
        super.visitLookupSwitchInsn(otherwise, keys, labels);
        forget();
    }

    @Override
    public void visitFrame(int kind, int localCount, Object[] frameLocals, int stackCount, Object[] frameStack) {
        super.visitFrame(kind, localCount, frameLocals, stackCount, frameStack);
        forget();
    }

    @Override
    public void visitLabel(Label label) {
        super.visitLabel(label);
        if (!framesShowTargets) {
            forget();
        }
    }
}
