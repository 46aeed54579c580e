package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.state.collections.TrackedHashSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes the JDK's collectors create tracked collections, whose changes are logged without a copy. In a call that is or
 * may be replayed, the collectors are left unchanged, because a replay is verified by a hash that covers every tracked
 * collection that the call fills.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class NewCollectors {
    private NewCollectors() {}

    /**
     * Returns an equivalent collector that creates a tracked container. Returns {@code plain} itself if its container
     * has no tracked equivalent, or if the current call may be replayed.
     */
    @SuppressWarnings("unchecked")
    public static <T, A, R> Collector<T, A, R> tracked(Collector<T, A, R> plain) {
        // Only a call that may be replayed has inputs, which are its recorded time and randomness.
        Supplier<?> tracked = CurrentCall.inputsOfThread() == null
                ? trackedEquivalent(plain.supplier().get().getClass())
                : null;
        return tracked == null
                ? plain
                : Collector.of(
                        (Supplier<A>) tracked,
                        plain.accumulator(),
                        plain.combiner(),
                        plain.finisher(),
                        plain.characteristics().toArray(Collector.Characteristics[]::new));
    }

    /** As {@link Collectors#groupingBy(Function)}, with tracked groups. */
    public static <T, K> Collector<T, ?, Map<K, List<T>>> groupingBy(Function<? super T, ? extends K> classifier) {
        Collector<T, ?, List<T>> group = tracked(Collectors.<T>toList());
        return Collectors.groupingBy(classifier, group);
    }

    private static @Nullable Supplier<?> trackedEquivalent(Class<?> container) {
        if (container == ArrayList.class) {
            return TrackedArrayList::new;
        }
        if (container == HashSet.class) {
            return TrackedHashSet::new;
        }
        return container == HashMap.class ? TrackedHashMap::new : null;
    }
}
