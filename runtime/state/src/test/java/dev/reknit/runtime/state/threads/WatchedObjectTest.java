package dev.reknit.runtime.state.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.Capture;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import java.lang.invoke.MethodHandles;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A change within a window is the call's. Any other stands for the write of another thread. */
class WatchedObjectTest {
    private final AtomicLong tickets = new AtomicLong();

    private static final class Watch {
        final List<SavedContents<?, ?>> copy;
        final WatchedObject watched;
        long clock;

        Watch(Object object) {
            Capture capture = new Capture(
                    new CaptureLayouts(MethodHandles.lookup()),
                    Collections.newSetFromMap(new IdentityHashMap<>()),
                    true);
            capture.root(object, "object");
            copy = capture.finish().contents();
            watched = new WatchedObject(copy);
        }

        void window(String method, Runnable write) {
            window(watched.slots.get(0), method, write);
        }

        void window(WatchedSlot slot, String method, Runnable write) {
            slot.observe(++clock, "");
            slot.openWindows++;
            write.run();
            slot.observe(++clock, method);
            slot.openWindows--;
        }

        boolean revert() {
            watched.observe(++clock);
            return watched.revert(copy, 0);
        }
    }

    @Test
    void foreignWriteBeforeTheOwn_stays() {
        Watch watch = new Watch(tickets);
        tickets.set(5);
        watch.window("incrementAndGet", tickets::incrementAndGet);

        assertThat(watch.revert()).isTrue();
        assertThat(tickets).hasValue(5);
    }

    @Test
    void foreignWriteAfterTheOwn_isAConflict() {
        Watch watch = new Watch(tickets);
        watch.window("incrementAndGet", tickets::incrementAndGet);
        tickets.incrementAndGet();

        assertThat(watch.revert()).isFalse();
        assertThat(tickets).hasValue(2);
    }

    @Test
    void moreChangeThanTheMethodCanMake_isAConflict() {
        Watch watch = new Watch(tickets);
        watch.window("incrementAndGet", () -> tickets.addAndGet(2));

        assertThat(watch.revert()).isFalse();
        assertThat(tickets).hasValue(2);
    }

    @Test
    void queue_losesOnlyTheOwnElement() {
        Queue<String> jobs = new LinkedBlockingQueue<>(List.of("old"));
        Watch watch = new Watch(jobs);
        jobs.add("foreign");
        watch.window("add", () -> jobs.add("own"));

        assertThat(watch.revert()).isTrue();
        assertThat(jobs).containsExactly("old", "foreign");
    }

    @Test
    void concurrentMap_isSeparatedByKey() {
        Map<String, Integer> counts = new ConcurrentHashMap<>(Map.of("own", 1));
        Watch watch = new Watch(counts);
        watch.window(
                Objects.requireNonNull(watch.watched.slotOf("own", ++watch.clock)), "put", () -> counts.put("own", 2));
        counts.put("foreign", 3);

        assertThat(watch.revert()).isTrue();
        assertThat(counts).isEqualTo(Map.of("own", 1, "foreign", 3));
    }
}
