package dev.reknit.workflow.internal.values;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts an exception into a tree of JDK values. The value of a field is encoded like the result of a step if that is
 * possible. Otherwise it is taken apart, and each part that cannot be recorded becomes null. The parameter
 * {@code declaredTypes} collects the types of the fields on the path from the exception to a value.
 * {@link FailureParts#isAllowed} lets only these types, their subtypes and their packages be taken apart.
 *
 * <p>A node is a string, a boxed primitive, or an array that begins with its kind. An exception becomes
 * {@code ["exception", class name, its own fields, the fields of the JDK's classes]}, where both maps lead to further
 * nodes. If a field holds a response with a status and an open stream, the response cannot be encoded whole. It becomes
 * {@code ["object", class name, fields]}, with the status and without the stream.
 *
 * <p>An instance writes one tree. Its nodes share one budget of bytes, and stack traces another; what does not fit is
 * left out.
 */
final class FailureWriter {
    private static final int MAX_BYTES = 512 << 10;
    private static final int MAX_TRACE_BYTES = 256 << 10;
    private static final int MAX_MESSAGE = 65_536;
    private static final int MAX_DEPTH = 40;
    private static final int MAX_OMITTED = 5;

    /** The bytes that each node counts in addition to its data, which limits the number of nodes. */
    private static final int NODE_BYTES = 64;

    private final Values stepEncoding;

    /** The objects between the exception and the current value. A reference to one of them becomes null. */
    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<String> omitted = new LinkedHashSet<>();
    // The encoding and the message of the exception that is being written. A nested one replaces both temporarily.
    private Values currentEncoding;
    private String currentMessage = "";
    private int bytesLeft = MAX_BYTES;
    private int traceBytesLeft = MAX_TRACE_BYTES;

    FailureWriter(Values stepEncoding) {
        this.stepEncoding = stepEncoding;
        currentEncoding = stepEncoding;
    }

    /** Returns the tree of an exception that a step or workflow has thrown. */
    Object tree(Throwable failure) {
        return Objects.requireNonNull(node(failure, Object.class, Set.of()));
    }

    /** Names the first fields whose values the tree lacks. */
    String omitted() {
        return omitted.stream().limit(MAX_OMITTED).collect(Collectors.joining(", "));
    }

    /** Returns the node for a value that a variable of the given type holds; null if the value is left out. */
    private @Nullable Object node(@Nullable Object value, Class<?> variableType, Set<Class<?>> declaredTypes) {
        if (value == null || value instanceof Boolean || value instanceof Character || variableType.isPrimitive()) {
            return value;
        }
        if (value instanceof String text) {
            return tryReserve(text.getBytes(StandardCharsets.UTF_8).length) ? text : null;
        }
        if (value instanceof StackTraceElement[] trace) {
            return traceNode(trace);
        }
        if (ancestors.size() == MAX_DEPTH) {
            return null;
        }
        boolean fits = tryReserve(0); // The node itself; its data is reserved later.
        if (!fits || Credentials.isRequest(value.getClass())) { // An HTTP request may hold secrets.
            return null;
        }
        boolean isCycle = !ancestors.add(value);
        if (isCycle) {
            return null;
        }
        try {
            return objectNode(value, variableType, declaredTypes);
        } finally {
            ancestors.remove(value);
        }
    }

    /** Chooses the kind of node for an object that is among the {@link #ancestors}; null if it is left out. */
    private @Nullable Object objectNode(Object value, Class<?> variableType, Set<Class<?>> declaredTypes) {
        if (value instanceof Throwable failure) {
            return exceptionNode(failure);
        }
        if (value instanceof Class<?> type) {
            return isLoadableByName(type) ? new Object[] {FailureParts.CLASS, type.getName()} : null;
        }
        if (value instanceof URL url) {
            String text = url.toString();
            return tryReserve(text.length()) ? new Object[] {FailureParts.URL, text} : null;
        }
        if (value instanceof InetAddress address) {
            String text = address.toString(); // Unlike getHostName, this makes no lookup.
            return new Object[] {FailureParts.ADDRESS, text.substring(0, text.lastIndexOf('/')), address.getAddress()};
        }
        byte[] bytes = tryEncode(value);
        if (bytes != null) {
            return tryReserve(bytes.length) ? new Object[] {FailureParts.VALUE, bytes} : null;
        }
        return takeApart(value, variableType, declaredTypes);
    }

    /** Takes a node with that much data from the budget. Returns false, and takes nothing, if it does not fit. */
    private boolean tryReserve(int bytes) {
        boolean fits = bytes + NODE_BYTES <= bytesLeft;
        if (fits) {
            bytesLeft -= bytes + NODE_BYTES;
        }
        return fits;
    }

    private Object exceptionNode(Throwable failure) {
        Class<?> type = failure.getClass();
        while (!isLoadableByName(type)) {
            type = Objects.requireNonNull(type.getSuperclass()); // No handler can name the class.
        }
        Values outerEncoding = currentEncoding;
        String outerMessage = currentMessage;
        currentEncoding = stepEncoding.within(type);
        currentMessage = Objects.toString(FailureReport.rawMessage(failure), "");
        Map<String, @Nullable Object> inherited = JdkFields.of(failure);
        // The JVM derives the message of a NullPointerException from the failed instruction.
        Object ownMessage =
                type == NullPointerException.class ? failure.getMessage() : inherited.get(JdkFields.MESSAGE);
        inherited.remove(JdkFields.MESSAGE);
        // The message takes its bytes from the budget first, then the own fields, and then the inherited ones.
        Object text = ownMessage instanceof String given
                ? node(FailureReport.cut(given, MAX_MESSAGE), String.class, Set.of())
                : null;
        Map<String, @Nullable Object> fields = fieldNodes(failure, type, Set.of());
        inherited.replaceAll((name, value) -> node(value, Object.class, Set.of()));
        inherited.put(JdkFields.MESSAGE, text);
        currentEncoding = outerEncoding;
        currentMessage = outerMessage;
        return new Object[] {FailureParts.EXCEPTION, type.getName(), fields, inherited};
    }

    /** Returns whether another process finds a class by its name. */
    private boolean isLoadableByName(Class<?> type) {
        try {
            return !GeneratedClasses.isContainerMade(type.getName(), type.isSynthetic())
                    && Class.forName(type.getName(), false, stepEncoding.loader) == type;
        } catch (ClassNotFoundException | LinkageError hidden) {
            return false;
        }
    }

    private Object traceNode(StackTraceElement[] trace) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(trace);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        traceBytesLeft -= bytes.size();
        return new Object[] {FailureParts.TRACE, traceBytesLeft < 0 ? new byte[0] : bytes.toByteArray()};
    }

    /** Returns the value in the encoding of durable state; null if it cannot be written or read in that encoding. */
    private byte @Nullable [] tryEncode(Object value) {
        try {
            byte[] bytes = currentEncoding.encode(value, this::requireEncodable);
            currentEncoding.decode(bytes, 0); // Throws if the value cannot be read back.
            return bytes;
        } catch (RuntimeException | LinkageError unsupported) {
            return null;
        }
    }

    /**
     * Throws to keep an object out of the encoding of durable state: an HTTP request, or an object whose transient
     * fields that encoding would mishandle. It saves them, secrets included, if the class is not serializable.
     * Otherwise it drops them, even if the exception's message needs them.
     */
    private Object requireEncodable(Object object) {
        if (Credentials.isRequest(object.getClass())) {
            throw new IllegalArgumentException("a request");
        }
        if (!isPlainObject(object)) {
            return object;
        }
        for (Field each : FailureParts.fields(object.getClass()).values()) {
            Object value = Modifier.isTransient(each.getModifiers()) ? Instances.get(each, object) : null;
            boolean wouldBeSaved = !(object instanceof Serializable);
            if (value != null && (wouldBeSaved || isInMessage(value))) {
                throw new IllegalArgumentException("a transient field");
            }
        }
        return object;
    }

    /** Returns false for a container, and for an object that has its own way to be encoded. */
    private static boolean isPlainObject(Object object) {
        return !(object instanceof Collection<?> || object instanceof Map<?, ?> || object instanceof Saveable)
                && !object.getClass().isArray()
                && StateTypes.codecOf(object.getClass()) == null;
    }

    private boolean isInMessage(@Nullable Object value) {
        return value instanceof String text && !text.isEmpty() && currentMessage.contains(text);
    }

    /** Returns a node with the elements or fields of a value that cannot be encoded whole; null if it is left out. */
    private @Nullable Object takeApart(Object value, Class<?> variableType, Set<Class<?>> declaredTypes) {
        Class<?> type = value.getClass();
        try {
            if (value instanceof Object[] array) {
                if (!isLoadableByName(type)) {
                    return null;
                }
                List<String> head = List.of(FailureParts.ARRAY, type.getName());
                return containerNode(head, Stream.of(array), type.getComponentType(), declaredTypes);
            }
            if (FailureParts.isAllowed(type, declaredTypes) && isLoadableByName(type)) {
                return new Object[] {
                    FailureParts.OBJECT,
                    RecordedHandles.storedName(type.getName()),
                    fieldNodes(value, type, declaredTypes)
                };
            }
            return collectionNode(value, variableType, declaredTypes);
        } catch (RuntimeException | LinkageError unreadable) {
            return null; // A lazy collection, or a class with a field of a missing type.
        }
    }

    /**
     * Returns the node of a map or collection, which is restored as a standard one. Returns null if the variable cannot
     * hold that, or the value is neither.
     */
    private @Nullable Object collectionNode(Object value, Class<?> variableType, Set<Class<?>> declaredTypes) {
        if (value instanceof Map<?, ?> map && variableType.isAssignableFrom(LinkedHashMap.class)) {
            Stream<?> entries = map.entrySet().stream().flatMap(each -> Stream.of(each.getKey(), each.getValue()));
            return containerNode(List.of("map"), entries, Object.class, declaredTypes);
        }
        if (!(value instanceof Collection<?> all)) {
            return null;
        }
        String kind = kindOf(all);
        Object standard =
                Objects.requireNonNull(FailureParts.CONTAINERS.get(kind)).get();
        return variableType.isInstance(standard)
                ? containerNode(List.of(kind), all.stream(), Object.class, declaredTypes)
                : null;
    }

    private static String kindOf(Collection<?> collection) {
        if (collection instanceof Set<?>) {
            return "set";
        }
        return collection instanceof Deque<?> ? "queue" : "list";
    }

    /** Returns an array with the given head, and then the node of each element; null if it exceeds the budget. */
    private @Nullable Object containerNode(
            List<String> head, Stream<?> elements, Class<?> variableType, Set<Class<?>> declaredTypes) {
        List<?> all = elements.limit(MAX_BYTES).toList(); // This many elements exceed the budget anyway.
        if (!tryReserve(all.size() * Long.BYTES)) {
            return null;
        }
        List<@Nullable Object> node = new ArrayList<>(head);
        all.forEach(each -> node.add(node(each, variableType, declaredTypes)));
        return node.toArray();
    }

    /**
     * Returns the nodes of an object's fields. A transient field may hold a secret, so it is recorded only if it is a
     * string that appears in the message, which is recorded anyway.
     */
    private Map<String, @Nullable Object> fieldNodes(Object owner, Class<?> type, Set<Class<?>> declaredTypes) {
        Map<String, @Nullable Object> nodes = new LinkedHashMap<>();
        FailureParts.fields(type).forEach((name, field) -> {
            Object value = Instances.get(field, owner);
            boolean isTransient =
                    Modifier.isTransient(field.getModifiers()) || field.isAnnotationPresent(Ephemeral.class);
            boolean isRecorded = isTransient ? isInMessage(value) : !Credentials.isOfRequest(field);
            if (isRecorded) {
                nodes.put(name, node(value, field.getType(), FailureParts.declaredWith(declaredTypes, field)));
            }
            if (value != null && nodes.get(name) == null) {
                omitted.add(field.getDeclaringClass().getSimpleName() + "." + field.getName());
            }
        });
        return nodes;
    }
}
