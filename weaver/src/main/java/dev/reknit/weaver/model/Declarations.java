package dev.reknit.weaver.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the annotations that apply to the methods of a class. The search order is:
 *
 * <ol>
 *   <li>The method itself.
 *   <li>Unless the method is private or static, its class and then each superclass. In a superclass, the abstract
 *       method that the method implements is searched before the class.
 *   <li>The interfaces of all these classes, nearest first. In an interface, the implemented method is searched before
 *       the interface. This step is skipped for {@code equals}, {@code hashCode} and {@code toString}.
 * </ol>
 *
 * <p>In each place, the annotation may come from a {@linkplain ComposedAnnotations composed annotation}. Not
 * thread-safe.
 */
public final class Declarations {
    private static final Set<String> OBJECT_METHODS =
            Set.of("equals(Ljava/lang/Object;)Z", "hashCode()I", "toString()Ljava/lang/String;");

    private final ClassModel type;
    private final ClassIndex index;

    /** The supertypes that pass on annotations, in search order. */
    private final List<ClassModel> supertypes = new ArrayList<>();

    /**
     * An annotation that applies to a method.
     *
     * @param owner the class that declares it, on itself or on a method
     * @param on the method that declares it; null if the class does
     * @param by the binary name of the annotation that carries it; null for none
     */
    public record Found(
            AnnotationModel annotation,
            ClassModel owner,
            @Nullable MethodModel on,
            @Nullable String by) {}

    /** Prepares to look for annotations of a class. */
    public Declarations(ClassModel type, ClassIndex index) {
        this.type = type;
        this.index = index;
        List<ClassModel> classChain = new ArrayList<>(List.of(type));
        Set<String> seen = new HashSet<>(Set.of(type.name()));
        String next = type.superName();
        while (next != null && seen.add(next)) {
            ClassModel parent = index.annotated(next).orElse(null);
            if (parent == null) {
                break;
            }
            classChain.add(parent);
            next = parent.superName();
        }
        supertypes.addAll(classChain.subList(1, classChain.size()));
        for (ClassModel each : classChain) {
            addInterfaces(each, seen);
        }
    }

    private void addInterfaces(ClassModel of, Set<String> seen) {
        Deque<String> pending = new ArrayDeque<>(of.interfaces());
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            ClassModel found = seen.add(next) ? index.annotated(next).orElse(null) : null;
            // The policies of a composed annotation apply to the annotated code, not to a class that implements it.
            if (found != null && (found.access() & Opcodes.ACC_ANNOTATION) == 0) {
                supertypes.add(found);
                pending.addAll(found.interfaces());
            }
        }
    }

    /** Returns the supertypes that pass on annotations, nearest first and classes before interfaces. */
    public List<ClassModel> supertypes() {
        return supertypes;
    }

    /** Finds the annotation with a descriptor that applies to a method. */
    public Optional<Found> find(MethodModel method, String descriptor) {
        Found own = findOnElement(type, method, method.annotations(), descriptor);
        if (own != null || method.isStatic() || method.has(Opcodes.ACC_PRIVATE) || method.isInitializer()) {
            return Optional.ofNullable(own);
        }
        Found found = findOnElement(type, null, type.annotations(), descriptor);
        for (int i = 0; found == null && i < supertypes.size(); i++) {
            ClassModel supertype = supertypes.get(i);
            if (!supertype.isInterface() || !isOfObject(method)) {
                found = findInSupertype(supertype, each -> isImplementedBy(each, method), descriptor);
            }
        }
        return Optional.ofNullable(found);
    }

    /**
     * Returns the annotation on the class itself, whether direct or through a composed annotation; null if there is
     * none.
     */
    public @Nullable Found onClass(String descriptor) {
        return findOnElement(type, null, type.annotations(), descriptor);
    }

    /**
     * Returns the ineffective attributes of the composed annotation through which an annotation was found. They lack
     * the policy's name as a prefix, and each is mapped to the name that it needs.
     */
    public Map<String, String> unprefixed(Found found) {
        String by = found.by();
        return by == null
                ? Map.of()
                : index.composedAnnotations().unprefixed("L" + by.replace('.', '/') + ";", new HashSet<>());
    }

    /** Finds an annotation on the nearest overridden method that has it. */
    public Optional<Found> findOnOverridden(MethodModel method, String descriptor) {
        if (supertypes.isEmpty() || method.isStatic() || method.has(Opcodes.ACC_PRIVATE)) {
            return Optional.empty();
        }
        return supertypes.stream()
                .flatMap(supertype -> supertype.methods().stream()
                        .filter(each -> supertype.isOverridable(each) && isImplementedBy(each, method))
                        .map(each -> findOnElement(supertype, each, each.annotations(), descriptor)))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * Whether a method is {@code equals}, {@code hashCode} or {@code toString}. Collections call these, and an
     * interface's policies are not meant for them.
     */
    public static boolean isOfObject(MethodModel method) {
        return OBJECT_METHODS.contains(method.name() + method.descriptor());
    }

    /**
     * Finds the annotation with a descriptor that applies to a lambda which implements this interface.
     *
     * @param lambda the lambda
     */
    public Optional<Found> find(ClassModel.Lambda lambda, String descriptor) {
        Predicate<MethodModel> implemented = each -> each.name().equals(lambda.name())
                && parameters(each.descriptor()).equals(parameters(lambda.descriptor()));
        Found found = findInSupertype(type, implemented, descriptor);
        for (int i = 0; found == null && i < supertypes.size(); i++) {
            found = findInSupertype(supertypes.get(i), implemented, descriptor);
        }
        return Optional.ofNullable(found);
    }

    /** Searches the implemented method of a supertype, and then the supertype itself. */
    private @Nullable Found findInSupertype(
            ClassModel supertype, Predicate<MethodModel> implemented, String descriptor) {
        for (MethodModel each : supertype.methods()) {
            if (supertype.isContract(each) && implemented.test(each)) {
                Found found = findOnElement(supertype, each, each.annotations(), descriptor);
                if (found != null) {
                    return found;
                }
            }
        }
        return findOnElement(supertype, null, supertype.annotations(), descriptor);
    }

    /** Searches the annotations of a method, or of the class if {@code method} is null, and those that they carry. */
    private @Nullable Found findOnElement(
            ClassModel owner, @Nullable MethodModel method, List<AnnotationModel> annotations, String descriptor) {
        if (method == null && descriptor.equals(Marks.REDUNDANT)) {
            return null; // On a class, this annotation applies to instances, not to methods.
        }
        Optional<AnnotationModel> itself = AnnotationModel.find(annotations, descriptor);
        if (itself.isPresent()) {
            return new Found(itself.get(), owner, method, null);
        }
        return index.composedAnnotations()
                .find(annotations, descriptor)
                .map(each -> new Found(each.annotation(), owner, method, binaryName(each.by())))
                .orElse(null);
    }

    private static String binaryName(String descriptor) {
        return descriptor.substring(1, descriptor.length() - 1).replace('/', '.');
    }

    /**
     * Whether a method of this class implements or overrides one of a supertype. If the parameter types differ, it does
     * so through a compiler-generated bridge method.
     */
    public boolean isImplementedBy(MethodModel above, MethodModel method) {
        if (!above.name().equals(method.name())) {
            return false;
        }
        if (parameters(above).equals(parameters(method))) {
            return true;
        }
        for (MethodModel each : type.methods()) {
            if (each.has(Opcodes.ACC_BRIDGE)
                    && each.name().equals(above.name())
                    && parameters(each).equals(parameters(above))
                    && bridgesTo(each, method)) {
                return true;
            }
        }
        return false;
    }

    private boolean bridgesTo(MethodModel bridge, MethodModel method) {
        for (MethodModel.Call each : bridge.passedOn()) {
            if (each.owner().equals(type.name())
                    && each.name().equals(method.name())
                    && each.descriptor().equals(method.descriptor())) {
                return true;
            }
        }
        return false;
    }

    private static String parameters(MethodModel method) {
        return parameters(method.descriptor());
    }

    private static String parameters(String descriptor) {
        return descriptor.substring(0, descriptor.indexOf(')'));
    }
}
