package dev.reknit.workflow.internal.values;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.internal.ClassFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rules that {@link FailureWriter} and {@link FailureReader} share: the kinds of node in the tree of an exception,
 * and the fields and classes that it may contain. {@code docs/reference/format.md} describes the tree.
 */
public final class FailureParts {
    static final String EXCEPTION = "exception";
    static final String OBJECT = "object";
    static final String VALUE = "value";
    static final String TRACE = "trace";
    static final String CLASS = "class";
    static final String URL = "url";
    static final String ADDRESS = "address";
    static final String ARRAY = "array";

    /** The classes in which the elements or entries of other collections and maps are restored, by kind of node. */
    static final Map<String, Supplier<Object>> CONTAINERS = Map.of(
            "list", ArrayList::new,
            "queue", LinkedList::new,
            "set", LinkedHashSet::new,
            "map", LinkedHashMap::new);

    private FailureParts() {}

    /**
     * Returns the accessible instance fields that a class declares or inherits outside of the JDK, by name. The name of
     * a hidden field has a {@code ^} appended for each field that hides it.
     */
    public static Map<String, Field> fields(Class<?> type) {
        Map<String, Field> fields = new LinkedHashMap<>();
        for (Field field :
                Failures.fields(type, each -> isDeclaredByApplication(each) && !RecordedHandles.omits(each))) {
            String name = field.getName();
            while (fields.putIfAbsent(name, field) != null) {
                name += "^";
            }
        }
        return fields;
    }

    private static boolean isDeclaredByApplication(Field field) {
        return !JdkFields.isPlatform(field.getDeclaringClass())
                && (!field.isSynthetic() || field.getName().startsWith("val$")) // a captured variable
                && !field.getName().startsWith("reknit$");
    }

    /** Returns the given classes, and those outside of the JDK that the type of a field names. */
    static Set<Class<?>> declaredWith(Set<Class<?>> outer, Field field) {
        Set<Class<?>> all = new LinkedHashSet<>(outer);
        classesIn(field.getGenericType())
                .filter(each -> !JdkFields.isPlatform(each))
                .forEach(all::add);
        return all;
    }

    private static Stream<Class<?>> classesIn(Type type) {
        if (type instanceof Class<?> plain) {
            return plain.isArray() ? classesIn(plain.getComponentType()) : Stream.of(plain);
        }
        Stream<Type> parts = Stream.empty();
        if (type instanceof ParameterizedType generic) {
            parts = Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
        } else if (type instanceof WildcardType wildcard) {
            parts = Stream.of(wildcard.getUpperBounds());
        }
        return parts.flatMap(FailureParts::classesIn);
    }

    /**
     * Returns whether an object may be copied field by field. It must be plain data, without state in a JDK superclass.
     * Also, {@code declared}, the types of the fields that lead from the exception to it, must include its class, a
     * supertype, or a class of its package. That limits the classes that stored data can instantiate.
     */
    static boolean isAllowed(Class<?> type, Set<Class<?>> declared) {
        Class<?> jdkSuperclass = type;
        while (!JdkFields.isPlatform(jdkSuperclass) && jdkSuperclass.getSuperclass() != null) {
            jdkSuperclass = jdkSuperclass.getSuperclass();
        }
        boolean inheritsNoState = ClassFields.of(jdkSuperclass).stream()
                .allMatch(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) != 0);
        boolean isOutsideJdk = jdkSuperclass != type;
        boolean isRecord = jdkSuperclass == Record.class; // Reflection cannot set the fields of a record.
        boolean hasEmptyJdkBase =
                jdkSuperclass == Object.class || (Modifier.isAbstract(jdkSuperclass.getModifiers()) && inheritsNoState);
        boolean isPlainClassOutsideJdk = isOutsideJdk && !isRecord && hasEmptyJdkBase && !type.isAnonymousClass();
        return isPlainClassOutsideJdk
                && !isResourceOrDurable(type)
                && !LibraryTypes.invokesAnyMethod(type) // Stored data must not be able to run arbitrary code.
                && declared.stream()
                        .anyMatch(each -> each.isAssignableFrom(type)
                                || each.getPackageName().equals(type.getPackageName()));
    }

    /** Returns whether an object owns a resource, threads or stored state, which a copy of its fields would lack. */
    private static boolean isResourceOrDurable(Class<?> type) {
        return AutoCloseable.class.isAssignableFrom(type)
                || Executor.class.isAssignableFrom(type)
                || type.isAnnotationPresent(Checkpointed.class);
    }
}
