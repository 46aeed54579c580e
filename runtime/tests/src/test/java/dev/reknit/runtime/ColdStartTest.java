package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The classes that a first use loads in a new JVM. They determine its time, and do not vary with the machine's load. */
@Tag("integration")
class ColdStartTest {
    @TempDir
    Path directory;

    static final class Begin {}

    static final class End {}

    static final class FirstCall {
        private static int attempts;

        @Retry(jitter = 0)
        @CircuitBreaker
        void call() throws IOException {
            if (attempts++ == 0) {
                throw new IOException("unavailable");
            }
        }
    }

    @Checkpointed
    static final class Counters {
        private final Map<String, Long> totals = new HashMap<>();

        @Journaled
        void add(String name) {
            totals.put(name, totals.getOrDefault(name, 0L) + 1);
        }
    }

    public static void main(String[] arguments) throws IOException {
        LoggerFactory.getLogger(ColdStartTest.class).info("started");
        new Begin();
        if (arguments[0].equals("call")) {
            new FirstCall().call();
        } else {
            new Counters().add("visits");
        }
        new End();
    }

    @Test
    void firstCall_loadsOnlyThePoliciesInUse() throws Exception {
        List<String> loaded = loadedBy("call");

        assertThat(loaded).contains("dev.reknit.runtime.retry.RetryLayer");
        assertThat(matching(
                        loaded,
                        "dev.reknit.runtime.(bulkhead|fallback|hedge|jmx|lock|ratelimit|redundancy|timeout.Timeout)"))
                .isEmpty();
        assertThat(matching(loaded, "javax.management|com.github.benmanes")).isEmpty();
        assertThat(matching(loaded, "java.lang.runtime.ObjectMethods"))
                .as("a record's generated equals, hashCode or toString")
                .isEmpty();
        assertThat(matching(loaded, "dev.reknit.*\\$\\$Lambda")).hasSizeLessThan(55);
        assertThat(matching(loaded, "dev.reknit")).hasSizeLessThan(300);
    }

    @Test
    void store_loadsOnlyTheSerializersInUse() throws Exception {
        for (String run : List.of("created", "recovered")) {
            List<String> loaded = loadedBy("store");

            assertThat(loaded).as(run).contains("dev.reknit.runtime.encoding.MutableCollections");
            assertThat(matching(
                            loaded, "dev.reknit.runtime.encoding.(Times|Holders|Comparators|Views|Former)\\$\\$Lambda"))
                    .as(run)
                    .isEmpty();
            assertThat(matching(
                            loaded, "javax.management.MBeanServerFactory|com.github.benmanes.caffeine.cache.Caffeine"))
                    .as(run)
                    .isEmpty();
        }
    }

    @Test
    void builtInPolicies_agreeWithTheirFactories() {
        for (BuiltInPolicy<?> each : BuiltInPolicy.ALL) {
            assertThat(each.factory().annotation()).isEqualTo(each.annotation());
            assertThat(each.factory().position()).isEqualTo(each.position());
        }
    }

    private static List<String> matching(List<String> classes, String beginning) {
        return classes.stream()
                .filter(each -> each.matches("(" + beginning + ").*"))
                .toList();
    }

    /** Returns the classes that the calling thread loads between the markers. */
    private List<String> loadedBy(String use) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=classes.log:tid",
                "-cp",
                System.getProperty("java.class.path"),
                ColdStartTest.class.getName(),
                use);
        // A variable such as X_ENABLED counts as configuration.
        builder.environment().keySet().retainAll(List.of("LANG", "LC_ALL", "SystemRoot"));
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        List<String[]> threadAndClass = Files.readAllLines(directory.resolve("classes.log")).stream()
                .map(line -> line.split("[] ]+"))
                .dropWhile(each -> !each[1].equals(Begin.class.getName()))
                .takeWhile(each -> !each[1].equals(End.class.getName()))
                .toList();
        return threadAndClass.stream()
                .filter(each -> each[0].equals(threadAndClass.get(0)[0]))
                .map(each -> each[1])
                .toList();
    }
}
