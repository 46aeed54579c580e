package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A call that returns normally after its timeout keeps its result if it has changed state, since a retry would repeat
 * the change. Otherwise it times out. Each nested class is an application for which this rule must be right.
 */
@ReknitTest
class LateResultsTest {
    private static final Duration LATE = Duration.ofSeconds(2);

    static class Outbox {
        @Ephemeral
        private int mails;

        private boolean sent;

        @Retry(maxRetries = 2)
        @Timeout(1_000)
        @Checkpointed
        void send(VirtualTime time) {
            if (!sent) {
                mails++;
                time.advance(LATE);
                sent = true;
            }
        }
    }

    @Test
    void flagSetAfterALateMail_sendsOneMail_andWarnsOnce(VirtualTime time, RecordedEvents events) {
        for (int i = 0; i < 2; i++) {
            Outbox outbox = new Outbox();
            outbox.send(time);

            assertThat(outbox.mails).isEqualTo(1);
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        }
        assertThat(events.of(Notice.class))
                .filteredOn(each -> each.eventCode() == RuntimeCode.LATE_RESULT_KEPT)
                .hasSize(1);
    }

    static class Prices {
        private final AtomicInteger copied = new AtomicInteger();
        private final List<Integer> known = new ArrayList<>(List.of(1));

        @Timeout(1_000)
        @Fallback(fallbackMethod = "listPrice")
        @Checkpointed
        int price(String article) {
            List<Integer> found = new ArrayList<>(known);
            int[] sum = {0};
            try {
                Environment.current().clock().sleep(LATE.toNanos());
            } catch (InterruptedException stop) {
                found.add(copied.get());
                sum[0] += found.size();
            }
            return sum[0];
        }

        private int listPrice(String article) {
            return 995;
        }
    }

    @Test
    void readThatCatchesTheInterrupt_getsItsFallback() {
        assertThat(new Prices().price("tea")).isEqualTo(995);
    }

    @Checkpointed
    static class Payments {
        @Ephemeral
        private int charges;

        private int recorded;

        @Retry(maxRetries = 2)
        @Timeout(1_000)
        @Journaled
        void pay(VirtualTime time) {
            charges++;
            time.advance(LATE);
            recorded++;
        }
    }

    @Test
    void lateJournaledPayment_isChargedAndRecordedOnce(Environment environment, VirtualTime time, @TempDir Path store) {
        environment.configuration().set("reknit.store.default.folder", store.toString());
        environment.configuration().set("Timeout/discardLateResult", "true"); // It does not concern a journaled call.
        Payments payments = new Payments();

        payments.pay(time);

        assertThat(List.of(payments.charges, payments.recorded)).containsExactly(1, 1);
    }

    static class Import {
        private int cursor;

        @Retry(maxRetries = 5, jitter = 0)
        @Timeout(1_000)
        @Checkpointed
        void run(VirtualTime time) {
            while (cursor < 10 && !Thread.currentThread().isInterrupted()) {
                time.advance(Duration.ofMillis(400));
                cursor++;
            }
        }
    }

    @Test
    void loopThatStopsAtTheInterrupt_returnsEarly(VirtualTime time) {
        Import loop = new Import();

        loop.run(time);

        assertThat(loop.cursor).isEqualTo(3);
    }

    @Test
    void loopThatStopsAtTheInterrupt_finishesWithTheProperty(Environment environment, VirtualTime time) {
        environment.configuration().set(Import.class.getName() + "/run/Timeout/discardLateResult", "true");
        Import loop = new Import();

        loop.run(time);

        assertThat(loop.cursor).isEqualTo(10);
    }

    static class Part {
        private int count;

        @Checkpointed
        void increment() {
            count++;
        }
    }

    static class Parts {
        private final Map<String, List<Integer>> nested = new HashMap<>(Map.of("a", new ArrayList<>()));
        private final Set<Integer> linked = new LinkedHashSet<>();
        private final int[] array = new int[1];
        private final List<Part> parts = new ArrayList<>(List.of(new Part()));
        private final AtomicInteger copied = new AtomicInteger();
        private Set<Integer> keys = Set.of();

        @Ephemeral
        private final Part service = new Part();

        private List<Integer> wrapper = List.of();

        /** Creates a view only for the case that needs it, since any write counts as a change beside a view. */
        Parts(int which) {
            if (which == 5) {
                keys = ConcurrentHashMap.newKeySet();
            } else if (which == 9) {
                wrapper = Collections.synchronizedList(new ArrayList<>());
            }
        }

        @Timeout(1_000)
        @Checkpointed
        void change(int which) {
            switch (which) {
                case 0 -> nested.get("a").add(1);
                case 1 -> linked.add(1);
                case 2 -> array[0]++;
                case 3 -> parts.get(0).count++;
                case 4 -> copied.incrementAndGet();
                case 5 -> keys.add(1);
                case 6 -> service.increment();
                case 7 -> nested.values().iterator().next().add(1);
                case 8 -> nested.entrySet().iterator().next().setValue(List.of());
                case 9 -> wrapper.add(1);
                default -> {}
            }
            ((VirtualTime) Environment.current().clock()).advance(LATE);
        }

        @Timeout(1_000)
        @Checkpointed
        void change(Part argument, VirtualTime time) {
            argument.count++;
            time.advance(LATE);
        }
    }

    static IntStream parts() {
        return IntStream.range(0, 10);
    }

    @ParameterizedTest
    @MethodSource("parts")
    void changeOfAnyPart_keepsTheResult_butNotThatOfTheNextCall(int which) {
        Parts parts = new Parts(which);

        parts.change(which);

        assertThatThrownBy(() -> parts.change(-1)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void changeOfAnArgument_keepsTheResult(VirtualTime time) {
        Part argument = new Part();

        new Parts(0).change(argument, time);

        assertThat(argument.count).isEqualTo(1);
    }

    static class Counter {
        private final List<Integer> last = new ArrayList<>(List.of(0));
        private int count;

        @Timeout(600_000)
        @Checkpointed
        void increment() {
            count++;
            last.set(0, 1);
        }

        @Timeout(600_000)
        void incrementInTwoCalls() {
            incrementWithoutTimeout();
        }

        @Checkpointed
        void incrementWithoutTimeout() {
            count++;
            last.set(0, 1);
        }

        @Timeout(1)
        @Checkpointed
        void awaitInterrupt(boolean changes) {
            List<Integer> temporary = new ArrayList<>();
            temporary.add(changes ? count++ : 0);
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        }
    }

    @Test
    void onTheSystemClock_onlyAChangeKeepsTheResult() {
        try (Environment.Binding ignored = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null).bind()) {
            Counter counter = new Counter();

            counter.awaitInterrupt(true);

            assertThatThrownBy(() -> counter.awaitInterrupt(false)).isInstanceOf(TimeoutException.class);
            assertThat(counter.count).isEqualTo(1);
        }
    }

    /** The comparison leaves out what earlier tests have enabled in this JVM; alone, both calls allocate nothing. */
    @Test
    void successfulCall_allocatesNothingToRecordItsChanges() {
        try (Environment.Binding ignored = Environment.system().bind()) {
            Counter counter = new Counter();

            assertThat(bytesPerCall(counter::increment)).isEqualTo(bytesPerCall(counter::incrementInTwoCalls));
        }
    }

    private static long bytesPerCall(Runnable call) {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 10; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 5_000; i++) {
                call.run();
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / 5_000);
        }
        return least;
    }
}
