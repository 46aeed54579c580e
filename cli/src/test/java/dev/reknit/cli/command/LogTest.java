package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.cli.OrderBook;
import dev.reknit.cli.Shelf;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** The output of {@code reknit log} beyond what {@code docs/reference/cli.md} shows. */
@Timeout(60)
class LogTest {
    @TempDir
    Path folder;

    @BeforeEach
    void fill() {
        Shelf.fill(folder);
    }

    private List<Integer> positions(Object... options) throws Exception {
        Object[] arguments = new Object[options.length + 3];
        arguments[0] = "log";
        arguments[1] = folder;
        arguments[2] = "--json";
        System.arraycopy(options, 0, arguments, 3, options.length);
        Shelf.Said said = Shelf.run(arguments);
        assertThat(said.err()).isEmpty();
        ObjectMapper mapper = new ObjectMapper();
        return said.out()
                .lines()
                .map(each -> mapper.readTree(each).get("position").asInt())
                .toList();
    }

    /** Writes what the runtime writes when a call throws, and when the process is then killed. */
    private void append(RecordMaker... records) {
        try (FolderStore store = FolderStore.open(folder, Shelf.SETTINGS)) {
            for (RecordMaker each : records) {
                long unused = store.append(each.type, each.numbers, Durability.SYNC);
            }
        }
    }

    /** The type of a journal record, and the writer of its contents. */
    private record RecordMaker(int type, dev.reknit.runtime.store.RecordWriter numbers) {}

    /** The fixture has its five calls at the positions 7 to 16. Its run begins at 1 and ends at 18. */
    @Test
    void rangesByPositionAndTime_areInclusive() throws Exception {
        assertThat(positions()).containsExactly(1, 7, 8, 11, 12, 16, 18);
        assertThat(positions("--from", "8", "--to", "12")).containsExactly(8, 11, 12);
        assertThat(positions("--last", "2")).containsExactly(16, 18);
        assertThat(positions("--to", "16", "--last", "1")).containsExactly(16);
        assertThat(positions("--from", "2100-01-01T00:00:00Z")).isEmpty();
        assertThat(positions("--to", "2100-01-01T00:00:00Z")).hasSize(7);
        assertThat(positions("OrderBook", "spare")).containsExactly(1, 18);
        assertThat(Shelf.run("log", folder, "--last", "0").code()).isEqualTo(2);
        assertThat(Shelf.run("log", folder, "Bookshelf").err()).contains("There is no object Bookshelf");
    }

    @Test
    void rolledBackCallsAndFailedRuns_areMarked() {
        append(
                new RecordMaker(RecordType.ABORT, to -> to.putLong(2).putLong(16)),
                new RecordMaker(
                        RecordType.RUN, to -> to.put((byte) 1).putLong(0).putLong(5)),
                new RecordMaker(
                        RecordType.RUN, to -> to.put((byte) 1).putLong(1).putLong(7_200_000)));
        String out = Shelf.run("log", folder).out();
        assertThat(out)
                .contains("16  2026-11-21T21:00:00.000Z  com.acme.OrderBook \"main\" place(number = 14, item ="
                        + " \"tea\", amount = 1)  rolled back: mark at 20\n")
                .contains("\n20                            com.acme.OrderBook \"main\": the call at 16 was rolled"
                        + " back\n")
                .contains("\n21                            a run began\n")
                .contains("\n22                            a run began, after one that did not shut down cleanly\n");
        assertThat(Shelf.run("log", folder, "--json").out())
                .contains("\"happened\":false")
                .contains("\"call\":16");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--checkpoint", "3")
                        .out())
                .doesNotContain("after this checkpoint");
    }

    @Test
    void atomicCall_isOneLineWithItsObjects() {
        TransactionRecord unit = new TransactionRecord(
                TransactionRecord.Kind.DECIDED,
                new UUID(0, 0),
                0,
                "Bank.transfer(OrderBook,OrderBook)",
                List.of(),
                List.of(new TransactionRecord.Part(2, 16), new TransactionRecord.Part(99, 18)));
        append(new RecordMaker(RecordType.TRANSACTION, unit::write));
        assertThat(Shelf.run("log", folder, "OrderBook", "main").out())
                .endsWith("  atomic Bank.transfer(OrderBook,OrderBook): com.acme.OrderBook \"main\", object 99\n");
        assertThat(Shelf.run("log", folder, "--last", "1", "--json").out())
                .contains("\"type\":\"atomic\"")
                .contains("\"key\":\"main\"");
    }

    @Test
    void callsOfAnUndeclaredObject_areShownAsSuch() {
        append(new RecordMaker(
                RecordType.CALL,
                to -> to.putLong(99).putInt(0).putLong(0).putLong(0).putLong(0).putLong(0)));
        assertThat(Shelf.run("log", folder, "--last", "1").out())
                .contains("an unknown object a call (its declaration is in a pruned part of the journal)");
    }

    @Test
    void export_namesTheObjectsWhoseCallsItLeavesOut(@TempDir Path copy) {
        assertThat(Shelf.run("export", folder).err()).isEmpty();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(folder, Shelf.SETTINGS));
            OrderBook main = new OrderBook("main");
            main.place(15, "tea", 1);
            main.place(16, "tea", 1);
            new OrderBook("north").place(1, "salt", 1);
            assertThat(Shelf.run("copy", folder, copy.resolve("store")).code()).isZero();
        } finally {
            Stores.of(environment).close();
        }

        Shelf.Said said = Shelf.run("export", copy.resolve("store"));

        assertThat(said.out().lines()).hasSize(3).first().asString().contains("\"pendingCommands\":2");
        assertThat(said.err().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"main\"", "2 pending commands"),
                        line -> assertThat(line).contains("\"north\"", "1 pending command"),
                        line -> assertThat(line).contains("reknit checkpoint PID"));
        for (String each : List.of("show", "diff")) {
            assertThat(Shelf.run(each, copy.resolve("store"), "OrderBook", "main")
                            .out())
                    .contains("2 pending commands");
        }
        assertThat(Shelf.run("export", copy.resolve("store"), "OrderBook", "spare")
                        .err())
                .isEmpty();
    }

    @Test
    void show_reportsCallsThatAreNotInTheCheckpoint() {
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--checkpoint", "3")
                        .out())
                .endsWith("1 call after this checkpoint is in the journal: reknit log " + folder
                        + " com.acme.OrderBook main --from 13\n");
        assertThat(Shelf.run("show", folder, "OrderBook", "main").out()).doesNotContain("after this checkpoint");
    }
}
