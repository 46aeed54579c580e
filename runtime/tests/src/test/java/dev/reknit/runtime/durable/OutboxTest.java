package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A message that a journaled call adds to an outbox is delivered once the call is durable, and again after a crash
 * until its delivery is recorded.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
public class OutboxTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** The messages that all processes have delivered. */
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    private final Outbox.Handler<String> tell = told::add;

    @Checkpointed(name = "letters")
    public static final class Letters extends Shelf {
        private final Outbox<String> letters;

        public Letters(Outbox.Handler<String> handler) {
            super("main");
            letters = new Outbox<>(handler);
        }

        public Letters(Outbox.Handler<String> handler, int maxAttempts) {
            super("main");
            letters = new Outbox<>(handler, maxAttempts);
        }

        @Journaled
        void retryAll(boolean fails) {
            letters.deadLetters().forEach(each -> letters.retry(each.id()));
            if (fails) {
                throw new IllegalStateException("not retried after all");
            }
        }

        @Journaled
        public void write(String text, boolean fails) {
            things().put(text, "written");
            letters.add(text);
            if (fails) {
                throw new IllegalStateException("not written after all");
            }
        }
    }

    private List<String> told(int count) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(told.take());
        }
        return texts;
    }

    /** Returns when all messages are delivered and their delivery is recorded. */
    private static void awaitEmpty(Letters letters) {
        while (letters.letters.size() > 0) {
            Thread.onSpinWait();
        }
        DurableObject durable = Objects.requireNonNull(DurableObject.of(letters));
        durable.lock().lock();
        long last = durable.journal().last();
        durable.lock().unlock();
        durable.store().storage().awaitDurable(last);
    }

    @Test
    void messageOfATransaction_isDeliveredOnceDurable_andNeverAfterARollback() throws Exception {
        World world = new World(disk);
        Letters letters = new Letters(tell);
        Stock stock = new Stock("main");
        assertThatThrownBy(() -> Depot.run(() -> {
                    letters.write("never", false);
                    throw new IllegalStateException("later");
                }))
                .hasMessage("later");
        Depot.run(() -> {
            letters.write("sent", false);
            stock.add("nut", 1);
        });
        assertThat(told(1)).containsExactly("sent");
        awaitEmpty(letters);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World next = new World(disk)) {
            assertThat(new Letters(tell).things()).containsOnlyKeys("sent");
            assertThat(new Stock("main").goods()).containsEntry("nut", 1L);
        }
        assertThat(told).isEmpty();
    }

    @Test
    void messages_areDeliveredInOrderAndOnceAcrossCrashesAndCheckpoints() throws Exception {
        for (int run = 0; run < 4; run++) {
            World world = new World(disk);
            Letters letters = new Letters(tell);
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
            for (int i = 0; i < 5; i++) {
                letters.write(run + "." + i, false);
                if (i == run) {
                    Checkpoints.checkpoint(letters);
                }
            }
            int now = run;
            assertThat(told(5)).containsExactly(now + ".0", now + ".1", now + ".2", now + ".3", now + ".4");
            awaitEmpty(letters);
            world.crash(disk, NOTHING_UNSAFE_KEPT);
        }
        try (World world = new World(disk)) {
            Letters letters = new Letters(tell);
            assertThat(letters.things()).hasSize(20);
            awaitEmpty(letters);
        }
        assertThat(told).isEmpty();
    }

    @Checkpointed(name = "drafts", journal = JournalMode.CALLS)
    static final class Drafts {
        private final Outbox<String> letters;

        /** Is copied by each call, so that replay cannot compare it. */
        private final StringBuilder draft = new StringBuilder();

        Drafts(Outbox.Handler<String> handler) {
            letters = new Outbox<>(handler, 1);
        }

        @Journaled
        public void write() {
            List.of("good", "bad 0", "bad 1").forEach(letters::add);
        }
    }

    @Test
    void commandLogging_replaysOutcomes_withoutReportingThemAsCalls() {
        World world = new World(disk);
        Drafts drafts = new Drafts(this::rejectBad);
        drafts.write();
        Objects.requireNonNull(drafts.letters.delivery()).await();
        assertThat(drafts.letters.drop(drafts.letters.deadLetters().get(0).id()))
                .isTrue();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World next = new World(disk)) {
            Drafts recovered = new Drafts(tell);
            assertThat(recovered.draft).isEmpty();
            assertThat(recovered.letters.deadLetters())
                    .extracting(Outbox.DeadLetter::message)
                    .containsExactly("bad 1");
            assertThat(next.events(RecoveryEvent.Diverged.class)).isEmpty();
            assertThat(next.events(RecoveryEvent.Uncompared.class))
                    .extracting(RecoveryEvent.Uncompared::method)
                    .containsExactly("Drafts.write()");
        }
    }

    @Test
    void failedCall_deliversNothing() throws Exception {
        try (World world = new World(disk)) {
            Letters letters = new Letters(tell);
            assertThatThrownBy(() -> letters.write("one", true)).hasMessage("not written after all");
            letters.write("two", false);
            assertThat(told(1)).containsExactly("two");
            awaitEmpty(letters);
        }
        assertThat(told).isEmpty();
    }

    /** The process crashes while the handler runs, with and without a checkpoint that contains the message. */
    @Test
    void undeliveredMessage_isDeliveredByTheNextProcess() throws Exception {
        for (boolean saved : new boolean[] {false, true}) {
            World before = new World(disk);
            Semaphore begun = new Semaphore(0);
            Semaphore never = new Semaphore(0);
            Letters letters = new Letters(text -> {
                begun.release();
                never.acquire();
            });
            letters.write("one", false);
            letters.write("two", false);
            begun.acquire();
            if (saved) {
                Checkpoints.checkpoint(letters);
            }
            before.crash(disk, NOTHING_UNSAFE_KEPT);
            World after = new World(disk);
            Letters again = new Letters(tell);
            assertThat(told(2)).containsExactly("one", "two");
            awaitEmpty(again);
            after.crash(disk, NOTHING_UNSAFE_KEPT);
            never.release(2);
        }
        assertThat(told).isEmpty();
    }

    @Test
    void handlerThrows_getsTheSameMessageAgainBeforeTheNext() throws Exception {
        int[] failures = {1};
        try (World world = new World(disk)) {
            Letters letters = new Letters(text -> {
                if (failures[0]-- > 0) {
                    throw new java.io.IOException("no route");
                }
                told.add(text);
            });
            letters.write("one", false);
            letters.write("two", false);
            assertThat(told(2)).containsExactly("one", "two");
            assertThat(world.events(StoreEvent.Undelivered.class))
                    .singleElement()
                    .satisfies(each -> assertThat(each.outbox()).isEqualTo("letters"));
            awaitEmpty(letters);
        }
    }

    @Test
    void perRequestObject_deliversItsMessagesBeforeItIsReleased() {
        Thread request = Thread.currentThread();
        try (World world = new World(disk)) {
            for (int i = 0; i < 3; i++) {
                Letters letters = new Letters(text -> {
                    while (request.isAlive() && request.getState() != Thread.State.TIMED_WAITING) {
                        Thread.yield();
                    }
                    told.add(text);
                });
                letters.write("letter " + i, false);
                Checkpoints.release(letters);
            }
            assertThat(told).containsExactly("letter 0", "letter 1", "letter 2");
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    private void rejectBad(String text) {
        told.add(text);
        if (text.startsWith("bad")) {
            throw new IllegalArgumentException("no such address");
        }
    }

    private static void awaitIdle(Letters letters) {
        Objects.requireNonNull(letters.letters.delivery()).await();
    }

    @Test
    void newMessages_doNotShortenTheBackoff() {
        VirtualTime time = VirtualTime.manual();
        try (World world = new World(World.open(disk.open()), time)) {
            Letters letters = new Letters(this::rejectBad);
            for (int i = 0; i < 200; i++) {
                letters.write("bad " + i, false);
                awaitIdle(letters);
                time.advance(Duration.ofMillis(30));
            }
            assertThat(told).containsExactly("bad 0", "bad 0", "bad 0");
        }
    }

    @Test
    void attemptLimit_countsAcrossCrashes_andUnblocksLaterMessages() {
        for (int run = 0; run < 3; run++) {
            World world = new World(World.open(disk.open()), VirtualTime.manual());
            Letters letters = new Letters(this::rejectBad, 3);
            if (run == 0) {
                letters.write("bad", false);
                letters.write("good", false);
            }
            awaitIdle(letters);
            assertThat(world.events(StoreCode.OUTBOX_DEAD_LETTER)).hasSize(run / 2);
            if (run == 2) {
                assertThat(letters.letters.deadLetters())
                        .containsExactly(new Outbox.DeadLetter<>(
                                world.value(StoreCode.OUTBOX_DEAD_LETTER, "id"),
                                "bad",
                                3,
                                "java.lang.IllegalArgumentException: no such address"));
            }
            world.crash(disk, NOTHING_UNSAFE_KEPT);
        }
        assertThat(told).containsExactly("bad", "bad", "bad", "good");
    }

    @Test
    void deadLetters_areRetriedAndDroppedDurably() {
        for (boolean checkpoint : new boolean[] {false, true}) {
            World first = new World(disk);
            Letters failing = new Letters(this::rejectBad, 1);
            List.of("bad 0", "bad 1", "bad 2").forEach(each -> failing.write(each, false));
            awaitEmpty(failing);
            List<Outbox.DeadLetter<String>> dead = failing.letters.deadLetters();
            if (checkpoint) {
                Checkpoints.checkpoint(failing);
            }
            first.crash(disk, NOTHING_UNSAFE_KEPT);
            told.clear();

            World second = new World(disk);
            Letters letters = new Letters(tell);
            assertThatThrownBy(() -> letters.retryAll(true)).hasMessage("not retried after all");
            assertThat(letters.letters.deadLetters()).isEqualTo(dead);
            assertThat(letters.letters.drop(dead.get(1).id())).isTrue();
            assertThat(letters.letters.retry(dead.get(1).id())).isFalse();
            assertThat(letters.letters.retry(dead.get(2).id())).isTrue();
            letters.retryAll(false);
            awaitEmpty(letters);
            second.crash(disk, NOTHING_UNSAFE_KEPT);

            try (World third = new World(disk)) {
                Letters recovered = new Letters(tell);
                awaitEmpty(recovered);
                assertThat(recovered.letters.deadLetters()).isEmpty();
                assertThat(third.events(RecoveryEvent.Diverged.class)).isEmpty();
            }
            assertThat(told).containsExactly("bad 2", "bad 0");
        }
    }

    @Test
    void attemptLimitBelowOne_isRejected() {
        assertThatThrownBy(() -> new Outbox<>(tell, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    private static Letters undeliverable() {
        Letters letters = new Letters(text -> {
            throw new java.io.IOException("no route");
        });
        letters.write("one", false);
        return letters;
    }

    @Test
    void releaseWhileTheHandlerThrows_isReported_andTheNextInstanceDelivers() {
        try (World world = new World(disk)) {
            Checkpoints.release(undeliverable());
            assertThat(world.value(StoreCode.OUTBOX_NOT_DRAINED, "outbox")).isEqualTo("letters");
            assertThat(world.value(StoreCode.OUTBOX_NOT_DRAINED, "messages")).isEqualTo("1");
            Checkpoints.release(new Letters(tell));
            assertThat(told).containsExactly("one");
        }
    }

    @Test
    @Tag("integration")
    void unreferencedObject_isRetainedForTheNextAttempt() {
        try (World world = new World(World.open(disk.open()), VirtualTime.manual())) {
            WeakReference<Letters> letters = new WeakReference<>(undeliverable());
            while (world.events(StoreEvent.Undelivered.class).isEmpty()) {
                Thread.yield();
            }
            for (int i = 0; i < 5; i++) {
                System.gc();
            }
            assertThat(letters.refersTo(null)).isFalse();
        }
    }

    @Test
    void messageOutsideOfAJournaledCall_isRejectedWithTheRemedy() {
        try (World world = new World(disk)) {
            Letters letters = new Letters(tell);
            assertThatThrownBy(() -> letters.letters.add("x"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("@Journaled");
            assertThatThrownBy(() -> letters.within(() -> letters.letters.add("x")))
                    .isInstanceOf(IllegalStateException.class);
            assertThat(Stores.of(world.environment()).open()).hasSize(1);
        }
        assertThat(told).isEmpty();
    }
}
