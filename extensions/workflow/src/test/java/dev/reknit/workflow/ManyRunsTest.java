package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Ended runs take no heap. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ManyRunsTest {
    private static final int RUNS = 1_000_000;
    private static final int THREADS = 8;

    @TempDir
    Path folder;

    @Test
    void millionRuns_finishIn64Megabytes_andKeepTheirOutcomes() throws Exception {
        assertThat(launch(RUNS)).endsWith("executed " + RUNS + ", stored " + RUNS + ", first paid order-0");
        assertThat(launch(1000)).endsWith("executed 0, stored " + RUNS + ", first paid order-0");
    }

    private String launch(int runs) throws Exception {
        Process child = ChildJvm.java()
                .shortLived(false)
                .options("-Xmx64m", "-XX:+ExitOnOutOfMemoryError", "-Dreknit.store.default.folder=" + folder)
                .main(Shop.class, runs)
                .redirectErrorStream(true)
                .start();
        try {
            String output = String.join("\n", child.inputReader().lines().toList());
            assertThat(child.waitFor()).as(output).isZero();
            assertThat(output).doesNotContain("WORKFLOW_");
            return output.lines()
                    .filter(each -> each.startsWith("executed"))
                    .findAny()
                    .orElse(output);
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Shop {
        private static final AtomicInteger EXECUTED = new AtomicInteger();

        @Workflow
        static String place(@Key String order) {
            EXECUTED.incrementAndGet();
            return "paid " + order;
        }

        public static void main(String[] args) throws InterruptedException {
            int runs = Integer.parseInt(args[0]);
            Workflows.serve(Shop.class);
            AtomicInteger next = new AtomicInteger();
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                threads.add(new Thread(() -> {
                    for (int order = next.getAndIncrement(); order < runs; order = next.getAndIncrement()) {
                        place("order-" + order);
                    }
                }));
            }
            threads.forEach(Thread::start);
            for (Thread each : threads) {
                each.join();
            }
            String first = place("order-0");
            long stored = Engines.stores().get("default").counts().stream()
                    .mapToLong(RunStore.Count::runs)
                    .sum();
            System.out.println("executed " + EXECUTED + ", stored " + stored + ", first " + first);
        }
    }
}
