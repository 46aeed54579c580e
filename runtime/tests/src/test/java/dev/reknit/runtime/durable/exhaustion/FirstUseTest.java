package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.durable.exhaustion.Child.require;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** What happens when a process first uses its store. */
@Tag("integration")
class FirstUseTest {
    @Checkpointed
    static final class Counter {
        @Key
        private final String name;

        private int count;

        Counter(String name) {
            this.name = name;
        }

        @Journaled
        int add() {
            return ++count;
        }
    }

    @Test
    void burstOfVirtualThreads_isServed(@TempDir Path folder) throws Exception {
        Child.assertPasses(folder, "-Xmx512m", Burst.class, "cold");
    }

    static final class Burst {
        private static final int THREADS = 20_000;

        private Burst() {}

        public static void main(String[] arguments) {
            Child.run(() -> {
                int before = arguments[0].equals("cold")
                        ? 0
                        : Checkpoints.get(Counter.class, "c0").add();
                try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                    for (int i = 0; i < THREADS; i++) {
                        threads.execute(
                                () -> Checkpoints.get(Counter.class, "c0").add());
                    }
                }
                require(Checkpoints.get(Counter.class, "c0").add() == before + THREADS + 1, "calls are missing");
            });
        }
    }

    @Test
    void plainTest_leavesTheApplicationsStoreAlone_unlessItNamesALocation(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = data/shop\n");
        Path temporary = Files.createDirectory(folder.resolve("tmp"));

        assertThat(run(folder, "application")).endsWith("count 1");
        assertThat(run(folder, "test")).endsWith("count 1");
        assertThat(run(folder, "test", "-Dreknit.store.default.folder=own")).endsWith("count 1");
        assertThat(run(folder, "test", "-Dreknit.store.default.folder=own")).endsWith("count 3");

        assertThat(run(folder, "application")).endsWith("count 2");
        assertThat(temporary).isEmptyDirectory();
    }

    private static String run(Path folder, String role, String... options) throws Exception {
        Process process = ChildJvm.java()
                .options(options)
                .options("-Djava.io.tmpdir=" + folder.resolve("tmp"))
                .main(Shop.class, role)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        return printed.strip();
    }

    /** An application, and a test of it that has no annotation of Reknit. */
    static final class Shop {
        public static void main(String[] arguments) {
            if (arguments[0].equals("application")) {
                System.out.println("count " + new Counter("c").add());
                return;
            }
            SummaryGeneratingListener summary = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(Shop.class))
                                    .build(),
                            summary);
            require(
                    summary.getSummary().getTestsSucceededCount() == 1,
                    "" + summary.getSummary().getFailures());
        }

        @Test
        @DisabledIfSystemProperty(named = "reknit.slow", matches = ".*", disabledReason = "runs in a child JVM")
        void shutdown_actsAsARestart() {
            int count = new Counter("c").add();
            Reknit.shutdown();
            assertThat(new Counter("c").add()).isEqualTo(count + 1);
            System.out.println("count " + count);
        }
    }
}
