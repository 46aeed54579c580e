package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cluster.internal.raft.LogFiles;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * While objects are overwritten through one member, the heap, the snapshots and the Raft log of all members level off.
 */
@Timeout(1800)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Tag("integration")
class BoundedGrowthTest {
    private static final int OBJECTS = 10_000;
    private static final int THREADS = 32;
    private static final long MB = 1 << 20;

    private TestCluster cluster;

    @BeforeEach
    void startAll(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, TestMember.members("a", "b", "c"), each -> each.set("cacheBytes", "16000000"))
                .startAll();
    }

    @AfterEach
    void endAll() {
        cluster.close();
    }

    /** A round writes 10 MB to each member. The members share this JVM, so their heaps are measured together. */
    @Test
    void tenThousandObjects_levelOffInHeapSnapshotAndLog() throws Exception {
        long settled = 0;
        for (int round = 0; round < 5; round++) {
            String text = String.valueOf(round).repeat(1_000);
            overwrite(text);
            for (String each : TestCluster.NAMES) {
                Checkpoints.checkpoint(cluster.object(each));
                long snapshot = largestSnapshot(each);
                System.out.printf(
                        "round %d, %s: snapshot %d kB, log %d kB%n", round, each, snapshot >> 10, log(each) >> 10);
                assertThat(snapshot).isBetween(10 * MB, 14 * MB);
                assertThat(log(each)).isLessThan(20 * MB);
                assertThat(cluster.member(each).cart("user" + round).text()).isEqualTo(text);
                assertThat(cluster.member(each).events(ClusterEvent.Diverged.class))
                        .isEmpty();
            }
            System.gc();
            long heap =
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            System.out.printf("round %d: heap %d MB%n", round, heap / MB);
            settled = round < 2 ? Math.max(settled, heap) : settled;
            assertThat(heap).isLessThan(settled + 40 * MB);
        }
    }

    private void overwrite(String text) throws Exception {
        List<Callable<Object>> writes = IntStream.range(0, OBJECTS)
                .<Callable<Object>>mapToObj(i -> () -> {
                    cluster.member("a").cart("user" + i).write(text);
                    return null;
                })
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Object> each : threads.invokeAll(writes)) {
                each.get();
            }
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void largeDocument_doesNotFillTheLog() throws Exception {
        for (int i = 0; i < 150; i++) {
            cluster.member("a").cart("document").write(String.valueOf(i % 10).repeat((int) MB));
        }
        for (String each : TestCluster.NAMES) {
            Waiting.until(() -> log(each) < 52 * MB);
            // A snapshot that is written during a call also has the latest calls, of 1 MB each.
            assertThat(largestSnapshot(each)).isLessThan(5 * MB);
        }
    }

    private long log(String member) {
        return LogFiles.in(cluster.folder(member)).segments().values().stream()
                .mapToLong(each -> each.toFile().length())
                .sum();
    }

    private long largestSnapshot(String member) {
        return LogFiles.in(cluster.folder(member)).snapshots().keySet().stream()
                .mapToLong(each -> each.toFile().length())
                .max()
                .orElseThrow();
    }
}
