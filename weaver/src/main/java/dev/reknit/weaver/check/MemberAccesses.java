package dev.reknit.weaver.check;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.HandledCalls;
import dev.reknit.weaver.model.StackEffects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Lists the field accesses and calls of a method in order, with their receivers. The analysis tracks only the height of
 * the operand stack, so it identifies a receiver only if the receiver is loaded directly from a field or a local
 * variable.
 */
public final class MemberAccesses extends MethodVisitor {
    private final List<Access> accesses = new ArrayList<>();
    /** The {@linkplain Access#origin origins} of the values on the stack, where they are known, by slot. */
    private final NavigableMap<Integer, Object> origins = new TreeMap<>();
    /** The height of the stack at each jump target and exception handler that is known so far. */
    private final Map<Label, Integer> heightsAtTargets = new HashMap<>();

    /** The last value of each local variable that has been assigned, as in {@link Access#operands}. */
    private final Map<Integer, @Nullable Object> stored = new HashMap<>();

    private final Set<Label> visitedLabels = new HashSet<>();
    private final List<Handler> handlers = new ArrayList<>();
    /** The current height of the operand stack, in slots. */
    private int height;

    /** The origin of the monitor that was entered last, or of an earlier one in a local variable; null for none. */
    private @Nullable Object monitor;

    /** One instruction that names a member. A lambda or method reference has the opcode {@code INVOKEDYNAMIC}. */
    public static final class Access {
        final int opcode;
        public final Use use;

        /** Whether a {@code finally} block, a monitor or a handler of errors encloses the instruction. */
        public boolean isUnderHandler;

        /** The exception types of the enclosing catch blocks. */
        public final List<String> caught = new ArrayList<>();

        /**
         * The source of the instruction's first operand, which is usually the receiver: an {@code Access} for a field
         * or a result, an {@code Integer} for a local variable, or a {@code String} for a constant; null if unknown.
         */
        public @Nullable Object origin;

        /** The access that has yielded the first operand, directly or as the last value of a local variable. */
        public @Nullable Access source;

        /**
         * The operands by slot, traced through local variables: an {@code Access} for a field or a result, an
         * {@code Integer} for the slot of a parameter, or a {@code String} for a constant; null if unknown.
         */
        public final List<@Nullable Object> operands = new ArrayList<>(0);

        /** Whether no branch precedes this instruction, and the method has no exception handler. */
        public boolean unconditional;

        /** Whether the instruction yields a value that is not discarded by a {@code pop}. */
        public boolean resultUsed;

        /** The next access in the same method. */
        public @Nullable Access next;

        /** The origin of the monitor of the enclosing {@code synchronized} block; null outside of such blocks. */
        public @Nullable Object monitor;

        /** Whether the instruction yields an array, into which an element is then stored. */
        public boolean isElementWritten;

        private Access(int opcode, Use use) {
            this.opcode = opcode;
            this.use = use;
        }

        /** Returns whether the first operand is {@code this}, or the first argument of a static method. */
        public boolean isOnThis() {
            return Integer.valueOf(0).equals(origin);
        }

        /** Any local variable counts as {@code this} here, since some compilers lock a copy of the reference. */
        public boolean isUnderOwnMonitor() {
            return monitor instanceof Integer;
        }

        public boolean isLambda() {
            return opcode == Opcodes.INVOKEDYNAMIC;
        }

        public boolean isWrite() {
            return opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC;
        }
    }

    private record Handler(Label start, Label end, @Nullable String type) {}

    private MemberAccesses() {
        super(OpenedClassReader.ASM_API);
    }

    /** Returns the accesses of each method of a class, by name and descriptor. */
    public static Map<String, List<Access>> of(String type, ClassIndex index) {
        Map<String, List<Access>> methods = new HashMap<>();
        CodeUses.read(index, type, member -> {
            MemberAccesses visitor = new MemberAccesses();
            methods.put(member, visitor.accesses);
            return visitor;
        });
        return methods;
    }

    /** Records an access that pops {@code popped} slots from the stack, and pushes {@code pushed} slots. */
    private void add(int opcode, Use use, int popped, int pushed) {
        Access access = new Access(opcode, use);
        access.origin = origins.get(height - popped);
        access.source = valueOf(access.origin) instanceof Access source ? source : null;
        for (int slot = height - popped; slot < height; slot++) {
            access.operands.add(valueOf(origins.get(slot)));
        }
        access.unconditional = heightsAtTargets.isEmpty(); // ASM visits all handlers before the code.
        access.resultUsed = pushed > 0;
        for (Handler each : handlers) {
            if (visitedLabels.contains(each.start) && !visitedLabels.contains(each.end)) {
                access.isUnderHandler |= HandledCalls.catchesErrors(each.type);
                if (each.type != null) {
                    access.caught.add(each.type);
                }
            }
        }
        access.monitor = access.isUnderHandler ? monitor : null;
        if (!accesses.isEmpty()) {
            accesses.getLast().next = access;
        }
        accesses.add(access);
        adjustStack(popped, pushed);
        if (pushed > 0) {
            origins.put(height - pushed, access);
        }
    }

    private @Nullable Object valueOf(@Nullable Object origin) {
        return origin instanceof Integer local ? stored.getOrDefault(local, local) : origin;
    }

    /** Pops {@code popped} slots, and pushes {@code pushed} slots of unknown origin. */
    private void adjustStack(int popped, int pushed) {
        origins.tailMap(height - popped).clear();
        height += pushed - popped;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int size = Type.getType(descriptor).getSize();
        boolean isRead = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
        int receiverSlots = opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD ? 1 : 0;
        Use field = new Use(/* isField= */ true, owner, name, descriptor);
        if (isRead) {
            add(opcode, field, receiverSlots, size);
        } else {
            add(opcode, field, receiverSlots + size, 0);
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int popped = StackEffects.argumentSlots(descriptor) + (opcode == Opcodes.INVOKESTATIC ? 0 : 1);
        add(
                opcode,
                new Use(/* isField= */ false, owner, name, descriptor),
                popped,
                StackEffects.resultSlots(descriptor));
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        int captured = StackEffects.argumentSlots(descriptor);
        if (bootstrap.getOwner().endsWith("/LambdaMetafactory") && arguments[1] instanceof Handle body) {
            add(Opcodes.INVOKEDYNAMIC, new Use(false, body.getOwner(), body.getName(), body.getDesc()), captured, 1);
        } else {
            adjustStack(captured, StackEffects.resultSlots(descriptor));
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER && !(monitor instanceof Integer)) {
            monitor = origins.get(height - 1);
        } else if (opcode >= Opcodes.IASTORE
                && opcode <= Opcodes.SASTORE
                && origins.get(height - StackEffects.taken(opcode)) instanceof Access array) {
            array.isElementWritten = true;
        }
        if (opcode == Opcodes.POP || opcode == Opcodes.POP2) {
            int size = opcode == Opcodes.POP ? 1 : 2;
            if (origins.get(height - size) instanceof Access dropped) {
                dropped.resultUsed = false;
            }
            adjustStack(size, 0);
        } else if (opcode >= Opcodes.DUP && opcode <= Opcodes.DUP2_X2) {
            // The three variants of DUP add one slot, and those of DUP2 add two.
            int size = opcode < Opcodes.DUP2 ? 1 : 2;
            // In "return count++", the copy is inserted below the receiver of the write, which therefore moves up.
            int skipped = (opcode - Opcodes.DUP) % 3;
            Object receiver = skipped == 0 ? null : origins.remove(height - size - skipped);
            adjustStack(0, size);
            if (receiver != null) {
                origins.put(height - size - skipped, receiver);
            }
        } else {
            adjustStack(StackEffects.taken(opcode), StackEffects.left(opcode));
        }
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        switch (opcode) {
            case Opcodes.ALOAD -> {
                origins.put(height, variable);
                height++;
            }
            case Opcodes.ASTORE -> {
                stored.put(variable, valueOf(origins.get(height - 1)));
                adjustStack(1, 0);
            }
            case Opcodes.ILOAD, Opcodes.FLOAD -> adjustStack(0, 1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> adjustStack(0, 2);
            case Opcodes.LSTORE, Opcodes.DSTORE -> adjustStack(2, 0);
            default -> adjustStack(1, 0);
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        adjustStack(opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
    }

    @Override
    public void visitLdcInsn(Object value) {
        adjustStack(0, value instanceof Long || value instanceof Double ? 2 : 1);
        if (value instanceof String) {
            origins.put(height - 1, value);
        }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        adjustStack(0, opcode == Opcodes.NEW ? 1 : 0);
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        adjustStack(dimensions, 1);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        adjustStack(poppedByJump(opcode), 0);
        heightsAtTargets.put(target, height);
    }

    private static int poppedByJump(int opcode) {
        if (opcode == Opcodes.GOTO) {
            return 0;
        }
        boolean comparesTwoValues = opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE;
        return comparesTwoValues ? 2 : 1;
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
        visitLookupSwitchInsn(otherwise, new int[0], cases);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
        // A switch pops one value, as IFEQ does.
        visitJumpInsn(Opcodes.IFEQ, otherwise);
        Stream.of(cases).forEach(each -> heightsAtTargets.put(each, height));
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        heightsAtTargets.put(handler, 1); // The stack of a handler holds only the exception.
        handlers.add(new Handler(start, end, type));
    }

    @Override
    public void visitLabel(Label label) {
        visitedLabels.add(label);
        // At a jump target or a handler, continue with the stack height that was recorded for it.
        height = heightsAtTargets.getOrDefault(label, height);
        origins.tailMap(height).clear();
    }
}
