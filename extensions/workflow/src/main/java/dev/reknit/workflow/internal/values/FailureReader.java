package dev.reknit.workflow.internal.values;

import dev.reknit.FormerNames;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.internal.ClassCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores an exception from the tree of a {@link FailureWriter}. Classes and fields are matched by name or by
 * {@link FormerNames}. No constructor runs. A node is a plain value, or an array that begins with its kind. The
 * parameter {@code declaredTypes} collects the types of the fields on the path from the nearest exception to a node.
 * They limit the classes that stored data can instantiate; see {@link FailureParts#isAllowed}.
 *
 * @param stepEncoding the encoding of the values of the step or workflow
 * @param owner the class of the step or workflow that has thrown the exception, if it is known
 */
record FailureReader(Values stepEncoding, @Nullable Class<?> owner) {
    private static final ObjectInputFilter ONLY_TRACES =
            ObjectInputFilter.Config.createFilter("maxarray=262144;maxdepth=3;java.lang.StackTraceElement;!*");

    /**
     * Restores an exception.
     *
     * @throws ReflectiveOperationException if a class is missing
     * @throws RuntimeException if a class has changed incompatibly
     */
    Throwable read(Object tree) throws ReflectiveOperationException, IOException {
        return (Throwable) Objects.requireNonNull(readNode(tree, stepEncoding, Set.of()));
    }

    private @Nullable Object readNode(@Nullable Object tree, Values values, Set<Class<?>> declaredTypes)
            throws ReflectiveOperationException, IOException {
        if (!(tree instanceof Object[] node)) {
            return tree;
        }
        // The layouts, besides [kind, one value]:
        //   [EXCEPTION, class, own fields, inherited fields]
        //   [ADDRESS, host name, bytes]
        //   [OBJECT, class, fields]
        //   [ARRAY, class, elements...]
        //   [kind of container, elements...]
        return switch ((String) node[0]) {
            case FailureParts.EXCEPTION -> readException((String) node[1], (Map<?, ?>) node[2], (Map<?, ?>) node[3]);
            case FailureParts.VALUE -> values.decode((byte[]) node[1], 0);
            case FailureParts.TRACE -> readTrace((byte[]) node[1]);
            case FailureParts.CLASS -> load((String) node[1]).orElse(null);
            case FailureParts.URL -> url((String) node[1]);
            case FailureParts.ADDRESS ->
                InetAddress.getByAddress(node[1].equals("") ? null : (String) node[1], (byte[]) node[2]);
            case FailureParts.OBJECT -> {
                Class<?> type = loadOrFindRenamed(RecordedHandles.className((String) node[1]), declaredTypes::stream);
                if (!FailureParts.isAllowed(type, declaredTypes)) {
                    throw new IllegalArgumentException("No field of the exception is declared as " + type.getName());
                }
                Object instance =
                        Instances.allocator(type, Object.class.getConstructor()).newInstance();
                yield fill(instance, (Map<?, ?>) node[2], values, declaredTypes);
            }
            case FailureParts.ARRAY -> {
                Class<?> type = loadOrFindRenamed((String) node[1], Stream::empty);
                yield readElements(node, /* from= */ 2, values, declaredTypes)
                        .toArray((Object[]) Array.newInstance(type.getComponentType(), 0));
            }
            default -> container((String) node[0], readElements(node, /* from= */ 1, values, declaredTypes));
        };
    }

    private Throwable readException(String name, Map<?, ?> fields, Map<?, ?> inherited)
            throws ReflectiveOperationException, IOException {
        // "inherited" has the fields that the JDK's classes declare, and "fields" those of their subclasses.
        Object[] trace = (Object[]) inherited.get(JdkFields.TRACE);
        Class<? extends Throwable> type =
                loadOrFindRenamed(name, () -> namedByCallers(trace)).asSubclass(Throwable.class);
        Values values = stepEncoding.within(type); // Also allows the types that the fields of the exception declare.
        Map<String, @Nullable Object> restored = new HashMap<>();
        for (Map.Entry<?, ?> each : inherited.entrySet()) {
            restored.put((String) each.getKey(), readNode(each.getValue(), values, Set.of()));
        }
        // A suppressed exception that the writer has left out is null, which Throwable rejects.
        if (restored.get(JdkFields.SUPPRESSED) instanceof List<?> suppressed) {
            restored.put(
                    JdkFields.SUPPRESSED,
                    new ArrayList<>(suppressed.stream().filter(Objects::nonNull).toList()));
        }
        return fill(JdkFields.create(type, restored), fields, values, Set.of());
    }

    /** Sets the fields of an instance from their nodes, by current or former name. Skips those without a value. */
    private <T> T fill(T instance, Map<?, ?> nodes, Values values, Set<Class<?>> declaredTypes)
            throws ReflectiveOperationException, IOException {
        for (Map.Entry<String, Field> each :
                FailureParts.fields(instance.getClass()).entrySet()) {
            Field field = each.getValue();
            Object node = Stream.concat(Stream.of(each.getKey()), formerNames(field))
                    .filter(nodes::containsKey)
                    .findFirst()
                    .map(nodes::get)
                    .orElse(null);
            Object value = readNode(node, values, FailureParts.declaredWith(declaredTypes, field));
            if (value != null) {
                field.set(instance, widened(value, field.getType()));
            }
        }
        return instance;
    }

    /** Converts a number for a field that has become a wider primitive or box. */
    private static Object widened(Object value, Class<?> type) {
        Class<?> primitive = MethodType.methodType(type).unwrap().returnType();
        if (!primitive.isPrimitive()) {
            return value;
        }
        // Array.set applies the widening conversions of the language, and Array.get boxes the result.
        Object cell = Array.newInstance(primitive, 1);
        Array.set(cell, 0, value);
        return Array.get(cell, 0);
    }

    private List<@Nullable Object> readElements(Object[] node, int from, Values values, Set<Class<?>> declaredTypes)
            throws ReflectiveOperationException, IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        for (int i = from; i < node.length; i++) {
            elements.add(readNode(node[i], values, declaredTypes));
        }
        return elements;
    }

    /** Builds a collection, or a map from alternating keys and values; null if that rejects an element. */
    @SuppressWarnings("unchecked") // The container is new, so it takes any object.
    private static @Nullable Object container(String kind, List<@Nullable Object> elements) {
        Object instance =
                Objects.requireNonNull(FailureParts.CONTAINERS.get(kind), kind).get();
        try {
            if (instance instanceof Collection<?>) {
                ((Collection<@Nullable Object>) instance).addAll(elements);
            } else {
                for (int i = 0; i < elements.size(); i += 2) {
                    ((Map<@Nullable Object, @Nullable Object>) instance).put(elements.get(i), elements.get(i + 1));
                }
            }
            return instance;
        } catch (RuntimeException incomplete) {
            return null; // The hash code of a key depends on a value that was left out.
        }
    }

    @SuppressWarnings("deprecation") // URI.toURL rejects stored URLs that the constructor accepts.
    private static @Nullable URL url(String text) {
        try {
            return new URL(text);
        } catch (MalformedURLException unknownProtocol) {
            return null;
        }
    }

    private static StackTraceElement[] readTrace(byte[] bytes) throws IOException, ClassNotFoundException {
        if (bytes.length == 0) {
            return new StackTraceElement[0];
        }
        ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes));
        in.setObjectInputFilter(ONLY_TRACES);
        return (StackTraceElement[]) in.readObject();
    }

    private Class<?> loadOrFindRenamed(String name, Supplier<Stream<Class<?>>> candidates)
            throws ClassNotFoundException {
        return load(name)
                .or(() -> candidates
                        .get()
                        .filter(each -> formerNames(each).anyMatch(name::equals))
                        .findFirst())
                .orElseThrow(() -> new ClassNotFoundException(name + ". If it was renamed, give it @FormerNames(\""
                        + name + "\"), and name it in the throws clause of the step"));
    }

    /**
     * Returns the candidates for a renamed exception class: all classes that are referred to by the step's class, the
     * current stack or the recorded stack trace.
     */
    private Stream<Class<?>> namedByCallers(Object @Nullable [] trace) {
        List<StackTraceElement> frames = new ArrayList<>(List.of(new Throwable().getStackTrace()));
        try {
            frames.addAll(0, trace == null ? List.of() : List.of(readTrace((byte[]) trace[1])));
        } catch (IOException | ClassNotFoundException damaged) {
            // Restoring the stack trace reports this failure.
        }
        Stream<Class<?>> callers =
                frames.stream().map(StackTraceElement::getClassName).flatMap(each -> load(each).stream());
        return Stream.concat(Stream.<Class<?>>ofNullable(owner), callers)
                .filter(each -> !JdkFields.isPlatform(each))
                .distinct()
                .flatMap(FailureReader::namedBy)
                .distinct()
                .flatMap(each -> load(each).stream());
    }

    private static Stream<String> namedBy(Class<?> type) {
        try {
            return ClassCode.namedClasses(type).stream();
        } catch (IOException generated) {
            return Stream.empty();
        }
    }

    private Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, stepEncoding.loader));
        } catch (ClassNotFoundException | LinkageError missing) {
            return Optional.empty();
        }
    }

    private static Stream<String> formerNames(AnnotatedElement element) {
        FormerNames names = element.getAnnotation(FormerNames.class);
        return names == null ? Stream.empty() : Stream.of(names.value());
    }
}
