package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.Values;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands show the runs that have left the heap like any others. */
@Tag("integration")
class ArchivedRunsCommandTest {
    private static final int RUNS = 130;

    @TempDir
    Path root;

    @Test
    void lists_areTheSame_beforeAndAfterTheMove() {
        String folder = root.resolve("store").toString();
        open(folder, store -> {
            for (int i = 0; i < RUNS; i++) {
                end(store, i);
            }
            store.inbox()
                    .send(new RunStore.Message(
                            new UUID(1, 1), "order", "k7", "late", 1, 2, Values.PLAIN.encode("gift")));
        });
        List<String> inShards = views(folder);
        assertThat(String.join("", inShards)).contains("k129", "paid 7", "gift");

        open(folder, store -> {
            store.archiveAt(1);
            for (int shard = 0; store.archive(); shard++) {
                if (shard == 8) { // Some cells are then in a pack, and some in the journal.
                    Checkpoints.compact("default");
                }
            }
        });
        assertThat(views(folder)).isEqualTo(inShards);
        assertThat(reknit("verify", folder)).doesNotContain("damage");
    }

    private static void end(RunStore store, int number) {
        StoredRun run = store.begin(
                new StoredRun(
                        "order", "k" + number, UUID.randomUUID(), 1, RunState.RUNNING, number, 0, 0, 1, 0, false, ""),
                new StoredRecord(
                        0, 0, Kind.START, "", 0, 0, "", Values.PLAIN.encode(new Object[] {"", new Object[0]})));
        StoredRecord last = new StoredRecord(1, 0, Kind.END, "", number, 0, "", Values.PLAIN.encode("paid " + number));
        store.release(run, number % 10 == 0 ? RunState.CANCELLED : RunState.DONE, Long.MAX_VALUE / 2, "", last);
    }

    private static List<String> views(String folder) {
        return Stream.of(
                        "list",
                        "list --state cancelled",
                        "list --key-contains 12",
                        "show order k7 --values",
                        "messages --values")
                .map(each -> reknit(Stream.concat(Stream.of("runs", folder, "--json"), Stream.of(each.split(" ")))
                        .toArray(String[]::new)))
                .toList();
    }

    private static void open(String folder, Consumer<FolderRunStore> work) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder);
        try (Environment.Binding here = environment.bind();
                FolderRunStore store = new FolderRunStore("default")) {
            work.accept(store);
        } finally {
            Stores.of(environment).close();
        }
    }

    private static String reknit(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(Reknit.run(out, out, arguments)).as("%s", text).isZero();
        return text.toString();
    }
}
