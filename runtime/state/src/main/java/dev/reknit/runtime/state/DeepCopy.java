package dev.reknit.runtime.state;

import dev.reknit.AfterRecovery;
import dev.reknit.Ephemeral;
import dev.reknit.Redundant;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Host;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.security.CodeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable copy of an object's entire state, for {@link Verification}.
 *
 * <p>It uses no mark, undo log, codec or serializer, so that their defects cannot hide each other. Collections are read
 * through their public methods, and other objects by reflection. A library class that defines its serialized form
 * usually keeps its contents in transient fields, so these are read, too.
 *
 * <p>The constructor builds a graph of {@link Node}s breadth-first: {@link #node} creates and queues the node of an
 * object, and {@link #readOrMarkUnreadable} fills it, which queues the objects that it refers to.
 */
final class DeepCopy {

    private static final String TRACKED_COLLECTIONS_PACKAGE = DeepCopy.class.getPackageName() + ".collections";

    private static final ClassValue<Layout> LAYOUTS = new ClassCache<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    private final Object root;
    private final @Nullable Map<String, @Nullable Object> rootFields;
    private final ToLongFunction<Object> numbers;
    private final String rootSource;
    private final Map<Object, Node> nodes = new IdentityHashMap<>();
    private final Deque<Node> unread = new ArrayDeque<>();
    private final List<Object> durables = new ArrayList<>();
    private final Node top;

    /** The kind of a node. Unrelated to a class's serialized form, which {@link Layout#form} refers to. */
    enum Form {
        /** Compared by {@link Node#value}. */
        VALUE,
        /** A lock, lambda or service, whose contents are not state. */
        OPAQUE,
        /** Another durable object. */
        DURABLE,
        OBJECT,
        LIST,
        SET,
        MAP
    }

    /** One object. The elements of a map are nodes with the two fields {@code key} and {@code value}. */
    static final class Node {
        final @Nullable Object object;
        final List<Member> fields = new ArrayList<>(0);
        final List<Node> elements = new ArrayList<>(0);
        Form form = Form.OBJECT;
        boolean ordered;

        /** The contents if this node is a value, or the class name if it is an object. */
        @Nullable
        Object value;

        /** The number under which the object is stored; 0 if it has none. */
        long number;

        /** The transient fields that hold a value which recovery has to provide. */
        List<Field> setTransients = List.of();

        /** The transient fields that are null, 0 or false. */
        List<Field> unsetTransients = List.of();

        /** Whether it counts as the application's: it is not {@link #isLibrary}, and has a mark or is not foreign. */
        boolean isOwn;

        /** Whether a {@linkplain DeepCopy#isForeign foreign} class defines its form for Java serialization. */
        boolean isLibrary;

        /** The hash and text of a library object, which do not depend on its caches; null if it defines none. */
        @Nullable
        String summary;

        Node(@Nullable Object object) {
            this.object = object;
        }
    }

    record Member(String name, boolean isFinal, boolean isTransient, Node node) {
        Member(String name, boolean isFinal, Node node) {
            this(name, isFinal, false, node);
        }
    }

    /**
     * The layout of a class outside the JDK.
     *
     * @param fields including the transient ones
     * @param transients the transient fields whose loss at recovery is reported
     * @param source the jar or folder of the class
     * @param isApplication whether the class is woven as the application's, and not only because saving requires that
     * @param form the class that defines its serialized form; null for the default form
     */
    private record Layout(
            List<Field> fields,
            List<Field> transients,
            String source,
            boolean isWoven,
            boolean isApplication,
            @Nullable Class<?> form,
            boolean hasSummary) {

        static Layout of(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            Class<?> form = null;
            boolean hasCallback = false;
            for (Class<?> each = type; !TypeRules.isJdk(each); each = each.getSuperclass()) {
                OpenPackages.share(each);
                Arrays.stream(each.getDeclaredFields()).filter(Layout::isData).forEach(fields::add);
                form = Serializable.class.isAssignableFrom(type) && definesForm(each) ? each : form;
                hasCallback |= isWoven(each) && hasCallback(each);
            }
            boolean hasForm = form != null;
            return new Layout(
                    fields,
                    hasCallback
                            ? List.of()
                            : fields.stream()
                                    .filter(each -> needsRecovery(each, hasForm))
                                    .toList(),
                    source(type),
                    isWoven(type),
                    isWoven(type) && !declares(type, "reknit$library"),
                    form,
                    JdkContents.overrides(type, "hashCode") && JdkContents.overrides(type, "toString"));
        }

        private static boolean isData(Field field) {
            return !Modifier.isStatic(field.getModifiers())
                    && !field.getName().startsWith("reknit$")
                    && !field.isAnnotationPresent(Ephemeral.class)
                    && !field.isAnnotationPresent(Redundant.class)
                    && field.trySetAccessible();
        }

        /** Returns whether a field is transient, and no serialized form can restore it. */
        private static boolean needsRecovery(Field field, boolean hasForm) {
            return Modifier.isTransient(field.getModifiers()) && (!hasForm || isWoven(field.getDeclaringClass()));
        }

        private static boolean isWoven(Class<?> type) {
            // The weaver adds this constant to each class whose objects can be saved.
            return declares(type, "reknit$state");
        }

        private static boolean declares(Class<?> type, String field) {
            return Arrays.stream(type.getDeclaredFields())
                    .anyMatch(each -> each.getName().equals(field));
        }

        private static boolean hasCallback(Class<?> type) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(each -> each.isAnnotationPresent(AfterRecovery.class));
        }

        private static String source(Class<?> type) {
            CodeSource source = type.getProtectionDomain().getCodeSource();
            return source == null ? "" : String.valueOf(source.getLocation());
        }

        private static boolean definesForm(Class<?> type) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(each -> each.getName().matches("writeObject|writeReplace|writeExternal"));
        }
    }

    /** Copies a state whose objects have no numbers. The caller has paused the undo log. */
    DeepCopy(Object root) {
        this(root, null, any -> 0);
    }

    /**
     * Copies a state. The caller has paused the undo log.
     *
     * @param rootFields replace the fields of the root, by {@code declaringClass.name}; null to read its own
     * @param numbers returns the number under which an object is stored, or 0
     */
    DeepCopy(Object root, @Nullable Map<String, @Nullable Object> rootFields, ToLongFunction<Object> numbers) {
        this.root = root;
        this.numbers = numbers;
        this.rootFields = rootFields;
        Class<?> type = GeneratedClasses.bean(root.getClass());
        rootSource = type.isArray() || TypeRules.isJdk(type) ? "" : LAYOUTS.get(type).source;
        top = node(root);
        while (!unread.isEmpty()) {
            readOrMarkUnreadable(unread.remove());
        }
    }

    Object root() {
        return root;
    }

    Node top() {
        return top;
    }

    /** Returns the other durable objects that the state refers to. */
    List<Object> durables() {
        return durables;
    }

    private Node node(@Nullable Object object) {
        if (object == null || JdkContents.isPlain(object)) {
            return value(new Node(object), object);
        }
        return nodes.computeIfAbsent(object, any -> {
            Node node = new Node(object);
            node.number = numbers.applyAsLong(object);
            unread.add(node);
            return node;
        });
    }

    private static Node value(Node node, @Nullable Object value) {
        node.form = Form.VALUE;
        node.value = value;
        return node;
    }

    private void readOrMarkUnreadable(Node node) {
        try {
            read(node, Objects.requireNonNull(node.object));
        } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
            value(node, new Unreadable(unreadable.getClass().getName()));
        }
    }

    /** The value of an object whose methods throw, such as a collection that was recovered without its table. */
    record Unreadable(String failure) {}

    private void read(Node node, Object object) throws IllegalAccessException {
        Class<?> type = object.getClass();
        if (type.isArray()) {
            readArray(node, object);
        } else if (TypeRules.isJdk(type) || type.getPackageName().equals(TRACKED_COLLECTIONS_PACKAGE)) {
            if (!readCollection(node, object) && !readHolder(node, object)) {
                value(node, JdkContents.of(object));
                node.form = node.value == null ? Form.OPAQUE : Form.VALUE;
            }
        } else if (object != root && InstanceLock.isDurable(object)) {
            node.form = Form.DURABLE;
            durables.add(object);
        } else if (object != root && (type.isHidden() || TypeRules.find(type) != null || Host.isComponent(object))) {
            node.form = Form.OPAQUE;
        } else {
            readObject(node, object, GeneratedClasses.bean(type));
        }
    }

    private void readArray(Node node, Object array) {
        node.form = Form.LIST;
        node.ordered = true;
        for (int i = 0; i < Array.getLength(array); i++) {
            node.elements.add(node(Array.get(array, i)));
        }
    }

    /** Reads the elements of a map or collection; returns false for any other object. */
    private boolean readCollection(Node node, Object object) {
        if (object instanceof Map<?, ?> map) {
            node.form = Form.MAP;
            node.ordered = map instanceof SortedMap || map instanceof LinkedHashMap;
            map.forEach((key, value) -> node.elements.add(entry(new Node(null), key, value)));
        } else if (object instanceof Collection<?> all) {
            node.form = all instanceof List || all instanceof Queue ? Form.LIST : Form.SET;
            node.ordered =
                    node.form == Form.LIST ? !isHeap(all) : all instanceof SortedSet || all instanceof LinkedHashSet;
            all.forEach(each -> node.elements.add(node(each)));
        }
        return node.form != Form.OBJECT;
    }

    /** Returns whether a queue is a priority queue, whose iteration order is unspecified. */
    private static boolean isHeap(Collection<?> queue) {
        for (Class<?> each = queue.getClass(); each != null; each = each.getSuperclass()) {
            if (each == DelayQueue.class || each.getName().contains("Priority")) {
                return true;
            }
        }
        return false;
    }

    private Node entry(Node entry, @Nullable Object key, @Nullable Object value) {
        entry.fields.add(new Member("key", /* isFinal= */ true, node(key)));
        entry.fields.add(new Member("value", true, node(value)));
        return entry;
    }

    /** Reads a JDK object that only holds other values, such as an {@code Optional}; returns whether it has any. */
    private boolean readHolder(Node node, Object object) {
        if (object instanceof Optional<?> optional) {
            node.fields.add(new Member("value", true, node(optional.orElse(null))));
        } else if (object instanceof AtomicReference<?> reference) {
            node.fields.add(new Member("value", false, node(reference.get())));
        } else if (object instanceof Map.Entry<?, ?> entry) {
            entry(node, entry.getKey(), entry.getValue());
        } else if (object instanceof AtomicReferenceArray<?> array) {
            for (int i = 0; i < array.length(); i++) {
                node.fields.add(new Member(String.valueOf(i), false, node(array.get(i))));
            }
        } else if (object instanceof Buffer buffer && buffer.hasArray()) {
            node.fields.add(new Member("array", true, node(buffer.array())));
            node.fields.add(new Member("position", false, node(buffer.position())));
            node.fields.add(new Member("limit", false, node(buffer.limit())));
        }
        return !node.fields.isEmpty();
    }

    /**
     * Reads an object outside the JDK: its elements if it is a collection, and its fields. <i>Foreign</i> describes
     * where a {@linkplain #isForeign class} comes from. {@link Node#isLibrary} and {@link Node#isOwn} classify the
     * object for {@link CopyComparison}; an unmarked foreign object without a custom serialized form is neither.
     */
    private void readObject(Node node, Object object, Class<?> type) throws IllegalAccessException {
        Layout layout = LAYOUTS.get(type);
        boolean isForeign = isForeign(type);
        boolean hasContents = (object != root || rootFields == null) && readCollection(node, object);
        if (hasContents && isForeign) { // A library's collection is compared by its elements only.
            return;
        }
        node.value = type.getName();
        boolean isLibrary = !hasContents && layout.form != null && isForeign(layout.form);
        node.isOwn = !isLibrary && (!isForeign || object instanceof Marked);
        node.isLibrary = isLibrary;
        node.summary = isLibrary && layout.hasSummary ? summary(object) : null;
        for (Field each : layout.fields) {
            boolean isTransient = Modifier.isTransient(each.getModifiers());
            boolean isInherited = hasContents && isForeign(each.getDeclaringClass());
            boolean isResource =
                    object instanceof AutoCloseable || AutoCloseable.class.isAssignableFrom(each.getType());
            // An unwoven class that is not serializable saves its transient fields. Those that are not final may be
            // caches.
            boolean isSaved = isForeign && Modifier.isFinal(each.getModifiers()) && !(object instanceof Serializable);
            // A transient field is copied only if it may hold a library's contents, and is no resource. The fields that
            // a collection inherits from a foreign class are skipped, since its elements were read above.
            if ((!isTransient || ((isLibrary || isSaved) && !isResource)) && !isInherited) {
                Object value = object == root && rootFields != null
                        ? rootFields.get(each.getDeclaringClass().getName() + '.' + each.getName())
                        : each.get(object);
                node.fields.add(
                        new Member(each.getName(), Modifier.isFinal(each.getModifiers()), isTransient, node(value)));
            }
        }
        if (!layout.transients.isEmpty()) {
            node.setTransients = new ArrayList<>();
            node.unsetTransients = new ArrayList<>();
            for (Field each : layout.transients) {
                if (!isSet(each, object)) {
                    node.unsetTransients.add(each);
                } else if (isNeeded(each, each.get(object))) {
                    node.setTransients.add(each);
                }
            }
        }
    }

    /** Returns whether a class is not woven, and comes from another jar or folder than the root. */
    private boolean isForeign(Class<?> type) {
        Layout layout = LAYOUTS.get(type);
        return !layout.isWoven && !layout.source.equals(rootSource);
    }

    /**
     * Returns whether the loss of a transient field's value is an error. The application declares its caches by
     * {@link Ephemeral}. A library cannot, so only final fields and references to saved objects count there.
     */
    private boolean isNeeded(Field field, @Nullable Object value) {
        Class<?> owner = field.getDeclaringClass();
        return Modifier.isFinal(field.getModifiers())
                || LAYOUTS.get(owner).isApplication
                || (value != null && numbers.applyAsLong(value) != 0);
    }

    /** Returns whether a field differs from its default value, which a new array of its type supplies. */
    private static boolean isSet(Field field, Object holder) throws IllegalAccessException {
        Object value = field.get(holder);
        return field.getType().isPrimitive()
                ? !value.equals(Array.get(Array.newInstance(field.getType(), 1), 0))
                : value != null;
    }

    /**
     * Returns the hash code and text of an object, or null if they cannot be computed. The characters of the text are
     * sorted, because the iteration order of a hash table depends on its history.
     */
    private static @Nullable String summary(Object object) {
        try {
            char[] text = object.toString().toCharArray();
            Arrays.sort(text);
            return object.hashCode() + " " + new String(text);
        } catch (RuntimeException | StackOverflowError unreadableOrCyclic) {
            return null;
        }
    }
}
