package dev.reknit.runtime.state.codecs;

import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The codec for objects that hold a sequence of other objects: arrays, lists, queues, sets and references. */
public final class ElementsCodec<T> extends Codec<T, @Nullable Object[]> {
    private final Function<T, @Nullable Object[]> get;
    private final BiConsumer<T, @Nullable Object[]> set;
    private final Asks dependency;

    /** How a container depends on its elements, or on other objects. */
    enum Asks {
        /** No dependency: the sequence is the order of insertion. */
        NOTHING,
        /**
         * The container depends on the order or equality of its elements. An unchanged sequence shows that the
         * container is intact.
         */
        ORDER,
        /**
         * The container depends on the hash codes of its elements, so an element may be present and yet not be found.
         * The iteration order is unspecified.
         */
        HASH,
        /** The container does not depend on its elements, but on a backing collection that is restored separately. */
        SOURCE
    }

    private ElementsCodec(Function<T, @Nullable Object[]> get, BiConsumer<T, @Nullable Object[]> set, Asks dependency) {
        this.get = get;
        this.set = set;
        this.dependency = dependency;
    }

    /** Returns a codec for a fixed number of slots. */
    static <T> ElementsCodec<T> slots(Function<T, @Nullable Object[]> get, BiConsumer<T, @Nullable Object[]> set) {
        return new ElementsCodec<>(get, set, Asks.NOTHING);
    }

    /** Returns a codec for an immutable object that holds another object. */
    static <T> ElementsCodec<T> holder(Function<T, @Nullable Object> held) {
        return slots(object -> new @Nullable Object[] {held.apply(object)}, (object, _) -> {});
    }

    /**
     * Returns a codec that refills a list with one {@code addAll}, since some lists copy themselves on each addition.
     */
    static ElementsCodec<Collection<@Nullable Object>> list() {
        return new ElementsCodec<>(
                Collection::toArray,
                (list, saved) -> {
                    list.clear();
                    list.addAll(Arrays.asList(saved));
                },
                Asks.NOTHING);
    }

    /**
     * Returns a codec that refills a collection one element at a time, so that one failure does not lose the others.
     */
    static ElementsCodec<Collection<@Nullable Object>> collection(Asks dependency) {
        return new ElementsCodec<>(Collection::toArray, ElementsCodec::refill, dependency);
    }

    /** Returns a codec for a view of another collection, or an immutable collection. */
    static ElementsCodec<Collection<@Nullable Object>> view() {
        return new ElementsCodec<>(
                Collection::toArray,
                (view, saved) -> {
                    throw new IllegalStateException(
                            "it is a view of a collection that was changed and is reachable in no other way;"
                                    + " keep that collection in a field as well");
                },
                Asks.SOURCE);
    }

    private static void refill(Collection<@Nullable Object> collection, @Nullable Object[] saved) {
        collection.clear();
        Refill refill = new Refill();
        for (Object each : saved) {
            refill.attempt(() -> collection.add(each));
        }
        refill.finish();
    }

    @Override
    public @Nullable Object[] read(T object) {
        return get.apply(contentsOf(object));
    }

    @Override
    void write(T object, @Nullable Object[] saved) {
        set.accept(contentsOf(object), saved);
    }

    /** Returns whether the container still has the saved elements. A refilled hash table may have another order. */
    @Override
    boolean holds(T object, @Nullable Object[] saved, boolean wasRestored) {
        @Nullable Object[] now = get.apply(contentsOf(object));
        if (now.length != saved.length) {
            return false;
        }
        return switch (dependency) {
            case NOTHING, ORDER -> sameSequence(now, saved);
            case SOURCE -> sameSequence(now, saved) || (!(object instanceof List) && sameElements(now, saved));
            case HASH ->
                (sameSequence(now, saved) || (wasRestored && sameElements(now, saved)))
                        && Refill.allFound(saved, ((Collection<?>) contentsOf(object))::contains);
        };
    }

    @Override
    boolean matches(T object, @Nullable Object[] saved) {
        @Nullable Object[] now = get.apply(contentsOf(object));
        return now.length == saved.length && sameSequence(now, saved);
    }

    private static boolean sameSequence(@Nullable Object[] one, @Nullable Object[] other) {
        for (int i = 0; i < one.length; i++) {
            if (one[i] != other[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether both arrays contain the same objects, each the same number of times. */
    private static boolean sameElements(@Nullable Object[] one, @Nullable Object[] other) {
        Map<@Nullable Object, Integer> surplus = new IdentityHashMap<>();
        for (int i = 0; i < one.length; i++) {
            surplus.merge(one[i], 1, Integer::sum);
            surplus.merge(other[i], -1, Integer::sum);
        }
        return surplus.values().stream().allMatch(each -> each == 0);
    }

    @Override
    boolean rehashIfNeeded(T object) {
        if (dependency != Asks.HASH) {
            return false;
        }
        @Nullable Object[] now = get.apply(contentsOf(object));
        if (Refill.allFound(now, ((Collection<?>) contentsOf(object))::contains)) {
            return false;
        }
        set.accept(contentsOf(object), now);
        return true;
    }

    @Override
    public void references(@Nullable Object[] saved, References to) {
        for (int i = 0; i < saved.length; i++) {
            to.element(saved[i], i);
        }
    }

    @Override
    boolean dependsOnOthers() {
        return dependency != Asks.NOTHING;
    }

    public static boolean isSubsequence(Object[] part, Object[] whole) {
        int found = 0;
        for (int i = 0; i < whole.length && found < part.length; i++) {
            found += whole[i] == part[found] ? 1 : 0;
        }
        return found == part.length;
    }
}
