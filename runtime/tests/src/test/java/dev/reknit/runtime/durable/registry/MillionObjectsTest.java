package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.event.StoreCode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many keyed objects in a small heap, changed by 16 threads of processes that are killed. */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
@Tag("integration")
class MillionObjectsTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int OBJECTS = SLOW ? 1_000_000 : 3_000;
    private static final int ROUNDS = SLOW ? 4 : 1;
    private static final int LOG_BYTES = SLOW ? 64 << 20 : 128 << 10;

    @TempDir
    Path folder;

    private final Random random = new Random(Long.getLong("reknit.seed", System.nanoTime()));
    private final int[] acknowledged = new int[OBJECTS];

    @Test
    void killedProcesses_loseNothingAndUseBoundedDisk() throws Exception {
        Arrays.fill(acknowledged, 1);
        assertThat(run("create", 1, (key, count) -> acknowledged[key]++)).isOne();
        for (int round = 0; round < ROUNDS; round++) {
            int calls = OBJECTS / 4 + random.nextInt(OBJECTS / 8);
            assertThat(run("change", calls, (key, count) -> acknowledged[key]++))
                    .isGreaterThanOrEqualTo(calls);
            if (SLOW) { // A short run may be killed before any compaction has ended.
                List<File> files = List.of(folder.toFile().listFiles());
                assertThat(files).hasSizeLessThan(200);
                assertThat(files.stream().mapToLong(File::length).sum()).isLessThan(2L * LOG_BYTES + 200L * OBJECTS);
            }
        }

        AtomicLong unacknowledged = new AtomicLong();
        int read = run("read", OBJECTS, (key, count) -> {
            assertThat(count).as("tab %d", key).isGreaterThanOrEqualTo(acknowledged[key]);
            unacknowledged.addAndGet(count - acknowledged[key]);
        });
        assertThat(read).isEqualTo(OBJECTS);
        assertThat(unacknowledged).hasValueLessThanOrEqualTo((long) ROUNDS * TabUser.THREADS);
    }

    /** Kills a process after some results; returns how many it has printed. */
    private int run(String mode, int killAfter, BiConsumer<Integer, Long> results)
            throws IOException, InterruptedException {
        Process process = start(mode);
        int count = 0;
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = line.split(" ");
                if (words.length == 4 && words[0].equals("tab")) {
                    results.accept(Integer.valueOf(words[1]), Long.valueOf(words[2]));
                    if (++count == killAfter) {
                        process.toHandle().destroyForcibly(); // Leaves the output to be read.
                    }
                } else {
                    assertThat(line).doesNotContain(StoreCode.COMPACTION_FAILED.name());
                    System.err.println(line);
                }
            }
        } finally {
            int unused = process.destroyForcibly().waitFor();
        }
        return count;
    }

    private Process start(String mode) throws IOException {
        ChildJvm jvm = ChildJvm.java()
                .shortLived(!SLOW)
                .options("-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-Dreknit.store.default.folder=" + folder);
        if (!SLOW) {
            jvm.options(
                    "-Dreknit.store.default.segmentBytes=65536",
                    "-Dreknit.store.default.cacheBytes=1000000",
                    "-Dreknit.store.default.maxLogBytes=" + LOG_BYTES);
        }
        return jvm.main(TabUser.class, mode, OBJECTS, random.nextLong())
                .redirectErrorStream(true)
                .start();
    }
}
