package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.stored.ValueSkipper;
import dev.reknit.runtime.encoding.types.StateReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@linkplain dev.reknit.runtime.encoding splices} that another process has saved to a live deque, linked
 * map or linked set, which has no access by index. That is possible if they are at the ends of a deque, or if they only
 * remove keys, replace values or append. Otherwise {@link PatchEntries} refills the collection. Used once.
 */
final class OrderedSplices implements PieceTable.Observer {
    private final Object collection;
    private final ValueSkipper valueSkipper;
    private final boolean isMap;
    private final List<Splice> splices = new ArrayList<>(2);

    /** The size of the collection after the splices so far. */
    private int size;
    /** Whether all splices so far can be applied to the live collection, without refilling it. */
    private boolean areAllDirect = true;

    /** The replacement of a range of elements. A map with {@code replacesValuesOnly} keeps its keys. */
    private record Splice(
            ByteInput removed, int removedCount, ByteInput added, boolean isAtEnd, boolean replacesValuesOnly) {}

    private OrderedSplices(Object collection, ValueSkipper valueSkipper, int size) {
        this.collection = collection;
        this.valueSkipper = valueSkipper;
        this.isMap = collection instanceof Map;
        this.size = size;
    }

    /** Returns null if the collection is of another kind. */
    static @Nullable OrderedSplices of(Object collection, Serializer serializer, ValueSkipper valueSkipper) {
        if (collection instanceof LinkedHashMap<?, ?> map && serializer instanceof EntriesSerializer) {
            return new OrderedSplices(map, valueSkipper, map.size());
        }
        boolean isOrdered = collection instanceof Deque || collection instanceof LinkedHashSet;
        return isOrdered && serializer instanceof ElementsSerializer
                ? new OrderedSplices(collection, valueSkipper, ((Collection<?>) collection).size())
                : null;
    }

    @Override
    public void splice(int index, ByteInput removed, ByteInput added) {
        List<ByteBuffer> before = readAndCheckKeys(removed);
        List<ByteBuffer> after = readAndCheckKeys(added);
        boolean isAtEnd = index + before.size() == size;
        boolean keepsKeys = isMap && before.equals(after);
        areAllDirect &= isAtEnd || (collection instanceof Deque ? index == 0 : after.isEmpty() || keepsKeys);
        // At the end, the entries can be removed and appended again, which is correct in an access-ordered map too.
        boolean replacesValuesOnly = keepsKeys && !isAtEnd;
        splices.add(new Splice(removed, before.size(), added, isAtEnd, replacesValuesOnly));
        size += after.size() - before.size();
    }

    /**
     * Returns the encoded keys or elements. Clears {@link #areAllDirect} if a hashed key is a numbered object, whose
     * hash code may have changed together with the collection.
     */
    private List<ByteBuffer> readAndCheckKeys(ByteInput elements) {
        List<ByteBuffer> keys = new ArrayList<>();
        for (ByteInput in = new ByteInput(elements.bytes, elements.at, elements.end); !in.atEnd(); ) {
            areAllDirect &= collection instanceof Deque || in.bytes[in.at] != Tag.OBJECT;
            keys.add(valueSkipper.reference(in));
            if (isMap) {
                valueSkipper.skip('L', in, /* numbers= */ null);
            }
        }
        return keys;
    }

    /**
     * Returns whether {@link #apply} is possible.
     *
     * @param edited the encoded collection after the splices
     */
    boolean isDirect(PieceTable edited) {
        if (isMap && splices.stream().anyMatch(Splice::replacesValuesOnly)) {
            ByteInput fields = edited.fields();
            int _ = fields.signedInt(); // Skips the size. The next field says whether the map is access-ordered.
            return areAllDirect && !fields.bool(); // In an access-ordered map, replacing a value would move its key.
        }
        return areAllDirect;
    }

    @SuppressWarnings("unchecked") // The elements are those that the collection has in the other process.
    void apply(StateReader reader) {
        for (Splice each : splices) {
            List<@Nullable Object> added = read(each.added, reader, /* skipsValues= */ false);
            if (collection instanceof Deque<?> deque) {
                apply((Deque<@Nullable Object>) deque, each, added);
                continue;
            }
            Collection<?> keys = collection instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) collection;
            if (!each.replacesValuesOnly) {
                read(each.removed, reader, /* skipsValues= */ isMap)
                        .forEach(key -> keys.remove(PatchEntries.checkedKey(collection, key)));
            }
            // The keys and values of a map alternate.
            for (int i = 0; i < added.size(); i += isMap ? 2 : 1) {
                Object key = PatchEntries.checkedKey(collection, added.get(i));
                if (collection instanceof Map<?, ?> map) {
                    ((Map<@Nullable Object, @Nullable Object>) map).put(key, added.get(i + 1));
                } else {
                    ((Collection<@Nullable Object>) collection).add(key);
                }
            }
        }
    }

    private static void apply(Deque<@Nullable Object> deque, Splice splice, List<@Nullable Object> added) {
        for (int i = 0; i < splice.removedCount; i++) {
            Object _ = splice.isAtEnd ? deque.removeLast() : deque.removeFirst();
        }
        for (int i = 0; i < added.size(); i++) {
            if (splice.isAtEnd) {
                deque.addLast(added.get(i));
            } else {
                deque.addFirst(added.get(added.size() - 1 - i));
            }
        }
    }

    private List<@Nullable Object> read(ByteInput elements, StateReader reader, boolean skipsValues) {
        List<@Nullable Object> read = new ArrayList<>();
        StateReader.Place place = reader.leave();
        reader.enter(elements.bytes, elements.at, elements.end, /* slotOfObject= */ -1);
        reader.begin(StoredClass.NONE);
        while (!reader.atEnd()) {
            read.add(reader.takeReference());
            if (skipsValues) {
                valueSkipper.skip('L', reader, /* numbers= */ null);
            }
        }
        reader.goBack(place);
        return read;
    }
}
