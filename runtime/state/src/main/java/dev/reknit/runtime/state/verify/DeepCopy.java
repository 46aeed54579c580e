package dev.reknit.runtime.state.verify;

import dev.reknit.AfterRecovery;
import dev.reknit.Ephemeral;
import dev.reknit.Redundant;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.Ephemerals;
import dev.reknit.runtime.state.verify.CopyNode.Kind;
import dev.reknit.runtime.state.verify.CopyNode.Member;
import dev.reknit.runtime.state.verify.CopyNode.Unreadable;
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
 * An immutable copy of an object's entire state, as a graph of {@link CopyNode}s. {@link VerificationMode} compares two
 * such copies by {@link CopyComparison}.
 *
 * <p>It uses no mark, undo log, codec or serializer, so that their defects cannot hide each other. Collections are read
 * through their public methods, and other objects by reflection.
 *
 * <p>The constructor builds the graph breadth-first: {@link #nodeOf} creates and queues the node of an object, and
 * {@link #read} fills it, which queues the objects that it refers to.
 *
 * <p>The copy must contain what a store saves, and that depends on whose class an object has. A class is <i>foreign</i>
 * if it is not woven, and comes from another jar or folder than the root's class. An object outside the JDK is the
 * first of these that fits:
 *
 * <ol>
 *   <li>A collection of a foreign class. Only its elements are read.
 *   <li>A <i>library object</i>, which is no collection, and whose serialized form a foreign class defines, as by
 *       {@code writeObject}. Its fields include caches, which may differ between equal objects. So it also gets a
 *       <i>summary</i>, its hash code and text; if two summaries are equal, the comparison ignores the internals.
 *   <li>An <i>application object</i>, whose class is not foreign, or which has a {@linkplain Marked mark}. It is
 *       compared even within the internals of a library object.
 *   <li>Any other object of a foreign class. Its fields are read, and no special rule applies.
 * </ol>
 *
 * <p>A {@linkplain #strict strict} copy serves only to test a rollback, after which a library's internals must be as
 * before, too.
 */
public final class DeepCopy {

    private static final String TRACKED_COLLECTIONS_PACKAGE = UndoLog.class.getPackageName() + ".collections";

    private static final ClassValue<Layout> LAYOUTS = new ClassCache<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    /** A strict copy compares a longer array of primitives as one value, since a node for each takes much heap. */
    private static final int MAX_PRIMITIVE_NODES = 256;

    private final Object root;
    private final boolean isStrict;

    /** The values to use for the fields of the root, by {@code declaringClass.name}; null to read its own. */
    private final @Nullable Map<String, @Nullable Object> rootFields;

    private final ToLongFunction<Object> numbers;

    /** The jar or folder of the root's class; empty for an array or a class of the JDK. */
    private final String rootSource;

    private final Map<Object, CopyNode> nodes = new IdentityHashMap<>();
    private final Deque<CopyNode> unread = new ArrayDeque<>();
    private final List<Object> durables = new ArrayList<>();
    private final CopyNode top;

    /** Copies a state whose objects have no numbers. The caller has paused the undo log. */
    public DeepCopy(Object root) {
        this(root, null, _ -> 0);
    }

    /**
     * Copies a state. The caller has paused the undo log.
     *
     * @param rootFields replace the fields of the root, by {@code declaringClass.name}; null to read its own. A stored
     *     state is decoded into such a map, and not into a second durable object
     * @param numbers returns the number under which an object is stored, or 0
     */
    public DeepCopy(Object root, @Nullable Map<String, @Nullable Object> rootFields, ToLongFunction<Object> numbers) {
        this(root, rootFields, numbers, /* isStrict= */ false);
    }

    /**
     * Copies a state with three further rules. The caller has paused the undo log.
     *
     * <ul>
     *   <li>Library objects have no summary, so their internals are always compared.
     *   <li>A collection outside the JDK also has its {@code size()}, which a transient field may hold.
     *   <li>A class of another jar or folder that defines its serialized form is foreign even if it is woven, since
     *       its transient fields hold data. The transient fields of other woven classes are caches.
     * </ul>
     */
    public static DeepCopy strict(Object root) {
        return new DeepCopy(root, null, _ -> 0, /* isStrict= */ true);
    }

    private DeepCopy(
            Object root,
            @Nullable Map<String, @Nullable Object> rootFields,
            ToLongFunction<Object> numbers,
            boolean isStrict) {
        this.isStrict = isStrict;
        this.root = root;
        this.numbers = numbers;
        this.rootFields = rootFields;
        Class<?> type = GeneratedClasses.bean(root.getClass());
        rootSource = type.isArray() || TypeRules.isJdk(type) ? "" : LAYOUTS.get(type).source;
        top = nodeOf(root);
        while (!unread.isEmpty()) {
            readOrMarkUnreadable(unread.remove());
        }
    }

    public Object root() {
        return root;
    }

    CopyNode top() {
        return top;
    }

    /** Returns the other durable objects that the state refers to. */
    public List<Object> durables() {
        return durables;
    }

    /** Returns the node of an object. A new one is queued to be read, unless the object is a plain value. */
    private CopyNode nodeOf(@Nullable Object object) {
        if (object == null || JdkContents.isPlain(object)) {
            return new CopyNode(object).asValue(object);
        }
        return nodes.computeIfAbsent(object, _ -> {
            CopyNode node = new CopyNode(object);
            node.number = numbers.applyAsLong(object);
            unread.add(node);
            return node;
        });
    }

    private void readOrMarkUnreadable(CopyNode node) {
        try {
            read(node, Objects.requireNonNull(node.object));
        } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
            node.asValue(new Unreadable(unreadable.getClass().getName()));
        }
    }

    private void read(CopyNode node, Object object) throws IllegalAccessException {
        Class<?> type = object.getClass();
        if (type.isArray()) {
            readArray(node, object);
        } else if (TypeRules.isJdk(type) || type.getPackageName().equals(TRACKED_COLLECTIONS_PACKAGE)) {
            readJdkObject(node, object);
        } else if (object != root && InstanceLock.isDurable(object)) {
            node.kind = Kind.DURABLE;
            durables.add(object);
        } else if (object != root && isOpaque(object, type)) {
            node.kind = Kind.OPAQUE;
        } else {
            readObject(node, object, GeneratedClasses.bean(type));
        }
    }

    /** Returns whether an object is a lambda, a meter or a bean, or has a {@linkplain TypeRules type rule}. */
    private static boolean isOpaque(Object object, Class<?> type) {
        return type.isHidden()
                || TypeRules.find(type) != null
                || Host.isComponent(object)
                || ThreadSafety.isMeter(type);
    }

    // ---- arrays, collections and other objects of the JDK

    private void readArray(CopyNode node, Object array) {
        if (isStrict && !(array instanceof Object[]) && Array.getLength(array) > MAX_PRIMITIVE_NODES) {
            node.asValue(Arrays.deepToString(new Object[] {array}));
            return;
        }
        node.kind = Kind.LIST;
        node.ordered = true;
        for (int i = 0; i < Array.getLength(array); i++) {
            node.elements.add(nodeOf(Array.get(array, i)));
        }
    }

    private void readJdkObject(CopyNode node, Object object) {
        boolean hasReferences = tryReadCollection(node, object) || tryReadValueHolder(node, object);
        if (!hasReferences) {
            node.value = JdkContents.of(object);
            node.kind = node.value == null ? Kind.OPAQUE : Kind.VALUE;
        }
    }

    /** Reads the elements of a map or collection; returns false for any other object. */
    private boolean tryReadCollection(CopyNode node, Object object) {
        if (object instanceof Map<?, ?> map) {
            node.kind = Kind.MAP;
            node.ordered = map instanceof SortedMap || map instanceof LinkedHashMap;
            map.forEach((key, value) -> node.elements.add(readEntry(new CopyNode(null), key, value)));
            return true;
        }
        if (object instanceof Collection<?> all) {
            boolean isSequence = all instanceof List || all instanceof Queue;
            node.kind = isSequence ? Kind.LIST : Kind.SET;
            node.ordered = isSequence ? !isHeap(all) : (all instanceof SortedSet || all instanceof LinkedHashSet);
            all.forEach(each -> node.elements.add(nodeOf(each)));
            return true;
        }
        return false;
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

    private CopyNode readEntry(CopyNode entry, @Nullable Object key, @Nullable Object value) {
        entry.addFinalField("key", nodeOf(key));
        entry.addFinalField("value", nodeOf(value));
        return entry;
    }

    /** Reads a JDK object that only holds other values, such as an {@code Optional}; returns whether it has any. */
    private boolean tryReadValueHolder(CopyNode node, Object object) {
        if (object instanceof Optional<?> optional) {
            node.addFinalField("value", nodeOf(optional.orElse(null)));
        } else if (object instanceof AtomicReference<?> reference) {
            node.addMutableField("value", nodeOf(reference.get()));
        } else if (object instanceof Map.Entry<?, ?> entry) {
            readEntry(node, entry.getKey(), entry.getValue());
        } else if (object instanceof AtomicReferenceArray<?> array) {
            for (int i = 0; i < array.length(); i++) {
                node.addMutableField(String.valueOf(i), nodeOf(array.get(i)));
            }
        } else if (object instanceof Buffer buffer && buffer.hasArray()) {
            node.addFinalField("array", nodeOf(buffer.array()));
            node.addMutableField("position", nodeOf(buffer.position()));
            node.addMutableField("limit", nodeOf(buffer.limit()));
        }
        return !node.fields.isEmpty();
    }

    // ---- objects outside the JDK

    /** Reads the elements of an object if it is a collection, and its fields. */
    private void readObject(CopyNode node, Object object, Class<?> type) throws IllegalAccessException {
        Layout layout = LAYOUTS.get(type);
        boolean isForeign = isForeign(type);
        boolean hasReplacedFields = object == root && rootFields != null;
        boolean isCollection = !hasReplacedFields && tryReadCollection(node, object);
        if (isCollection && isStrict) {
            int size = object instanceof Map<?, ?> map ? map.size() : ((Collection<?>) object).size();
            node.addMutableField("size()", nodeOf(size));
        }
        if (isCollection && isForeign) {
            return; // A library's collection is compared by its elements only.
        }
        node.value = type.getName();
        node.isLibraryObject = !isCollection && hasForeignForm(layout);
        node.isApplicationObject = !node.isLibraryObject && (!isForeign || object instanceof Marked);
        node.summary = node.isLibraryObject && layout.hasSummary && !isStrict ? summary(object) : null;
        for (Field each : layout.fields) {
            if (isCollection && isForeign(each.getDeclaringClass())) {
                continue; // An inherited field of a library's collection, whose elements were read above.
            }
            boolean isTransient = Modifier.isTransient(each.getModifiers());
            if (!isTransient || mayHoldContents(each, node, isForeign)) {
                CopyNode value = nodeOf(valueOf(each, object));
                node.fields.add(new Member(each.getName(), Modifier.isFinal(each.getModifiers()), isTransient, value));
            } else if (isStrict && isForeign && !each.getType().isPrimitive()) {
                // A link to an object that the copy has already reached, such as to a parent, is no cache.
                Object target = valueOf(each, object);
                node.addMutableField(each.getName(), nodeOf(nodes.containsKey(target) ? target : null));
            }
        }
        if (!layout.transients.isEmpty()) {
            classifyTransients(node, object, layout.transients);
        }
    }

    /** Returns whether a class is not woven, and comes from another jar or folder than the root. */
    private boolean isForeign(Class<?> type) {
        Layout layout = LAYOUTS.get(type);
        return (!layout.isWoven || (isStrict && layout.formDefiner != null)) && !layout.source.equals(rootSource);
    }

    private boolean hasForeignForm(Layout layout) {
        return layout.formDefiner != null && isForeign(layout.formDefiner);
    }

    private @Nullable Object valueOf(Field field, Object holder) throws IllegalAccessException {
        return holder == root && rootFields != null
                ? rootFields.get(field.getDeclaringClass().getName() + '.' + field.getName())
                : field.get(holder);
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

    // ---- transient fields
    // Two independent questions apply to each. Is its value compared? mayHoldContents decides that. Is it an error if
    // recovery leaves it unset? That requires needsRecovery of the field, and isLossAnError of its value.

    /** Returns whether a transient field may hold saved contents of its object, and is no resource. */
    private static boolean mayHoldContents(Field transientField, CopyNode holder, boolean isHolderForeign) {
        if (holder.object instanceof AutoCloseable || AutoCloseable.class.isAssignableFrom(transientField.getType())) {
            return false;
        }
        // A library object usually keeps its contents in transient fields. An unwoven class that is not serializable
        // saves its transient fields too, but those that are not final may be caches.
        boolean savesTransients = isHolderForeign && !(holder.object instanceof Serializable);
        return holder.isLibraryObject || (savesTransients && Modifier.isFinal(transientField.getModifiers()));
    }

    /** Returns whether a field is transient, and no serialized form can restore it. */
    private static boolean needsRecovery(Field field, boolean hasForm) {
        return Modifier.isTransient(field.getModifiers()) && (!hasForm || Layout.isWoven(field.getDeclaringClass()));
    }

    /** Notes which fields that need recovery are set, so that {@link LostTransients} can find the lost ones. */
    private void classifyTransients(CopyNode node, Object object, List<Field> transients)
            throws IllegalAccessException {
        node.setTransients = new ArrayList<>();
        node.unsetTransients = new ArrayList<>();
        for (Field each : transients) {
            if (!isSet(each, object)) {
                node.unsetTransients.add(each);
            } else if (isLossAnError(each, each.get(object))) {
                node.setTransients.add(each);
            }
        }
    }

    /** Returns whether a field differs from its default value, which a new array of its type supplies. */
    private static boolean isSet(Field field, Object holder) throws IllegalAccessException {
        Object value = field.get(holder);
        return field.getType().isPrimitive()
                ? !value.equals(Array.get(Array.newInstance(field.getType(), 1), 0))
                : value != null;
    }

    /**
     * Returns whether the loss of a transient field's value is an error. The application declares its caches by
     * {@link Ephemeral}. A library cannot, so only final fields and references to saved objects count there.
     */
    private boolean isLossAnError(Field field, @Nullable Object value) {
        Class<?> owner = field.getDeclaringClass();
        return Modifier.isFinal(field.getModifiers())
                || LAYOUTS.get(owner).canDeclareCaches
                || (value != null && numbers.applyAsLong(value) != 0);
    }

    /**
     * The facts about a class outside the JDK that reflection yields.
     *
     * @param fields the instance fields that may hold state, including the transient ones
     * @param transients the transient fields whose loss at recovery is reported
     * @param source the jar or folder of the class
     * @param canDeclareCaches whether the class is woven, and the application's own. The agent also weaves some classes
     *     of libraries, only so that they can be saved
     * @param formDefiner the topmost class that defines its serialized form; null for the default form
     * @param hasSummary whether the class overrides both {@code hashCode} and {@code toString}
     */
    private record Layout(
            List<Field> fields,
            List<Field> transients,
            String source,
            boolean isWoven,
            boolean canDeclareCaches,
            @Nullable Class<?> formDefiner,
            boolean hasSummary) {

        static Layout of(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            Class<?> formDefiner = null;
            boolean hasRecoveryMethod = false;
            for (Class<?> each = type; !TypeRules.isJdk(each); each = each.getSuperclass()) {
                OpenPackages.share(each);
                Arrays.stream(each.getDeclaredFields()).filter(Layout::isData).forEach(fields::add);
                if (Serializable.class.isAssignableFrom(type) && definesForm(each)) {
                    formDefiner = each;
                }
                hasRecoveryMethod |= isWoven(each) && hasRecoveryMethod(each);
            }
            boolean hasForm = formDefiner != null;
            // An @AfterRecovery method may set any transient field again, so none is reported then.
            List<Field> transients = hasRecoveryMethod
                    ? List.of()
                    : fields.stream()
                            .filter(each -> needsRecovery(each, hasForm))
                            .toList();
            return new Layout(
                    fields,
                    transients,
                    source(type),
                    isWoven(type),
                    isWoven(type) && !declares(type, "reknit$library"),
                    formDefiner,
                    JdkContents.overrides(type, "hashCode") && JdkContents.overrides(type, "toString"));
        }

        private static boolean isData(Field field) {
            return !Modifier.isStatic(field.getModifiers())
                    && !field.getName().startsWith("reknit$")
                    && !field.isAnnotationPresent(Ephemeral.class)
                    && !Ephemerals.includes(field)
                    && !field.isAnnotationPresent(Redundant.class)
                    && field.trySetAccessible();
        }

        private static boolean isWoven(Class<?> type) {
            // The weaver adds this constant to each class whose objects can be saved.
            return declares(type, "reknit$state");
        }

        private static boolean declares(Class<?> type, String field) {
            return Arrays.stream(type.getDeclaredFields())
                    .anyMatch(each -> each.getName().equals(field));
        }

        private static boolean hasRecoveryMethod(Class<?> type) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(each -> each.isAnnotationPresent(AfterRecovery.class));
        }

        private static String source(Class<?> type) {
            if (declares(type, "reknit$dependency")) {
                return "a library"; // The build has copied it from its jar.
            }
            CodeSource source = type.getProtectionDomain().getCodeSource();
            return source == null ? "" : String.valueOf(source.getLocation());
        }

        private static boolean definesForm(Class<?> type) {
            return Arrays.stream(type.getDeclaredMethods())
                    .anyMatch(each -> each.getName().matches("writeObject|writeReplace|writeExternal"));
        }
    }
}
