package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Waits, retention and sizes in a folder. */
class FolderSchedulingTest extends SchedulingSuite {
    private final VirtualTime time = VirtualTime.manual();

    @TempDir
    Path folder;

    @Override
    protected Environment environment() {
        Environment created = new Environment(time, time, new Random(1));
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }

    @Override
    protected void advance(Duration by) {
        time.advance(by);
    }

    @Override
    protected void awaitSleepers(int threads) throws InterruptedException {
        time.awaitSleepers(threads);
    }

    @Test
    @Tag("integration")
    void resumptionLimit_isTenThousand() throws Exception {
        resumptionsWithinTheLimit_continue(10_000);
        store.delete(store.find("script", "k"));
        script.code = () -> null;
        script.calls.clear();
        resumptionsAboveTheLimit_block_andCanBeCancelled();
    }

    @Test
    @Timeout(1800)
    @Tag("integration")
    void endedRuns_slowNoClaim() throws Exception {
        script.code = () -> Script.twice(1);
        bytesOfARun("warm-up");
        long before = bytesOfARun("before");
        StoredRecord start = store.history(store.find("script", "before0")).get(0);
        for (int ended = 0; ended < (SLOW ? 1_000_000 : 10_000); ended += 1000) {
            Script.commit(() -> Stream.generate(UUID::randomUUID)
                    .limit(1000)
                    .forEach(id -> store.begin(
                            new StoredRun(
                                    "script",
                                    id.toString(),
                                    id,
                                    1,
                                    RunState.DONE,
                                    0,
                                    Long.MAX_VALUE,
                                    0,
                                    1,
                                    0,
                                    false,
                                    ""),
                            start)));
        }
        assertThat(bytesOfARun("after")).isLessThan(before * 3 / 2);
    }

    /** Returns the median, because a table that grows costs much once. */
    private long bytesOfARun(String prefix) throws Exception {
        long[] bytes = new long[21];
        for (int i = 0; i < bytes.length; i++) {
            String key = prefix + i;
            long before = allocatedBytes();
            Workflows.start(() -> script.run(key, 1));
            store.release(store.claim(Set.of("script#1"), 32, true).get(0), RunState.WAITING, 0, "", null);
            script.run(key, 1);
            bytes[i] = allocatedBytes() - before;
        }
        Arrays.sort(bytes);
        return bytes[bytes.length / 2];
    }
}
