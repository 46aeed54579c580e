package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.history.Timeline;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap that reads a journal retained for backups does not depend on the objects that have come and gone. */
@Tag("integration")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class RetainedJournalHeapTest {
    private static final int WORKERS = 20;
    private static final int SESSIONS_PER_WORKER = 50;
    private static final int LIVE = WORKERS * SESSIONS_PER_WORKER;

    @TempDir
    Path folder;

    /** Each request creates a session, makes one journaled call, and removes an older session. */
    private static CompletableFuture<Void> serve(int from, int to) {
        return CompletableFuture.allOf(IntStream.range(0, WORKERS)
                .mapToObj(worker -> Application.start(() -> {
                    for (int i = from + worker; i < to; i += WORKERS) {
                        Account.get("s" + i).add("request " + i);
                        if (i >= LIVE) {
                            Checkpoints.remove(Account.class, "s" + (i - LIVE));
                        }
                    }
                }))
                .toArray(CompletableFuture[]::new));
    }

    @ParameterizedTest(name = "{0} sessions")
    @ValueSource(ints = {3 * LIVE, 9 * LIVE})
    void indexes_retainNoRemovedSession(int sessions) throws IOException {
        Path store = folder.resolve("store");
        try (Application application =
                new Application("folder=" + store, "backup.to=" + folder.resolve("backups"), "backup.every=1h")) {
            Account.get("first").add("request");
            Backups.now();
            serve(0, sessions).join();
            Checkpoints.compact(Stores.DEFAULT);
        }

        try (DiskFolder files = DiskFolder.open(store)) {
            StoreView view = StoreView.of(files, null);
            StoreIndex index = new StoreIndex(view);
            AtomicInteger records = new AtomicInteger();
            AtomicInteger entries = new AtomicInteger();
            index.build(file -> {}, (position, type, data) -> {
                records.incrementAndGet();
                entries.accumulateAndGet(index.log().size(), Math::max);
            });

            assertThat(records).as("the journal is retained").hasValueGreaterThan(sessions);
            assertThat(entries).hasValueLessThan(2 * LIVE);
            assertThat(Timeline.ofPresent(view).objects()).hasSizeLessThan(2 * LIVE);
            StoreInventory inventory = StoreInventory.of(view);
            assertThat(inventory).extracting("names", MAP).hasSizeLessThan(2 * LIVE);
        }
        assertThat(Application.command(0, "log", store.toString()))
                .contains("s0")
                .doesNotContain("object 1");
    }

    /** Makes a backup beside requests, after some sessions. A failed request or backup ends it with an error. */
    static final class Service {
        public static void main(String[] arguments) {
            int sessions = Integer.parseInt(arguments[0]);
            Account.get("first").add("request");
            Backups.now();
            serve(0, sessions).join();
            CompletableFuture<Void> beside = serve(sessions, sessions + 20 * LIVE);
            Backups.now();
            beside.join();
            Backups.now();
            Reknit.shutdown();
        }
    }

    @Test
    void backupAfterAMillionSessions_fitsIntoASmallHeap() throws Exception {
        assumeTrue(Boolean.getBoolean("reknit.slow"));
        int sessions = 1_000_000;
        Path backups = folder.resolve("backups");
        Path restored = folder.resolve("restored");
        String prefix = "-Dreknit.store.default.";

        run(smallHeap()
                .options(prefix + "folder=" + folder.resolve("store"))
                .options(prefix + "backup.to=" + backups, prefix + "backup.every=1h")
                .main(Service.class, sessions));
        run(smallHeap().main(dev.reknit.cli.Reknit.class, "restore", backups, "--to", restored));
        run(smallHeap().main(dev.reknit.cli.Reknit.class, "verify", restored));

        try (Application application = new Application("folder=" + restored)) {
            int end = sessions + 20 * LIVE;
            assertThat(Checkpoints.keys(Account.class)).hasSize(LIVE + 1);
            for (int i = end - LIVE; i < end; i++) {
                assertThat(Account.get("s" + i).lines()).isEqualTo(List.of("request " + i));
            }
        }
    }

    private static ChildJvm smallHeap() {
        return ChildJvm.java().shortLived(false).options("-Xmx64m", "-XX:+ExitOnOutOfMemoryError");
    }

    private static void run(ProcessBuilder program) throws IOException, InterruptedException {
        Process process = program.redirectErrorStream(true).start();
        try {
            List<String> output = process.inputReader().lines().toList();
            assertThat(process.waitFor()).as("%s", output).isZero();
            assertThat(output).noneMatch(each -> each.contains("ERROR"));
        } finally {
            process.destroyForcibly();
        }
    }
}
