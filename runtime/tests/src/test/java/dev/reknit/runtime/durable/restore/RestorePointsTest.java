package dev.reknit.runtime.durable.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.Purse;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Restores of objects while the application runs.
 *
 * <p>A <i>partner</i> is an object that has shared a transaction with the restored one since the restore point. It is
 * restored too, so that no transaction is split.
 */
@Timeout(120)
public class RestorePointsTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    /** Returns a time that separates all earlier operations from all later ones. */
    public static Instant endOfMillisecond() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) {
            LockSupport.parkNanos(200_000);
        }
        return Instant.ofEpochMilli(now);
    }

    @Test
    void restore_includesPartners_survivesACrash_andCanBeUndone() {
        World world = new World(disk);
        List<Stock> all = stocks();
        all.forEach(each -> each.add("tea", 10));
        Checkpoints.checkpointAll();
        RestorePoint point = RestorePoints.create(all.get(0));
        Depot.move(all.get(1), all.get(2), "tea", 1);
        all.get(1).add("rice", 1);
        String good = all.toString();
        all.get(0).count(7);
        Depot.move(all.get(0), all.get(1), "tea", 2);
        all.get(1).count(3);
        String bad = all.toString();
        RestorePoints.Restored restored = RestorePoints.restore(all.get(0), point);
        assertThat(restored.objects()).extracting(Identity::key).containsExactly("north", "south");
        assertThat(all).hasToString(good);
        world.crash(disk, 1);
        try (World next = new World(disk)) {
            List<Stock> again = stocks();
            assertThat(again).hasToString(good);
            RestorePoints.restore(again.get(0), restored.undo());
            assertThat(again).hasToString(bad);
        }
    }

    @Checkpointed(name = "voucher", recoverFinals = true)
    static final class Voucher {
        private static int issued;
        private final int number = ++issued;
        private final List<Integer> series = List.of(number);
        private final int[] uses = new int[number];
        private final List<String> notes = new ArrayList<>();

        @Journaled
        void use(String note) {
            uses[0]++;
            notes.add(note);
        }

        @Override
        public String toString() {
            return number + " " + series + " " + uses[0] + "/" + uses.length + " " + notes;
        }
    }

    @Test
    void recoveredFinals_keepTheirSavedValuesThroughARestoreAndItsUndo() {
        Voucher.issued = 0;
        RestorePoint point;
        try (World ignored = new World(disk)) {
            Voucher voucher = new Voucher();
            voucher.use("a");
            point = RestorePoints.create(voucher);
        }
        World world = new World(disk);
        Voucher voucher = new Voucher();
        voucher.use("b");
        RestorePoint undo = RestorePoints.restore(voucher, point).undo();
        voucher.use("c");
        assertThat(voucher).hasToString("1 [1] 2/1 [a, c]");
        world.crash(disk, 1);
        try (World ignored = new World(disk)) {
            Voucher again = new Voucher();
            assertThat(again).hasToString("1 [1] 2/1 [a, c]");
            RestorePoints.restore(again, undo);
            assertThat(again).hasToString("1 [1] 2/1 [a, b]");
        }
    }

    private static List<Stock> stocks() {
        return List.of(new Stock("north"), new Stock("south"), new Stock("west"));
    }

    @Test
    void unrestorablePartner_rejectsTheWholeRestore() {
        try (World world = new World(disk)) {
            Stores.of(world.environment()).bind("purses", World.open(new SimulatedDisk().open()));
            Stock north = new Stock("north");
            Stock south = new Stock("south");
            north.add("tea", 9);
            Checkpoints.checkpoint(south);
            RestorePoint point = RestorePoints.create(north);
            Depot.move(north, south, "tea", 1);
            Checkpoints.release(south);
            assertThatThrownBy(() -> RestorePoints.restore(north, point))
                    .hasMessageEndingWith("Construct them first, and keep them: stock \"south\"");
            Purse purse = new Purse("ann");
            Depot.runLong(() -> {
                north.take("tea", 1);
                purse.add(1);
            });
            assertThatThrownBy(() -> RestorePoints.restore(north, point))
                    .hasMessageContaining("not in purses, which is outside of its store");
            assertThatThrownBy(() -> Depot.runLong(() -> RestorePoints.restore(north, point)))
                    .hasMessageContaining("do it after the call");
            assertThat(north.total()).isEqualTo(7);
        }
    }

    @Checkpointed(name = "desk", journal = JournalMode.CALLS)
    static final class Desk {
        static volatile boolean broken;
        private final List<String> letters = new ArrayList<>();
        private final Outbox<String> mails;

        Desk(BlockingQueue<String> sent) {
            mails = new Outbox<>(sent::add);
        }

        @Journaled
        synchronized void write(String letter) {
            if (broken) {
                throw new IllegalStateException("no ink");
            }
            letters.add(letter);
            mails.add(letter);
        }

        @Override
        public String toString() {
            return letters.toString();
        }
    }

    @Test
    void replayedCalls_sendNothing_andChangeNothingIfTheyFail() throws InterruptedException {
        BlockingQueue<String> sent = new LinkedBlockingQueue<>();
        try (World world = new World(disk)) {
            Desk desk = new Desk(sent);
            Checkpoints.checkpoint(desk);
            desk.write("a");
            Instant then = endOfMillisecond();
            desk.write("b");
            Desk.broken = true;
            try {
                assertThatThrownBy(() -> RestorePoints.restore(desk, then)).hasMessageContaining("no ink");
            } finally {
                Desk.broken = false;
            }
            assertThat(desk).hasToString("[a, b]");
            RestorePoints.restore(desk, then);
            desk.write("c");
            assertThat(List.of(sent.take(), sent.take(), sent.take())).containsExactly("a", "b", "c");
        }
        try (World world = new World(disk)) {
            assertThat(new Desk(sent)).hasToString("[a, c]");
        }
    }

    @Checkpointed(name = "tally")
    @Redundant(strategy = Strategy.VOTE)
    static final class Tally {
        private long sum;

        @Journaled
        long add(long more) {
            sum += more;
            return sum;
        }
    }

    @Test
    void replicas_areRestoredTogether() {
        try (World world = new World(disk)) {
            Tally tally = new Tally();
            Checkpoints.checkpoint(tally);
            tally.add(1);
            Instant then = endOfMillisecond();
            tally.add(10);
            RestorePoints.restore(tally, then);
            assertThat(tally.add(100)).isEqualTo(101);
        }
    }

    @Test
    void transactionsOfOtherThreads_areNeverSplit() {
        try (World world = new World(disk)) {
            List<Stock> all = stocks();
            all.forEach(each -> each.add("tea", 1_000));
            Checkpoints.checkpointAll();
            RestorePoint point = RestorePoints.of(all.get(0)).get(0);
            CompletableFuture<Void> moving = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 100; i++) {
                    Depot.move(all.get(i % 3), all.get((i + 1) % 3), "tea", 1 + i % 5);
                }
            });
            for (int i = 0; i < 10; i++) {
                RestorePoints.restore(all.get(0), point);
            }
            moving.join();
        }
        try (World world = new World(disk)) {
            assertThat(stocks().stream().mapToLong(Stock::total).sum()).isEqualTo(3_000);
        }
    }
}
