package dev.reknit.weaver.model;

import dev.reknit.runtime.WeavingFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * The weaver's model of a class. Names are internal names, with slashes.
 *
 * <p>The weaver uses its own model in addition to Byte Buddy's, whose type pool takes about a second when a program
 * weaves its first class.
 *
 * @param version the class file's major version
 * @param access the access flags in the class file's header
 * @param modifiers the modifiers as declared in the source, where a nested class may be private or static
 * @param signature the generic signature; null if there is none
 * @param superName the superclass; null for {@code java/lang/Object} and modules
 * @param annotations the annotations of the class itself
 * @param methods all methods, including constructors and the static initializer
 * @param attributes the names of the non-standard class file attributes, which identify some compilers
 * @param nest the classes that may access each other's private members
 * @param permitted the names of the permitted subclasses if the class is sealed; otherwise empty
 * @param local whether the class is local or anonymous
 * @param lambdas the lambdas and method references in the code; empty if the code was not read
 */
public record ClassModel(
        int version,
        int access,
        int modifiers,
        String name,
        @Nullable String signature,
        @Nullable String superName,
        List<String> interfaces,
        List<AnnotationModel> annotations,
        List<FieldModel> fields,
        List<MethodModel> methods,
        List<String> attributes,
        Nest nest,
        List<String> permitted,
        boolean local,
        List<Lambda> lambdas) {

    /**
     * A lambda or a method reference.
     *
     * @param type the internal name of the interface that it implements
     * @param name the name of the method that it implements
     * @param descriptor the descriptor of that method, as declared in the interface
     * @param body the method that is called
     */
    public record Lambda(String type, String name, String descriptor, MethodModel.Call body) {}

    /**
     * The nest attributes of a class file. Before Java 11 there were no nests, so all classes within one top-level
     * class are treated as a nest.
     *
     * @param host the nest host; null if the class is its own host
     * @param members the other members, if the class is the host; before Java 11, the classes nested in it
     */
    public record Nest(@Nullable String host, List<String> members) {
        /** The nest of a class without nestmates. */
        public static final Nest ALONE = new Nest(null, List.of());
    }

    /** Returns the internal name of the package, with a trailing slash unless it is empty. */
    public String packagePrefix() {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** The binary name, with dots. */
    public String binaryName() {
        return name.replace('/', '.');
    }

    /** The simple name; {@code Outer$Inner} for a nested class. */
    public String simpleName() {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Whether it is an interface, or an annotation. */
    public boolean isInterface() {
        return (access & Opcodes.ACC_INTERFACE) != 0;
    }

    /** Whether it has the annotation that marks a woven class. */
    public boolean isWoven() {
        return annotation(Marks.WOVEN).isPresent();
    }

    /** Returns the weaving format of a woven class that this release can neither run nor weave; otherwise empty. */
    public OptionalInt otherFormat() {
        AnnotationModel woven = annotation(Marks.WOVEN).orElse(null);
        if (woven == null) {
            return OptionalInt.empty();
        }
        int format = woven.values().get("format") instanceof Integer number ? number : WeavingFormat.NONE;
        return format == WeavingFormat.NUMBER ? OptionalInt.empty() : OptionalInt.of(format);
    }

    /** Whether it is a copy of a library's class. Other classes must treat it as the original, which may be loaded. */
    public boolean isOfNamedLibrary() {
        return attributes.contains(Marks.DEPENDENCY);
    }

    /** Returns the internal names of the interfaces of this class, and of its superclass if it has one. */
    public List<String> supertypes() {
        List<String> names = new ArrayList<>(interfaces);
        if (superName != null) {
            names.add(superName);
        }
        return names;
    }

    /**
     * Returns whether other classes may inherit annotations from this class: it has a Reknit annotation, or has an
     * annotated method that other classes implement or override.
     */
    boolean passesOnAnnotations() {
        boolean annotated = isAnnotated(annotations);
        for (MethodModel each : methods) {
            annotated |= isInheritable(each) && isAnnotated(each.annotations());
        }
        return annotated;
    }

    /** Whether a method's annotations also apply to its implementations. */
    boolean isContract(MethodModel method) {
        return isInterface()
                ? !method.isStatic() && !method.has(Opcodes.ACC_PRIVATE) && !method.isInitializer()
                : method.has(Opcodes.ACC_ABSTRACT);
    }

    /**
     * Whether a method's annotations matter to subclasses. Overrides of atomic methods and workflows are checked;
     * overrides of steps and their undo methods are woven.
     */
    private boolean isInheritable(MethodModel method) {
        return isContract(method)
                || method.annotation(WorkflowMethods.STEP).isPresent()
                || method.annotation(WorkflowMethods.WORKFLOW).isPresent()
                || (isOverridable(method)
                        && method.annotation("Ldev/reknit/Atomic;").isPresent());
    }

    /** Whether a subclass can override a method. */
    boolean isOverridable(MethodModel method) {
        return (access & Opcodes.ACC_FINAL) == 0
                && (method.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL)) == 0
                && !method.isInitializer();
    }

    private static boolean isAnnotated(List<AnnotationModel> annotations) {
        for (AnnotationModel each : annotations) {
            if (each.descriptor().startsWith(Marks.PACKAGE)
                    && !each.descriptor().equals(Marks.WOVEN)) {
                return true;
            }
        }
        return false;
    }

    /** An annotation of the class by its descriptor. */
    public Optional<AnnotationModel> annotation(String descriptor) {
        return AnnotationModel.find(annotations, descriptor);
    }

    /** A field by name. */
    public Optional<FieldModel> field(String field) {
        for (FieldModel each : fields) {
            if (each.name().equals(field)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** A method by name and descriptor. */
    public Optional<MethodModel> method(String method, String descriptor) {
        for (MethodModel each : methods) {
            if (each.name().equals(method) && each.descriptor().equals(descriptor)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
