package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.StateCaptureException;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.checkpoint.LostCheckpointsTest;
import dev.reknit.runtime.journal.StoredArguments;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each journaled or atomic call that changes state writes its changes to the journal. An object's records form a chain,
 * so that recovery detects a missing one.
 */
@Timeout(60)
class RedoJournalTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    @Checkpointed(name = "book", keep = 3)
    static final class Book {
        @Key
        private final String key;

        private final Map<String, Object> entries = new TreeMap<>();

        Book(String key) {
            this.key = key;
        }

        @Journaled
        void put(String name, Object value) {
            entries.put(name, value);
        }

        @Journaled(durability = Durability.ASYNC)
        void putQuickly(String name, Object value) {
            entries.put(name, value);
        }

        @Journaled
        void register(String name, String password) {
            entries.put(name, password.length());
        }

        @Journaled(arguments = true)
        void audit(String reason, int level) {}

        @Journaled
        boolean has(String name) {
            return entries.containsKey(name);
        }

        void putUnlogged(String name, Object value) {
            entries.put(name, value);
        }

        @Atomic
        static void putBoth(Book one, Book other, String suffix) {
            one.put("both", "first" + suffix);
            other.put("both", "second" + suffix);
        }
    }

    static final class Service {
        @Checkpointed
        void failAfter(Runnable steps) {
            steps.run();
            throw new IllegalStateException("rolled back");
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void journaledAndAtomicCalls_writeOneSmallRecordEach() {
        Book one = new Book("one");
        Book other = new Book("other");
        Book.putBoth(one, other, "");

        List<ByteBuffer> records = recordsOf(() -> {
            one.put("a", 1);
            Book.putBoth(one, other, "!");
        });

        assertThat(records).allMatch(each -> each.remaining() <= 100);
        assertThat(records)
                .map(CommitRecord::read)
                .map(each -> each.method() + each.sections().size())
                .containsExactly("Book.put1", "Book.putBoth2");
    }

    @Test
    void callWithoutChanges_writesNothing_butWaitsForEarlierCalls() {
        Book book = new Book("one");
        book.put("a", 1);

        assertThat(recordsOf(() -> {
                    book.putQuickly("b", 2);
                    assertThat(book.has("b")).isTrue();
                }))
                .hasSize(1);
        assertThat(afterCrash("one").entries).containsOnlyKeys("a", "b");
    }

    @Test
    void arguments_areStoredOnRequestOnly() {
        Book book = new Book("one");
        book.register("ann", "swordfish");

        CommitRecord audit =
                CommitRecord.read(recordsOf(() -> book.audit("year end", 2)).get(0));

        assertThat(StoredArguments.of(audit).method().parameters()).containsExactly("reason", "level");
        assertThat(contents()).contains("year end").doesNotContain("swordfish");
    }

    @Test
    void unsaveableChange_isRolledBack_andLeavesLaterCallsAlone() {
        Book book = new Book("one");
        book.put("a", 1);
        List<Object> list = new ArrayList<>(List.of((Runnable) () -> {}));

        assertThatThrownBy(() -> book.put("b", list)).isInstanceOf(StateCaptureException.class);
        book.put("c", 3);
        list.clear();
        book.put("d", list);

        assertThat(afterCrash("one").entries).isEqualTo(book.entries).hasToString("{a=1, c=3, d=[]}");
    }

    @Test
    void unsaveableValueInARemovedPart_doesNotFailCalls() {
        Book book = new Book("one");
        List<Object> list = new ArrayList<>();
        book.put("a", list);
        book.put("a", 1);

        list.add((Runnable) () -> {});
        book.put("b", 2);

        assertThat(afterCrash("one").entries).hasToString("{a=1, b=2}");
    }

    @Test
    void changesLargerThanARecord_areCommittedTogether() {
        String text = "long".repeat(5_000);
        Book one = new Book("one");
        Book.putBoth(one, new Book("other"), text);
        one.put("a", 1);

        assertThat(afterCrash("one").entries).isEqualTo(Map.of("a", 1, "both", "first" + text));
        assertThat(new Book("other").entries).isEqualTo(Map.of("both", "second" + text));
    }

    @Test
    void rollbackOfAnEnclosingCall_keepsTheCommitsOfOtherThreads() {
        Book book = new Book("one");

        assertThatThrownBy(() -> new Service().failAfter(() -> {
                    book.put("mine", 1);
                    CompletableFuture.runAsync(() -> book.put("theirs", 2), task -> new Thread(task).start())
                            .join();
                }))
                .hasMessage("rolled back");

        assertThat(afterCrash("one").entries).containsOnlyKeys("theirs");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000})
    void lostCheckpoint_isReplacedByTheLog_alsoWithUnloggedChangesAndARestart(int length) {
        Book book = new Book("one");
        book.putUnlogged("base", "x".repeat(50_000));
        Checkpoints.checkpoint(book);
        book.putUnlogged("unlogged", new ArrayList<>(List.of("y".repeat(length))));
        Checkpoints.checkpoint(book);
        String newest = Snapshot.file(store().snapshots().get(1).number());
        book = afterCrash("one");
        book.put("alias", book.entries.get("unlogged"));

        world.crash(disk, 0);
        LostCheckpointsTest.Loss.FILE_MISSING.befall(disk, newest);
        world = new World(disk);

        assertThat(new Book("one").entries).isEqualTo(book.entries);
    }

    @Test
    void log_isNotPrunedBeyondTheNewestCheckpoint() {
        Book book = new Book("one");
        book.put("a", 1);
        for (int i = 0; i < 20; i++) {
            store().append(200, to -> to.put(new byte[500]), Durability.SYNC);
        }

        Checkpoints.checkpoint(book);

        assertThat(store().first())
                .isLessThanOrEqualTo(store().snapshots().get(0).position() + 1);
    }

    @Test
    void gapInTheChain_failsRecovery() {
        Book book = new Book("one");
        book.put("a", 1);
        book.put("b", 2);
        long lost = store().durable();
        book.put("c", 3);
        store().erase((position, type, data) -> position == lost ? ByteBuffer.allocate(0) : null);

        assertThatThrownBy(() -> afterCrash("one"))
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContaining("skipEntries = " + (lost + 1));
    }

    @Test
    void deletion_erasesOneObjectFromASharedRecord() {
        Book.putBoth(new Book("one"), new Book("other"), " secret");

        Checkpoints.delete(Book.class, "one");

        assertThat(contents()).doesNotContain("first secret");
        assertThat(afterCrash("other").entries).containsEntry("both", "second secret");
        assertThat(new Book("one").entries).isEmpty();
    }

    @Test
    void replacedParts_areNotKeptInMemory() {
        Book book = new Book("one");
        book.put("a", new byte[100_000]);
        WeakReference<Object> replaced = new WeakReference<>(book.entries.get("a"));
        book.put("a", 1);
        book.put("a", 2);

        System.gc();

        assertThat(replaced.get()).isNull();
        assertThat(book.has("a")).isTrue();
    }

    private Store store() {
        return Stores.of(world.environment()).named(Stores.DEFAULT);
    }

    /** Runs calls, and returns the records that they append, which must all be commits. */
    private List<ByteBuffer> recordsOf(Runnable calls) {
        long from = store().durable() + 1;
        calls.run();
        List<ByteBuffer> records = new ArrayList<>();
        store().read(from, (position, type, data) -> {
            assertThat(type).isEqualTo(RecordType.COMMIT);
            records.add(ByteBuffer.allocate(data.remaining()).put(data).flip());
        });
        return records;
    }

    private String contents() {
        return disk.files().values().stream()
                .map(each -> new String(each, StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }

    private Book afterCrash(String key) {
        world.crash(disk, 0);
        world = new World(disk);
        return new Book(key);
    }
}
