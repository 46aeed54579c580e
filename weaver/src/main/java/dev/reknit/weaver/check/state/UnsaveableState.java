package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds state that can be rolled back in memory, but cannot be written to a store. An object with such state gets no
 * checkpoint, and is recovered only by replaying all its calls.
 */
public final class UnsaveableState extends MethodVisitor {

    /** The collections that keep their comparator. */
    private static final Pattern COMPARATOR_HOLDERS =
            Pattern.compile("java/util/(Tree...|PriorityQueue|concurrent/ConcurrentSkipList...)");

    private final ClassModel type;
    private final Set<String> found;

    /** Whether the expression read so far yields a lambda, or an object that holds a lambda. */
    private boolean unsaveable;

    private boolean isComparator;

    /** Whether recovery can obtain the comparator of a field again. */
    private final Predicate<String> isRecreated;

    private UnsaveableState(ClassModel type, Set<String> found, Predicate<String> isRecreated) {
        super(OpenedClassReader.ASM_API);
        this.isRecreated = isRecreated;
        this.type = type;
        this.found = found;
    }

    /**
     * Returns the fields of a class that have an unsaveable type, or that a constructor sets to an unsaveable value.
     */
    public static Set<String> fieldsOf(ClassModel type, boolean isConstructed, ClassIndex index) {
        Predicate<String> isRecreated = field ->
                isConstructed || TransientInitializers.ofSaved(type, index).containsKey(field);
        Set<String> found = new TreeSet<>();
        for (FieldModel each : type.fields()) {
            if (State.has(each) && JdkTypes.selectsReplay(each)) {
                found.add(each.name());
            }
        }
        CodeUses.read(
                index,
                type.name(),
                each -> each.startsWith("<init>") ? new UnsaveableState(type, found, isRecreated) : null);
        return found;
    }

    /**
     * Returns the fields whose initializer creates a lock object, or a lambda or clock that only a woven class can
     * name.
     */
    static Set<String> namedByWeaving(ClassModel type, ClassIndex index) {
        Map<String, Initializer> initializers = TransientInitializers.ofSaved(type, index);
        Set<String> named = new TreeSet<>();
        CodeUses.read(
                index,
                type.name(),
                each -> each.startsWith("<init>") ? new UnsaveableState(type, named, any -> false) : null);
        named.removeAll(fieldsOf(type, false, index));
        initializers.forEach((field, initializer) -> {
            if (initializer.createsPlainObject() || initializer.derivesClock()) {
                named.add(field);
            }
        });
        return named;
    }

    @Override
    public void visitTypeInsn(int opcode, String name) {
        unsaveable &= opcode != Opcodes.NEW;
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        unsaveable = bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory");
        isComparator = descriptor.endsWith(")Ljava/util/Comparator;");
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        unsaveable &= name.equals("<init>")
                ? COMPARATOR_HOLDERS.matcher(owner).matches()
                : owner.equals("java/util/Comparator");
        isComparator |= owner.equals("java/util/Comparator");
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        unsaveable = false;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (unsaveable
                && opcode == Opcodes.PUTFIELD
                && type.field(name).filter(State::has).isPresent()
                && !(isComparator && isRecreated.test(name))) {
            found.add(name);
        }
    }
}
