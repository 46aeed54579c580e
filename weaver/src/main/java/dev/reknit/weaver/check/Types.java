package dev.reknit.weaver.check;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Answers questions about types without loading them. If a class is not found, its use is assumed to be valid. */
public record Types(ClassIndex index) {
    private static final Map<String, Integer> PRIMITIVES = Map.of(
            "java/lang/Boolean", Type.BOOLEAN,
            "java/lang/Character", Type.CHAR,
            "java/lang/Byte", Type.BYTE,
            "java/lang/Short", Type.SHORT,
            "java/lang/Integer", Type.INT,
            "java/lang/Long", Type.LONG,
            "java/lang/Float", Type.FLOAT,
            "java/lang/Double", Type.DOUBLE,
            "java/lang/Void", Type.VOID);

    /** The maximum number of supertypes to follow for a type argument; damaged classes may form a cycle. */
    private static final int MAX_SUPERTYPES = 100;

    /** The primitive types to which each primitive type widens (Java Language Specification, section 5.1.2). */
    private static final Map<Integer, Set<Integer>> WIDER = Map.of(
            Type.BYTE, Set.of(Type.SHORT, Type.INT, Type.LONG, Type.FLOAT, Type.DOUBLE),
            Type.SHORT, Set.of(Type.INT, Type.LONG, Type.FLOAT, Type.DOUBLE),
            Type.CHAR, Set.of(Type.INT, Type.LONG, Type.FLOAT, Type.DOUBLE),
            Type.INT, Set.of(Type.LONG, Type.FLOAT, Type.DOUBLE),
            Type.LONG, Set.of(Type.FLOAT, Type.DOUBLE),
            Type.FLOAT, Set.of(Type.DOUBLE));

    /**
     * Returns whether a parameter may accept a value, allowing boxing and widening. Returns false only if the parameter
     * certainly cannot.
     */
    public boolean takes(TypeUse parameter, TypeUse value) {
        int primitive = primitive(value);
        if (parameter instanceof TypeUse.Primitive wanted) {
            int sort = wanted.type().getSort();
            return value instanceof TypeUse.Variable
                    || value instanceof TypeUse.Unknown
                    || primitive == sort
                    || WIDER.getOrDefault(primitive, Set.of()).contains(sort);
        }
        return mayBeAssignable(parameter, value);
    }

    /**
     * Whether a substitute value may be returned as a result type. Like {@link #takes}, but without widening, because
     * the woven method unboxes exactly its own type.
     */
    public boolean returns(TypeUse result, TypeUse value) {
        if (result instanceof TypeUse.Primitive wanted) {
            return value instanceof TypeUse.Variable
                    || value instanceof TypeUse.Unknown
                    || primitive(value) == wanted.type().getSort();
        }
        return mayBeAssignable(result, value);
    }

    /** A type variable or an unknown type, as the target or as the value, fits anything but {@code void}. */
    private boolean mayBeAssignable(TypeUse target, TypeUse value) {
        if (target instanceof TypeUse.Named to) {
            return mayBeAssignableToClass(to.name(), value);
        }
        if (target instanceof TypeUse.Array to) {
            return mayBeAssignableToArray(to.element(), value);
        }
        return !(value instanceof TypeUse.Primitive from && from.type() == Type.VOID_TYPE);
    }

    private boolean mayBeAssignableToClass(String target, TypeUse value) {
        if (value instanceof TypeUse.Named from) {
            return mayBe(from.name(), target);
        }
        if (value instanceof TypeUse.Primitive from) {
            return from.type() != Type.VOID_TYPE && mayBe(boxedName(from), target);
        }
        if (value instanceof TypeUse.Array) {
            return Set.of("java/lang/Object", "java/lang/Cloneable", "java/io/Serializable")
                    .contains(target);
        }
        return true;
    }

    private boolean mayBeAssignableToArray(TypeUse targetElement, TypeUse value) {
        if (!(value instanceof TypeUse.Array from)) {
            return !(value instanceof TypeUse.Named || value instanceof TypeUse.Primitive);
        }
        if (from.element() instanceof TypeUse.Primitive || targetElement instanceof TypeUse.Primitive) {
            return from.element().equals(targetElement);
        }
        return mayBeAssignable(targetElement, from.element());
    }

    /** Returns the ASM sort of a primitive type or its wrapper class; -1 for any other type. */
    private static int primitive(TypeUse use) {
        if (use instanceof TypeUse.Primitive itself) {
            return itself.type().getSort();
        }
        return use instanceof TypeUse.Named named ? PRIMITIVES.getOrDefault(named.name(), -1) : -1;
    }

    /** Returns the wrapper class of a primitive type, and any other type unchanged. */
    public static TypeUse boxed(TypeUse use) {
        return use instanceof TypeUse.Primitive primitive ? new TypeUse.Named(boxedName(primitive), List.of()) : use;
    }

    private static String boxedName(TypeUse.Primitive use) {
        int sort = use.type().getSort();
        return PRIMITIVES.entrySet().stream()
                .filter(each -> each.getValue() == sort)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether a class may be the same as another class, or a subtype of it. */
    public boolean mayBe(String name, String of) {
        return index.isSubtype(name, of).orElse(true);
    }

    /** Whether a class is known to be one of several others, or a subtype of one. */
    public boolean isAny(String name, List<String> others) {
        Class<?> platformClass = platform(name);
        for (String each : others) {
            if (name.equals(each)
                    || (platformClass == null ? is(name, each) : isPlatformSubtype(platformClass, each))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isPlatformSubtype(Class<?> platformClass, String of) {
        Class<?> supertype = platform(of);
        return supertype != null && supertype.isAssignableFrom(platformClass);
    }

    /** Loads a JDK class, which is cheaper than parsing its large class file; null if there is no such class. */
    private static @Nullable Class<?> platform(String name) {
        try {
            return RawClassFile.isPlatform(name)
                    ? Class.forName(name.replace('/', '.'), false, ClassLoader.getPlatformClassLoader())
                    : null;
        } catch (ClassNotFoundException | LinkageError unknown) {
            return null;
        }
    }

    /** Returns whether a class is known to be the same as another class, or a subtype of it. */
    public boolean is(String name, String of) {
        return index.isSubtype(name, of).orElse(false);
    }

    /** Whether one object may be an instance of both classes. Not valid for interfaces. */
    public boolean overlap(String one, String other) {
        return mayBe(one, other) || mayBe(other, one);
    }

    /**
     * Returns the first type argument of a type when viewed as one of its supertypes: {@code Mirror} for
     * {@code MirrorList} as {@code Iterable}.
     */
    public TypeUse argument(TypeUse use, String supertype) {
        return argument(use, supertype, MAX_SUPERTYPES);
    }

    private TypeUse argument(TypeUse use, String supertype, int steps) {
        if (!(use instanceof TypeUse.Named named) || steps == 0) {
            return TypeUse.UNKNOWN;
        }
        if (named.name().equals(supertype)) {
            return named.arguments().isEmpty()
                    ? TypeUse.UNKNOWN
                    : named.arguments().get(0);
        }
        ClassModel type = index.find(named.name()).orElse(null);
        if (type == null) {
            return TypeUse.UNKNOWN;
        }
        Signatures.Declaration declaration = Signatures.of(type);
        Map<String, TypeUse> variables = declaration.arguments(named);
        for (TypeUse.Named parent : declaration.supertypes()) {
            if (is(parent.name(), supertype)) {
                return argument(parent.bind(variables), supertype, steps - 1);
            }
        }
        return TypeUse.UNKNOWN;
    }
}
