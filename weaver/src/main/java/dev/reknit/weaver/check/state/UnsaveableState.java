package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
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
 * Finds the lambdas in a state, which can be rolled back in memory, but cannot be written to a store.
 *
 * <p>The visitor reads one constructor, and finds the fields that it sets to a lambda, as in {@code task = () -> run()}
 * or {@code orders = new TreeSet<>(lambda)}. The code of a lambda cannot be saved. For a comparator or clock, however, a
 * woven class saves the name of the field instead, provided that recovery can <i>recreate</i> the field's value.
 */
final class UnsaveableState extends MethodVisitor {

    /** The collections that keep their comparator. */
    private static final Pattern COMPARATOR_HOLDERS =
            Pattern.compile("java/util/(Tree...|PriorityQueue|concurrent/ConcurrentSkipList...)");

    private final ClassModel type;
    /** Tests, by name, whether recovery can recreate the value of a field. */
    private final Predicate<String> isRecreated;

    private final Set<String> found;

    /** Whether the expression read so far yields a lambda, or an object that holds a lambda. */
    private boolean holdsLambda;

    /** Whether that lambda is a comparator or clock, or was passed to a method of {@code Comparator}. */
    private boolean isComparator;

    private UnsaveableState(ClassModel type, Set<String> found, Predicate<String> isRecreated) {
        super(OpenedClassReader.ASM_API);
        this.isRecreated = isRecreated;
        this.type = type;
        this.found = found;
    }

    /**
     * Returns the fields that cannot be saved even if their class is woven, because of their lambda.
     *
     * @param isDurable whether the class is the durable class or one of its superclasses. Recovery runs the constructor
     *     of a durable object, which recreates all its fields; for a part, it can only run simple initializers.
     */
    static Set<String> fieldsOf(ClassModel type, boolean isDurable, ClassIndex index) {
        Predicate<String> isRecreated =
                field -> isDurable || TransientInitializers.ofSaved(type, index).containsKey(field);
        return fieldsWithLambdas(type, index, isRecreated);
    }

    /**
     * Returns the fields of a part that can be saved only if its class is woven. Their initializers create a comparator
     * lambda or a derived clock, which are saved by the name of the field, or a lock object, which weaving replaces.
     */
    static Set<String> saveableOnlyIfWoven(ClassModel type, ClassIndex index) {
        Map<String, Initializer> initializers = TransientInitializers.ofSaved(type, index);
        // Without weaving, no lambda can be saved. Subtract the fields that weaving does not help either.
        Set<String> fields = fieldsWithLambdas(type, index, /* isRecreated= */ _ -> false);
        fields.removeAll(fieldsOf(type, /* isDurable= */ false, index));
        initializers.forEach((field, initializer) -> {
            if (initializer.createsPlainObject() || initializer.derivesClock()) {
                fields.add(field);
            }
        });
        return fields;
    }

    /** Returns the fields that a constructor sets to a lambda, except for comparators that recovery can recreate. */
    private static Set<String> fieldsWithLambdas(ClassModel type, ClassIndex index, Predicate<String> isRecreated) {
        Set<String> found = new TreeSet<>();
        CodeUses.read(
                index,
                type.name(),
                each -> each.startsWith("<init>") ? new UnsaveableState(type, found, isRecreated) : null);
        return found;
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        // Each assignment begins by loading "this", so this also discards the expression of the previous assignment.
        holdsLambda = false;
    }

    @Override
    public void visitTypeInsn(int opcode, String name) {
        if (opcode == Opcodes.NEW) {
            holdsLambda = false; // A new expression begins; the arguments of the constructor come after the "new".
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        holdsLambda = bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory");
        isComparator =
                descriptor.endsWith(")Ljava/util/Comparator;") || descriptor.endsWith(")Ljava/time/InstantSource;");
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        // Only sorted collections and methods such as Comparator.comparing are known to keep a lambda in their result.
        boolean isOfComparator = owner.equals("java/util/Comparator");
        boolean keepsLambda =
                name.equals("<init>") ? COMPARATOR_HOLDERS.matcher(owner).matches() : isOfComparator;
        holdsLambda &= keepsLambda;
        isComparator |= isOfComparator;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (holdsLambda
                && opcode == Opcodes.PUTFIELD
                && type.field(name).filter(State::has).isPresent()
                && !isSavedByName(name)) {
            found.add(name);
        }
    }

    private boolean isSavedByName(String field) {
        return isComparator && isRecreated.test(field);
    }
}
