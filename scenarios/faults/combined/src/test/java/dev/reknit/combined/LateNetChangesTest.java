package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A late call times out if it has reverted its writes. */
@ReknitTest
class LateNetChangesTest {
    static class Counter {
        private int count;

        @Checkpointed
        void add(int amount) {
            count += amount;
        }
    }

    static class Desk extends Counter {
        private boolean busy;
        private String status = "idle";
        private final int[] slots = new int[1_000];
        private final Set<String> keys = ConcurrentHashMap.newKeySet();
        private final List<Collection<String>> pending =
                List.of(new HashSet<>(), keys, new ArrayList<>(), new ArrayDeque<>());

        @Timeout(1_000)
        @Checkpointed
        void late(Runnable body) {
            body.run();
            ((VirtualTime) Environment.current().clock()).advance(Duration.ofSeconds(2));
        }

        @Checkpointed
        void setAndReset() {
            busy = !busy;
            String before = status;
            status = "busy";
            slots[1]++;
            add(1);
            add(-1);
            slots[1]--;
            status = before;
            busy = !busy;
        }

        @Timeout(60_000)
        @Checkpointed
        List<String> newList() {
            List<String> list = new ArrayList<>();
            list.add("tea");
            return list;
        }
    }

    private final Desk desk = new Desk();

    private void assertTimesOut(Runnable body) {
        assertThatThrownBy(() -> desk.late(body)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void fieldsAndElementsThatAreReset_areNoChange() {
        assertTimesOut(desk::setAndReset);
    }

    @Test
    void changeBesideAReset_keepsTheResult() {
        for (Runnable change : List.<Runnable>of(
                () -> desk.add(1), () -> desk.status = "closed", () -> desk.slots[1]++, () -> desk.slots[2]++)) {
            desk.late(() -> {
                change.run();
                desk.setAndReset();
            });
        }

        assertThat(desk.slots).startsWith(0, 1, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void elementThatIsRemovedAgain_isNoChange(int which) {
        Collection<String> pending = desk.pending.get(which);

        assertTimesOut(() -> {
            pending.add("tea");
            pending.remove("tea");
        });
        desk.late(() -> pending.add("tea"));
        assertTimesOut(() -> pending.removeIf(String::isEmpty));
        desk.late(() -> {
            pending.add("rice");
            pending.remove("tea");
            pending.remove("rice");
        });
    }

    @Test
    void changeThatAnotherThreadReverts_keepsTheResult() {
        Counter stock = new Counter();

        desk.late(() -> {
            stock.add(-1);
            CompletableFuture.runAsync(() -> stock.add(1), task -> new Thread(task).start())
                    .join();
        });
        for (Collection<String> jobs : desk.pending) {
            desk.late(() -> {
                jobs.add("tea");
                CompletableFuture.runAsync(jobs::clear, task -> new Thread(task).start())
                        .join();
            });
        }

        assertThat(stock.count).isZero();
    }

    @Checkpointed
    static class Diary {
        private final List<Calendar> days = new ArrayList<>();

        void add() {
            days.add(Calendar.getInstance());
        }

        @Timeout(1_000)
        void postpone(boolean changes) {
            (changes ? days.get(0) : Calendar.getInstance()).add(Calendar.DATE, 1);
            ((VirtualTime) Environment.current().clock()).advance(Duration.ofSeconds(2));
        }
    }

    @Test
    void temporaryJdkObjectOfADurableObject_isNoChange(Environment environment, @TempDir Path store) {
        environment.configuration().set("reknit.store.default.folder", store.toString());
        Diary diary = new Diary();
        diary.add();

        diary.postpone(true);

        assertThatThrownBy(() -> diary.postpone(false)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void changeOfTheListOfAnEarlierCall_keepsTheResult() {
        List<String> earlier = desk.newList();
        Iterator<String> cursor = earlier.iterator();

        desk.late(() -> {
            desk.newList().add(cursor.next());
            cursor.remove();
        });

        assertThat(earlier).isEmpty();
    }
}
