package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.jdk.Views;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.Serializers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import org.jspecify.annotations.Nullable;

/**
 * Decides for {@link RecoveredFinals} whether a constructed JDK collection can take the contents of a saved one. If the
 * two are encoded differently, such as {@code List.of} and an {@code ArrayList}, it copies the contents. Not
 * thread-safe.
 *
 * <p>{@link #canTake} is asked first. If the answer is yes, the loader fills the constructed collection directly from
 * the record. Otherwise it creates the saved collection as a separate object, the <i>recovered</i> one. Instead of
 * assigning that to the final field, {@link #copyLater} notes the pair, and {@link #copyContents} copies the elements
 * at the end of the load. Either way, the field keeps the collection that the constructor has created.
 */
final class ConstructedCollections {
    private final ObjectLoader loader;
    private final StoredGraph stored;

    /** The constructed objects that already represent a saved one. */
    private final Set<Object> filled;

    /** For each constructed collection that gets a copy, the recovered collection to copy from. */
    private final Map<Object, Object> sources = new IdentityHashMap<>(0);

    ConstructedCollections(ObjectLoader loader, Set<Object> filled) {
        this.loader = loader;
        this.stored = loader.stored();
        this.filled = filled;
    }

    /** Returns whether a serializer is that of a mutable collection or map which holds its own contents. */
    static boolean isPlain(Serializer serializer) {
        return serializer instanceof ElementsSerializer || serializer instanceof EntriesSerializer;
    }

    /** Returns whether a value is a JDK collection or map that accepts contents, or a view of one. */
    static boolean isMutable(@Nullable Object value) {
        if (!(value instanceof Collection<?> || value instanceof Map<?, ?>)) {
            return false;
        }
        Object backing = backing(value);
        Serializer serializer = Serializers.of(backing);
        if (isPlain(serializer)) {
            return true;
        }
        // A set that is backed by a map accepts contents, unless it is a key set without a value for new keys.
        return serializer.isView(backing)
                && !(backing instanceof KeySetView<?, ?> keys && keys.getMappedValue() == null);
    }

    /**
     * Returns the collection behind all views, or the object itself. It stops at a set that is backed by a map, since a
     * map has another kind of contents.
     */
    static Object backing(Object existing) {
        if (Serializers.of(existing) instanceof Views view) {
            Object behind = view.shown(existing);
            boolean isSameFamily = (behind instanceof Map<?, ?>) == (existing instanceof Map<?, ?>);
            return isSameFamily ? backing(behind) : existing;
        }
        return existing;
    }

    /** Like {@link #backing(Object)}, for a saved object. */
    int backing(int slot) {
        if (!(loader.serializer(stored.typeOf(slot)) instanceof Views)) {
            return slot;
        }
        List<Long> behind = new ArrayList<>(1);
        stored.valueSkipper().object(stored, slot, behind::add);
        boolean isSameFamily = behind.size() == 1 && isMap(stored.slot(behind.get(0))) == isMap(slot);
        return isSameFamily ? backing(stored.slot(behind.get(0))) : slot;
    }

    private boolean isMap(int slot) {
        return Map.class.isAssignableFrom(loader.serializer(stored.typeOf(slot)).type());
    }

    /** Returns whether a plain collection, or a list of {@code Arrays.asList}, can be filled from a record. */
    boolean canTake(int slot, Object existing, Serializer current) {
        Serializer savedWith = loader.serializer(stored.typeOf(slot));
        if (!isPlain(current)) { // A list of Arrays.asList, whose size is fixed.
            return savedWith == current && savedSize(slot) == ((List<?>) existing).size();
        }
        if (!isPlain(savedWith)
                || savedWith.descriptor().contents() != current.descriptor().contents()) {
            return false;
        }
        return !(existing instanceof BlockingQueue<?> queue) || savedSize(slot) <= capacity(queue);
    }

    private static long capacity(BlockingQueue<?> queue) {
        return (long) queue.size() + queue.remainingCapacity();
    }

    /** Counts the elements of a saved collection, without its changes by key. */
    private int savedSize(int slot) {
        ByteInput in = stored.atFields(slot);
        stored.valueSkipper().fields(stored.typeOf(slot).descriptor, in, /* numbers= */ null);
        int size = skipElements(in);
        for (StoredGraph.Chunk each : stored.chunks(slot)) {
            size += each.kind() == DescriptorTable.MORE ? skipElements(stored.input(each)) : 0;
        }
        return size;
    }

    /** Advances to the end of the input, and returns the number of elements passed. */
    private int skipElements(ByteInput in) {
        int count = 0;
        for (; !in.atEnd(); count++) {
            stored.valueSkipper().skip('L', in, /* numbers= */ null);
        }
        return count;
    }

    /** Schedules a copy of a recovered collection into a constructed one. Returns false if that cannot take it. */
    boolean copyLater(@Nullable Object recovered, @Nullable Object constructed) {
        if (recovered == null || constructed == null || !isMutable(constructed) || filled.contains(recovered)) {
            return false;
        }
        Object target = backing(constructed);
        if (!hasOnlyContents(recovered) || !canReceive(target, recovered)) {
            return false;
        }
        loader.noteDiffersFromStored(); // No checkpoint has the constructed collection.
        Object earlier = sources.putIfAbsent(target, recovered);
        // Several fields may share the target, but it can take the contents of only one saved collection.
        return earlier == null || backing(earlier) == backing(recovered);
    }

    /** Returns whether a copy of an object's elements or entries loses none of its data. */
    private static boolean hasOnlyContents(Object recovered) {
        Descriptor saved = Serializers.of(recovered).descriptor();
        // A version above 0 means a codec or a library's serialized form, which may hold more than the elements.
        return saved.kind() != Kind.OBJECT
                && !(recovered instanceof Record)
                && (saved.version() == 0 || saved.isFixed());
    }

    /**
     * Returns whether a constructed collection accepts such contents, and neither it nor the map behind it already
     * represents a saved one. A blocking queue is excluded, since it may lack the capacity.
     */
    private boolean canReceive(Object target, Object recovered) {
        boolean isSameFamily =
                target instanceof Map<?, ?> ? recovered instanceof Map<?, ?> : recovered instanceof Collection<?>;
        return isSameFamily
                && !(target instanceof BlockingQueue<?>)
                && !filled.contains(target)
                && !filled.contains(Serializers.of(target).shown(target));
    }

    /** Performs the copies. The recovered collections must be complete. */
    @SuppressWarnings("unchecked") // The contents were saved from the same field.
    void copyContents() {
        for (Map.Entry<Object, Object> each : sources.entrySet()) {
            boolean isComplete;
            if (each.getKey() instanceof Map<?, ?> target) {
                Map<?, ?> source = (Map<?, ?>) each.getValue();
                target.clear();
                ((Map<Object, Object>) target).putAll(source);
                isComplete = target.size() == source.size();
            } else {
                Collection<Object> target = (Collection<Object>) each.getKey();
                Collection<?> source = (Collection<?>) each.getValue();
                target.clear();
                target.addAll(source);
                isComplete = target.size() == source.size();
            }
            if (!isComplete) { // The target has treated some keys as equal.
                loader.collapsed.add(Serializers.of(each.getKey()).descriptor().name());
            }
        }
        sources.clear();
    }
}
