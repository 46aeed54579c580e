package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a constructor that retains the initial value of a non-final state field, as in a listener
 * {@code history::add} or a view in a transient field. Recovery replaces that value with the saved object, so the
 * listener or view keeps using an object that is no longer saved. The check follows values on the operand stack, in
 * straight-line code: any instruction that it does not model clears the simulated stack.
 */
final class BoundFields extends MethodVisitor {
    /** Methods that return their receiver or argument, or a view of it. */
    private static final Pattern VIEWS = Pattern.compile(
            "requireNonNull|keySet|values|entrySet|(sub|head|tail|descending)[A-Z].*|(unmodifiable|synchronized)[A-Z].*");

    /** Matches the names of methods that retain a function argument in order to call it later. */
    private static final Pattern KEEP_FUNCTIONS = Pattern.compile(
            "(add|put|offer|set|on|register|subscribe|listen|schedule|submit|execute|then|when|gauge)([A-Z].*)?");

    /** Matches the names of methods that retain their arguments, whether or not they are functions. */
    private static final Pattern KEEP_OBJECTS = Pattern.compile("(register|subscribe|watch|monitor|gauge)([A-Z].*)?");

    private static final Pattern CONTAINERS = Pattern.compile(
            "java/util/.*(List|Set|Map|Queue|Deque|Collection|Vector|Stack|table|Random|Adder|Atomic.*)|java/lang/StringBu.*");

    private static final Value OTHER = new Value("", false);

    private final AnnotationUse at;
    /** The names of the fields whose initial values a constructor retains. */
    private final Set<String> bound;

    private final List<Value> stack = new ArrayList<>();

    /** A stack value, with the name of the field whose object it refers to; the name is empty for other values. */
    private record Value(String field, boolean isFunction) {
        boolean refersToField() {
            return !field.isEmpty();
        }
    }

    private BoundFields(AnnotationUse at, Set<String> bound) {
        super(OpenedClassReader.ASM_API);
        this.at = at;
        this.bound = bound;
    }

    static void check(AnnotationUse at, Problems problems) {
        Set<String> bound = new LinkedHashSet<>();
        CodeUses.read(
                at.index(),
                at.type().name(),
                member -> member.startsWith("<init>") ? new BoundFields(at, bound) : null);
        for (String each : bound) {
            problems.error(
                    at,
                    "has a constructor that binds something to the object in " + each
                            + ", which recovery replaces, so writes to the original are lost; make the field"
                            + " final, or bind it in a method with @AfterRecovery that the constructor calls, too");
        }
    }

    private Value pop() {
        return stack.isEmpty() ? OTHER : stack.removeLast();
    }

    /** Pops the arguments of a call, and returns one that refers to a field's object, if there is one. */
    private Value popArguments(String descriptor) {
        Value found = OTHER;
        for (int i = Type.getArgumentCount(descriptor); i > 0; i--) {
            Value each = pop();
            found = each.refersToField() ? each : found;
        }
        return found;
    }

    private @Nullable FieldModel declaredField(String owner, String name) {
        return owner.equals(at.type().name()) ? at.type().field(name).orElse(null) : null;
    }

    /** Returns whether a field is non-final state that may hold a mutable object, which recovery replaces. */
    private boolean isReplaced(@Nullable FieldModel field) {
        if (field == null || field.isFinal() || !State.has(field)) {
            return false;
        }
        Type type = Type.getType(field.descriptor());
        return type.getSort() == Type.ARRAY
                || (type.getSort() == Type.OBJECT
                        && (CONTAINERS.matcher(type.getInternalName()).matches()
                                || RetainedArguments.mayChange(at, type, true)));
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        FieldModel field = declaredField(owner, name);
        if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
            popReceiver(opcode);
            stack.add(isReplaced(field) ? new Value(name, /* isFunction= */ false) : OTHER);
            return;
        }
        Value written = pop();
        popReceiver(opcode);
        // Recovery does not update a static field, or one outside the state.
        if (written.refersToField() && (opcode == Opcodes.PUTSTATIC || (field != null && !State.has(field)))) {
            bound.add(written.field());
        }
    }

    private void popReceiver(int fieldOpcode) {
        if (fieldOpcode == Opcodes.GETFIELD || fieldOpcode == Opcodes.PUTFIELD) {
            Value _ = pop();
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        Value argument = popArguments(descriptor);
        // For a static method, the argument takes the place of the receiver.
        Value receiver = opcode == Opcodes.INVOKESTATIC ? argument : pop();
        if (name.equals("<init>")) {
            // A new object refers to its argument, except that the JDK is taken to copy anything but a function.
            boolean copies = owner.startsWith("java/") && !argument.isFunction();
            if (!stack.isEmpty() && !copies) {
                stack.set(stack.size() - 1, argument);
            }
            return;
        }
        Pattern keeps = argument.isFunction() ? KEEP_FUNCTIONS : KEEP_OBJECTS;
        if (argument.refersToField() && keeps.matcher(name).matches()) {
            bound.add(argument.field());
        }
        if (!descriptor.endsWith(")V")) {
            stack.add(VIEWS.matcher(name).matches() ? receiver : OTHER);
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Value captured = popArguments(descriptor);
        stack.add(
                bootstrap.getOwner().endsWith("/LambdaMetafactory")
                        ? new Value(captured.field(), /* isFunction= */ true)
                        : OTHER);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.DUP) {
            Value top = pop();
            stack.addAll(List.of(top, top));
        } else if (opcode == Opcodes.POP) {
            Value _ = pop();
        } else if (opcode >= Opcodes.ACONST_NULL && opcode <= Opcodes.DCONST_1) { // a constant
            stack.add(OTHER);
        } else {
            stack.clear();
        }
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        if (opcode <= Opcodes.ALOAD) { // a load
            stack.add(OTHER);
        } else {
            stack.clear();
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        if (opcode != Opcodes.NEWARRAY) {
            stack.add(OTHER);
        }
    }

    @Override
    public void visitLdcInsn(Object value) {
        stack.add(OTHER);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == Opcodes.NEW) {
            stack.add(OTHER);
        } else if (opcode != Opcodes.CHECKCAST) {
            stack.clear();
        }
    }

    @Override
    public void visitJumpInsn(int opcode, Label label) {
        stack.clear();
    }
}
