package dev.reknit.runtime.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compare-and-set of a member in a folder depends on how the operating system renames files. */
class FolderMemberRaceTest {
    private static final int WRITERS = 4;
    private static final int ROUNDS = Boolean.getBoolean("reknit.slow") ? 2_000 : 60;

    @Test
    void concurrentWriters_haveOneWinner(@TempDir Path folder) throws Exception {
        FolderMemberStore reader = new FolderMemberStore(folder);
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            for (int round = 0; round < ROUNDS; round++) {
                byte[] before = reader.read(1);
                List<Callable<Boolean>> writers = new ArrayList<>();
                for (byte writer = 0; writer < WRITERS; writer++) {
                    byte[] next = {writer, (byte) round};
                    writers.add(() -> new FolderMemberStore(folder).replace(1, before, next));
                }
                List<Boolean> won = new ArrayList<>();
                for (Future<Boolean> each : threads.invokeAll(writers)) {
                    won.add(each.get());
                }
                assertThat(won).as("round %d", round).containsOnlyOnce(true);
                assertThat(reader.read(1)).containsExactly(won.indexOf(true), round);
            }
        } finally {
            threads.shutdown();
        }
    }
}
