package dev.reknit.weaver.model;

import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * The flow of the references in one method, from the instruction that yields each to all that may receive it.
 *
 * <p>One pass builds a static single assignment form: at each label, every variable and stack slot gets a <i>merge</i>,
 * to which each path into the label adds its value. A merge of a dead variable has no users, and so has no effect.
 */
public final class ValueFlow extends MethodVisitor {
    /** The opcode of a parameter. */
    public static final int PARAMETER = -1;

    private static final int MERGE = -2;

    private final Use method;
    private final List<Value> values = new ArrayList<>();
    private final List<Value> compared = new ArrayList<>();
    private final Map<Integer, Value> parameters = new HashMap<>();

    /** The variables by their slots, and the operand stack by the complements of its indices. */
    private Map<Integer, Value> frame = new HashMap<>();

    private int height;
    private boolean fallsThrough = true;

    /** The merges of each label, indexed like {@link #frame}. */
    private final Map<Label, Map<Integer, Value>> merges = new HashMap<>();

    private final List<Handler> handlers = new ArrayList<>();
    private final Set<Label> visited = new HashSet<>();

    private record Handler(Label start, Label end, Label code) {}

    /**
     * An instruction, which also stands for its result, or a parameter. A lambda or method reference has the opcode
     * {@code INVOKEDYNAMIC}, and its operands are the values that it captures.
     */
    public static final class Value {
        public final int opcode;

        /** The method that contains the instruction. */
        public final Use method;

        /** The member that the instruction names; for {@code NEW}, only the owner is set. */
        public final Use use;

        /** The slot of a parameter; for a call or a lambda, 0 if its target is static, and otherwise 1. */
        public final int number;

        private final List<Value> operands = new ArrayList<>();
        private final List<Value> users = new ArrayList<>();

        private Value(int opcode, Use method, Use use, int number) {
            this.opcode = opcode;
            this.method = method;
            this.use = use;
            this.number = number;
        }

        /** Returns the number of stack slots that the operands take. */
        public int slots() {
            return operands.size();
        }

        /** Returns the values that the operand in a slot may have. */
        public List<Value> sources(int slot) {
            return throughMerges(List.of(operands.get(slot)), each -> each.operands);
        }

        /** Returns the calls, lambdas, field accesses, array stores and returns that may receive this value. */
        public List<Value> users() {
            return throughMerges(users, each -> each.users);
        }

        /** Returns whether this is a call, or a lambda that makes one. */
        public boolean isCall() {
            return opcode >= Opcodes.INVOKEVIRTUAL && opcode <= Opcodes.INVOKEDYNAMIC;
        }

        private void add(Value operand) {
            operands.add(operand);
            operand.users.add(this);
        }

        private static List<Value> throughMerges(List<Value> first, Function<Value, List<Value>> next) {
            Set<Value> seen = new HashSet<>();
            List<Value> pending = new ArrayList<>(first);
            List<Value> found = new ArrayList<>();
            for (int i = 0; i < pending.size(); i++) {
                Value each = pending.get(i);
                if (seen.add(each)) {
                    boolean _ = each.opcode == MERGE ? pending.addAll(next.apply(each)) : found.add(each);
                }
            }
            return found;
        }
    }

    private ValueFlow(Use method) {
        super(OpenedClassReader.ASM_API);
        this.method = method;
        // A static method has one slot less, which its code assigns before it reads it.
        for (int slot = 0; slot <= StackEffects.argumentSlots(method.descriptor()); slot++) {
            parameters.put(slot, new Value(PARAMETER, method, unnamed(""), slot));
        }
        frame.putAll(parameters);
    }

    /** Returns the flow of each method of a class, by name and descriptor. */
    public static Map<String, ValueFlow> of(String type, ClassIndex index) {
        Map<String, ValueFlow> methods = new HashMap<>();
        CodeUses.read(index, type, member -> {
            int name = member.indexOf('(');
            Use method = new Use(/* isField= */ false, type, member.substring(0, name), member.substring(name));
            return methods.computeIfAbsent(member, _ -> new ValueFlow(method));
        });
        return methods;
    }

    /** Returns the instructions that name a member or a class, store into an array, or return a reference. */
    public List<Value> values() {
        return values;
    }

    /** Returns the values that the method may compare by {@code ==} or {@code !=}. */
    public List<Value> compared() {
        return Value.throughMerges(compared, each -> each.operands);
    }

    /** Returns the parameter in a slot; null if the method has fewer slots. */
    public @Nullable Value parameter(int slot) {
        return parameters.get(slot);
    }

    private static Use unnamed(String owner) {
        return new Use(/* isField= */ false, owner, "", "");
    }

    // ---- the operand stack

    /** Adds an instruction that receives its operands. */
    private void add(int opcode, Use use, int number, int popped, int pushed) {
        Value value = new Value(opcode, method, use, number);
        pop(popped).forEach(value::add);
        push(Collections.nCopies(pushed, value));
        values.add(value);
    }

    /** Handles an instruction that keeps none of its operands. */
    private void compute(int opcode, int popped, int pushed) {
        var _ = pop(popped);
        push(Collections.nCopies(pushed, new Value(opcode, method, unnamed(""), 0)));
    }

    private List<Value> pop(int slots) {
        List<Value> popped = new ArrayList<>();
        while (popped.size() < slots) {
            Value top = height == 0 ? null : frame.remove(~--height);
            popped.addFirst(top != null ? top : merge()); // Only unreachable code lacks its operands.
        }
        return popped;
    }

    private void push(List<Value> pushed) {
        pushed.forEach(each -> frame.put(~height++, each));
    }

    private Value merge() {
        return new Value(MERGE, method, unnamed(""), 0);
    }

    // ---- instructions

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int read = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC ? 1 : 0;
        int size = Type.getType(descriptor).getSize();
        int receivers = opcode >= Opcodes.GETFIELD ? 1 : 0;
        Use field = new Use(/* isField= */ true, owner, name, descriptor);
        add(opcode, field, receivers, receivers + (1 - read) * size, read * size);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int receivers = opcode == Opcodes.INVOKESTATIC ? 0 : 1;
        int popped = receivers + StackEffects.argumentSlots(descriptor);
        Use callee = new Use(/* isField= */ false, owner, name, descriptor);
        add(opcode, callee, receivers, popped, StackEffects.resultSlots(descriptor));
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        int captured = StackEffects.argumentSlots(descriptor);
        if (bootstrap.getOwner().endsWith("/LambdaMetafactory") && arguments[1] instanceof Handle target) {
            Use body = new Use(/* isField= */ false, target.getOwner(), target.getName(), target.getDesc());
            add(Opcodes.INVOKEDYNAMIC, body, target.getTag() == Opcodes.H_INVOKESTATIC ? 0 : 1, captured, 1);
        } else {
            compute(Opcodes.NOP, captured, StackEffects.resultSlots(descriptor));
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.DUP && opcode <= Opcodes.SWAP) {
            // DUP and DUP2 each have three variants, which insert the copy below 0, 1 or 2 further slots.
            boolean swaps = opcode == Opcodes.SWAP;
            List<Value> top = pop(swaps || opcode < Opcodes.DUP2 ? 1 : 2);
            List<Value> below = pop(swaps ? 1 : (opcode - Opcodes.DUP) % 3);
            push(top);
            push(below);
            push(swaps ? List.of() : top);
        } else if (opcode == Opcodes.POP || opcode == Opcodes.POP2) {
            compute(opcode, opcode - Opcodes.POP + 1, 0);
        } else if (opcode == Opcodes.ARETURN || opcode == Opcodes.AASTORE) {
            add(opcode, unnamed(""), 0, opcode == Opcodes.ARETURN ? 1 : 3, 0);
        } else {
            compute(opcode, StackEffects.taken(opcode), StackEffects.left(opcode));
        }
        fallsThrough = opcode != Opcodes.ATHROW && (opcode < Opcodes.IRETURN || opcode > Opcodes.RETURN);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        switch (opcode) {
            case Opcodes.ALOAD -> push(List.of(frame.computeIfAbsent(variable, _ -> merge())));
            case Opcodes.ASTORE -> {
                frame.put(variable, pop(1).getFirst());
                flowToHandlers();
            }
            case Opcodes.ILOAD, Opcodes.FLOAD -> compute(opcode, 0, 1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> compute(opcode, 0, 2);
            case Opcodes.LSTORE, Opcodes.DSTORE -> compute(opcode, 2, 0);
            default -> compute(opcode, 1, 0);
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        compute(opcode, opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
    }

    @Override
    public void visitLdcInsn(Object value) {
        compute(Opcodes.LDC, 0, value instanceof Long || value instanceof Double ? 2 : 1);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.NEW) {
            add(opcode, unnamed(type), 0, 0, 1);
        } else if (opcode != Opcodes.CHECKCAST) {
            compute(opcode, 1, 1);
        }
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        compute(Opcodes.MULTIANEWARRAY, dimensions, 1);
    }

    // ---- control flow

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        boolean compares = opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE;
        fallsThrough = opcode != Opcodes.GOTO;
        if (opcode == Opcodes.IF_ACMPEQ || opcode == Opcodes.IF_ACMPNE) {
            compared.addAll(pop(2));
        } else {
            compute(opcode, !fallsThrough ? 0 : compares ? 2 : 1, 0);
        }
        flowTo(target, /* withStack= */ true);
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
        visitLookupSwitchInsn(otherwise, new int[0], cases);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
        visitJumpInsn(Opcodes.IFEQ, otherwise); // A switch pops one value too.
        for (Label each : cases) {
            flowTo(each, /* withStack= */ true);
        }
        fallsThrough = false;
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
        handlers.add(new Handler(start, end, handler));
        merges.put(handler, new HashMap<>(Map.of(~0, merge()))); // The stack of a handler holds the exception.
    }

    @Override
    public void visitLabel(Label label) {
        if (fallsThrough) {
            flowTo(label, /* withStack= */ true);
        }
        // A jump that comes later may be the only path into the label.
        Map<Integer, Value> merged = merges.computeIfAbsent(label, _ -> new HashMap<>());
        frame.keySet().stream().filter(slot -> slot >= 0).forEach(slot -> merged.computeIfAbsent(slot, _ -> merge()));
        frame = new HashMap<>(merged);
        height = (int) merged.keySet().stream().filter(slot -> slot < 0).count();
        fallsThrough = true;
        visited.add(label);
        flowToHandlers();
    }

    private void flowToHandlers() {
        for (Handler each : handlers) {
            if (visited.contains(each.start) && !visited.contains(each.end)) {
                flowTo(each.code, /* withStack= */ false);
            }
        }
    }

    private void flowTo(Label target, boolean withStack) {
        Map<Integer, Value> merged = merges.computeIfAbsent(target, _ -> new HashMap<>());
        frame.forEach((slot, value) -> {
            if (withStack || slot >= 0) {
                merged.computeIfAbsent(slot, _ -> merge()).add(value);
            }
        });
    }
}
