package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Finds the places where a class passes arrays to code without write barriers. */
final class Escapes {
    private static final String ARRAYS = "java/util/Arrays";
    private static final Set<String> READ_ONLY_METHODS_OF_ARRAYS = Set.of(
            "copyOf",
            "copyOfRange",
            "equals",
            "hashCode",
            "toString",
            "binarySearch",
            "deepEquals",
            "deepHashCode",
            "deepToString",
            "mismatch",
            "compare",
            "compareUnsigned");

    /**
     * The classes whose methods only read their array arguments, each mapped to the methods that are exceptions to this
     * rule.
     */
    private static final Map<String, Set<String>> READING = Map.of(
            "java/lang/String", Set.of("getChars", "getBytes"),
            "java/lang/StringBuilder", Set.of("getChars"),
            "java/lang/StringBuffer", Set.of("getChars"),
            "java/util/Objects", Set.of());

    /** The bootstraps for string concatenation and record methods, which only read. */
    private static final Set<String> READING_BOOTSTRAPS =
            Set.of("java/lang/invoke/StringConcatFactory", "java/lang/runtime/ObjectMethods");

    private final ClassModel type;
    private final TrackedNest nest;
    private final ClassIndex index;
    private final TouchRules touches;

    Escapes(ClassModel type, TrackedNest nest, ClassIndex index) {
        this.type = type;
        this.nest = nest;
        this.index = index;
        this.touches = new TouchRules(type, nest, index, this);
    }

    /** Returns the corresponding rules for objects other than arrays. */
    TouchRules touches() {
        return touches;
    }

    /** Whether a method may write to an array that it is given, without logging that. */
    boolean mayWrite(int opcode, String owner, String name, String descriptor) {
        if (owner.equals(ARRAYS)) {
            return !READ_ONLY_METHODS_OF_ARRAYS.contains(name);
        }
        Set<String> writing = READING.get(owner);
        return writing != null ? writing.contains(name) : !callsOwnNest(opcode, owner, name, descriptor);
    }

    /** Returns whether a call certainly runs code of this nest: the method cannot be overridden elsewhere. */
    boolean callsOwnNest(int opcode, String owner, String name, String descriptor) {
        if (!owner.equals(type.name()) && nest.find(owner) == null) {
            return false;
        }
        ClassModel declaring =
                owner.equals(type.name()) ? type : index.find(owner).orElse(null);
        MethodModel method =
                declaring == null ? null : declaring.method(name, descriptor).orElse(null);
        return declaring != null
                && method != null
                && !method.has(Opcodes.ACC_NATIVE)
                && (opcode == Opcodes.INVOKESPECIAL
                        || (declaring.access() & Opcodes.ACC_FINAL) != 0
                        || method.isStatic()
                        || method.has(Opcodes.ACC_PRIVATE)
                        || method.has(Opcodes.ACC_FINAL));
    }

    /**
     * Returns whether a dynamic call site may write to an array that it receives. Returns false if the array is passed
     * to a lambda of this class.
     */
    boolean mayWrite(Handle bootstrap, Object... arguments) {
        if (READING_BOOTSTRAPS.contains(bootstrap.getOwner())) {
            return false;
        }
        boolean isLambda = bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                && arguments.length > 1
                && arguments[1] instanceof Handle body
                && body.getOwner().equals(type.name());
        return !isLambda;
    }

    /** Returns whether code outside the nest may read a field. */
    boolean isOpen(String owner, String name, String descriptor) {
        if (nest.declaring(owner, name, descriptor) != null) {
            return false;
        }
        FieldModel field = owner.equals(type.name()) ? type.field(name).orElse(null) : null;
        return field == null || (field.access() & Opcodes.ACC_PRIVATE) == 0;
    }

    /**
     * Returns whether code outside the nest may receive a method's result. That includes lambdas, but not the synthetic
     * accessors that compilers generated for nest members before Java 11, which no other code can name.
     */
    static boolean isOpen(int access, String name) {
        if ((access & Opcodes.ACC_SYNTHETIC) == 0) {
            return (access & Opcodes.ACC_PRIVATE) == 0;
        }
        int accessor = Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
        return (access & (accessor | Opcodes.ACC_PUBLIC)) != accessor || !name.startsWith("access$");
    }

    /** Returns whether an array type can hold only primitives or immutable objects. */
    boolean holdsValues(Type array) {
        Type element = array.getElementType();
        if (array.getDimensions() > 1) {
            return false;
        }
        return element.getSort() != Type.OBJECT
                || ((type.access() & Opcodes.ACC_ENUM) != 0
                        && element.getInternalName().equals(type.name()))
                || isValue(element);
    }

    /** Returns whether a type is known by name to be immutable. */
    static boolean isValue(Type type) {
        return CapturableTypes.verdict(type.getClassName()).kind() == CapturableTypes.Kind.SHARED;
    }
}
