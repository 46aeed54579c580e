package dev.reknit.workflow;

import static dev.reknit.workflow.Archives.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.Folder;
import dev.reknit.testkit.crash.CrashScenario;
import dev.reknit.testkit.crash.CrashSuite;
import dev.reknit.testkit.crash.SimulatedDisk;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moving ended runs out of the heap changes no answer of a folder store. */
@Tag("integration")
@Timeout(900)
class ArchiveTest {
    private static final List<RunState> ENDED = List.of(RunState.DONE, RunState.FAILED, RunState.CANCELLED);
    private static final List<String> ODD_KEYS = List.of("", " 1 ", "\0", "\ud7ff", "\ud800", "\ud83d\ude00", "\uffff");

    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void queries_haveTheSameAnswers_inTheHeapAndInTheArchive() throws Exception {
        List<Object> inHeap = new ArrayList<>();
        try (Folder folder = disk.open()) {
            Archives.open(folder, store -> {
                for (int i = 0; i < 120; i++) {
                    String key = i < ODD_KEYS.size() ? ODD_KEYS.get(i) : "k" + i;
                    Archives.end(store, i % 5 == 0 ? "a" : "a b", key, ENDED.get(i % 3), 1000 + i * 37 % 120, NEVER);
                }
                store.inbox().send(new Message(new UUID(1, 1), "a", "k10", "late", 1, 2, new byte[] {-7}));
                inHeap.addAll(answers(store));
                store.archive();
                assertThat(answers(store)).as("partly archived").isEqualTo(inHeap);
                Archives.archiveAll(store);
                Checkpoints.compact("default");
            });
            Archives.open(folder, store -> {
                assertThat(store.archive()).as("has runs in the heap").isFalse();
                assertThat(answers(store)).isEqualTo(inHeap);
            });
        }
    }

    private static List<Object> answers(RunStore store) {
        Operations reader = new Operations(store);
        List<Object> answers = new ArrayList<>();
        for (RunState state : Arrays.asList(null, RunState.DONE, RunState.FAILED, RunState.WAITING)) {
            for (boolean newestFirst : List.of(false, true)) {
                answers.add(inPages(reader, new Query("", state, "", 0, false, newestFirst, null)));
                answers.add(inPages(reader, new Query("a", state, "1", 0, false, newestFirst, null)));
                answers.add(inPages(reader, new Query("", state, "", 1100, false, newestFirst, null)));
            }
        }
        assertThat((List<?>) answers.get(0)).hasSize(120);
        for (StoredRun each : store.list(null, null, "", "", 200)) {
            assertThat(store.find(each.name(), each.key())).isEqualTo(each);
            answers.add(each);
            answers.add(reader.report(each.name(), each.key()));
            store.history(each).forEach(record -> answers.add(Arrays.toString(record.payload())));
        }
        reader.counts().forEach(each -> answers.add(each.name() + each.state() + each.runs()));
        answers.add(reader.recipients());
        answers.add(Arrays.toString(reader.pending("a", "k10", true).get(0).value()));
        return answers;
    }

    private static List<RunReader.Summary> inPages(RunReader reader, Query query) {
        List<RunReader.Summary> all = new ArrayList<>();
        for (var page = reader.search(query, 25); !page.isEmpty(); ) {
            all.addAll(page);
            page = reader.search(query.following(page.get(page.size() - 1).run()), 25);
        }
        return all;
    }

    @Test
    void purge_takesFullBatchesFromTheArchive_andLeavesNoCell() {
        Archives.open(disk.open(), store -> {
            for (int i = 0; i < 100; i++) {
                Archives.end(store, "a", "k" + i, RunState.DONE, i, i < 90 ? 0 : store.now() + 1000);
            }
            Archives.archiveAll(store);
            assertThat(Durables.of(Environment.current())
                            .known("default")
                            .context()
                            .pins())
                    .as("retained")
                    .isEmpty();
            for (int i = 0; i < 100; i += 10) {
                assertThat(store.delete(store.find("a", "k" + i))).isTrue();
            }
            assertThat(List.of(store.purge(40), store.purge(40), store.purge(40)))
                    .containsExactly(40, 40, 1);
            store.putAhead(() -> 1000);
            assertThat(store.purge(40)).isEqualTo(9);
            assertThat(store.counts()).isEmpty();
            assertThat(Checkpoints.keys(cellClass())).isEmpty();
        });
    }

    @Test
    void damagedBlock_stopsThePurgeOfNoOtherPage() throws Exception {
        try (Folder folder = disk.open()) {
            Archives.open(folder, store -> {
                for (int i = 0; i < 60; i++) {
                    Archives.end(store, "a", "k" + i, RunState.DONE, i, i + 1);
                    Archives.archiveAll(store);
                }
                Checkpoints.compact("default");
            });
        }
        disk.files().forEach((name, bytes) -> {
            if (name.endsWith(".snapshot")) {
                bytes[bytes.length / 2] ^= 0x55;
                disk.put(name, bytes);
            }
        });
        Archives.open(disk.open(), store -> {
            Archives.end(store, "a", "inHeap", RunState.DONE, 99, 0);
            store.putAhead(() -> 1000);
            int purged = store.purge(100);
            assertThat(purged).isBetween(30, 60);
            assertThat(store.purge(100)).isZero();
            assertThat(store.counts().stream().mapToLong(RunStore.Count::runs).sum())
                    .isEqualTo(61 - purged);
        });
    }

    @Test
    void longKeyAndLargeHistory_areArchived() {
        String key = "k".repeat(40_000);
        byte[] large = new byte[1 << 20];
        Arrays.fill(large, (byte) -1);
        Archives.open(disk.open(), store -> {
            Archives.end(store, "a", key, RunState.DONE, 1, NEVER);
            StoredRun run = store.find("a", key);
            for (int index = 2; index < 5; index++) {
                store.append(run, new StoredRecord(index, 0, StoredRecord.Kind.RESULT, "", 1, 0, "", large));
            }
            Archives.archiveAll(store);
            Checkpoints.compact("default");
            assertThat(Checkpoints.keys(cellClass())).hasSize(2);
            assertThat(store.history(run)).hasSize(5).last().matches(each -> Arrays.equals(each.payload(), large));
            assertThat(store.delete(run)).isTrue();
        });
    }

    private static Class<?> cellClass() {
        try {
            return Class.forName("dev.reknit.workflow.internal.ArchiveCell");
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void crashAtEachFileOperation_losesAndDuplicatesNoRun() {
        CrashSuite suite = CrashSuite.of(Moves::new).skipRepeatedStates();
        CrashSuite.Report report = StoreFixture.SLOW
                ? suite.secondCrashes(100).run()
                : suite.seeds(0, 1)
                        .operations(Integer.getInteger("reknit.operations", 17))
                        .secondCrashes(100_000)
                        .run();
        System.out.println(report);
        assertThat(report.operations()).isGreaterThan(20);
    }

    /** Moves runs into the archive, and takes them out by a message, a deletion and a purge. */
    private static final class Moves implements CrashScenario {
        /** Keys of one shard, so that they move together. */
        private static final List<String> KEYS = List.of("!", "1", "A", "Q");

        private static final String EXPIRING = "Q";

        private final Set<String> required = new HashSet<>();
        private final Set<String> gone = new HashSet<>();
        private boolean hasMessage;

        @Override
        public void work(Folder folder) {
            Archives.open(folder, store -> {
                for (String key : KEYS) {
                    Archives.end(store, "a", key, RunState.DONE, key.charAt(0), key.equals(EXPIRING) ? 0 : NEVER);
                    required.add(key);
                }
                Archives.archiveAll(store);
                store.inbox().send(new Message(new UUID(1, 1), "a", "1", "late", 1, 2, new byte[] {7}));
                hasMessage = true;
                Archives.archiveAll(store);
                Checkpoints.compact("default");
                remove("A", () -> store.delete(store.find("a", "A")));
                remove(EXPIRING, () -> store.purge(9));
            });
        }

        private void remove(String key, Runnable removal) {
            required.remove(key);
            removal.run();
            gone.add(key);
        }

        @Override
        public void recover(Folder folder) {
            Archives.open(folder, store -> {
                check(store);
                Archives.archiveAll(store);
                check(store);
            });
        }

        private void check(RunStore store) {
            List<StoredRun> runs = store.list(null, null, "", "", 9);
            List<StoredRun> ended =
                    runs.stream().filter(each -> each.state().hasEnded()).toList();
            assertThat(ended).allSatisfy(each -> assertThat(store.history(each)).hasSize(2));
            assertThat(ended.stream().map(StoredRun::key).toList())
                    .containsAll(required)
                    .noneMatch(gone::contains);
            assertThat(store.counts().stream().mapToLong(RunStore.Count::runs).sum())
                    .isEqualTo(runs.size());
            assertThat(store.index().search(new Query("", null, "", 0, false, true, null), 9))
                    .hasSameSizeAs(runs);
            if (hasMessage) {
                assertThat(store.inbox().list("a", "1")).hasSize(1);
            }
        }
    }
}
