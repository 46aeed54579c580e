package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A program gives the same results with an AOT cache as without, in each way of weaving. */
class AotCacheTest {

    private static final String AGENT = System.getProperty("reknit.toolchain.agent");

    private static final Map<String, String> PROGRAM = Map.of("Main", """
            import dev.reknit.*;
            public class Main {
                public static void main(String[] arguments) {
                    try {
                        Client.call();
                        Client.call();
                    } catch (RateLimitException limited) {
                        FaultToleranceException named = limited;
                        System.out.println("limited " + (named.getClass() == RateLimitException.class));
                    }
                    Base counter = new Counter();
                    System.out.println("count " + counter.next());
                }
            }
            class Client {
                @RateLimit(value = 1, window = 1, windowUnit = java.time.temporal.ChronoUnit.HOURS)
                static void call() {}
            }
            abstract class Base {
                abstract int next();
            }
            @Checkpointed class Counter extends Base {
                private int count;
                @Journaled int next() { return ++count; }
            }
            """);

    @TempDir
    Path folder;

    private final List<String> options = new ArrayList<>();

    enum Way {
        PLUGIN,
        AGENT,
        AGENT_ON_THE_BOOT_PATH
    }

    private void build(Way way, Map<String, String> sources) throws Exception {
        Build build = new Build(folder, sources);
        if (way == Way.PLUGIN) {
            build.weave(/* coverage= */ false);
        } else {
            options.add("-javaagent:" + AGENT);
        }
        if (way == Way.AGENT_ON_THE_BOOT_PATH) {
            options.add("-Xbootclasspath/a:" + AGENT);
        }
        Build.tool("jar", "cf", folder.resolve("app.jar"), "-C", build.classes, ".");
    }

    /** The agent's jar also serves as the runtime, since a cache needs jars. */
    private ProcessBuilder java(String... more) {
        return ChildJvm.java()
                .shortLived(false)
                .options(options)
                .options(more)
                .classPath("app.jar" + File.pathSeparator + AGENT)
                .main("Main", List.of());
    }

    @ParameterizedTest
    @EnumSource
    void cache_changesNoResult_andItsTrainingLeavesTheStoreAlone(Way way) throws Exception {
        build(way, PROGRAM);
        assertThat(Build.run(java(), folder)).contains("limited true", "count 1");

        String training = "-Dreknit/trainingRun=temporary";
        assertThat(Build.run(java("-XX:AOTCacheOutput=app.aot", training), folder))
                .contains("count 1");

        assertThat(Build.run(java("-XX:AOTMode=on", "-XX:AOTCache=app.aot", training), folder))
                .contains("limited true", "count 2")
                .doesNotContain("ERROR");
    }

    @Test
    void trainingRun_opensTheStoreOnlyIfThatIsDeclared() throws Exception {
        build(Way.PLUGIN, PROGRAM);
        options.addAll(List.of("-XX:AOTMode=record", "-XX:AOTConfiguration=app.conf"));

        assertThatThrownBy(() -> Build.run(java(), folder)).hasMessageContaining("-Dreknit/trainingRun=real");
        assertThat(folder.resolve("reknit-store")).doesNotExist();

        assertThat(Build.run(java("-Dreknit/trainingRun=real"), folder)).contains("count 1");
        assertThat(folder.resolve("reknit-store")).exists();
    }

    @Test
    void openingAStore_generatesNoClassForAFurtherJournaledMethod() throws Exception {
        List<Long> generated = new ArrayList<>();
        for (int methods : List.of(1, 12)) {
            String more = IntStream.range(1, methods)
                    .mapToObj(i -> IntStream.range(0, i)
                            .mapToObj(k -> List.of("int", "String", "double").get(k % 3) + " p" + k)
                            .collect(Collectors.joining(", ", "@Journaled void add" + i + "(", ") { count++; }")))
                    .collect(Collectors.joining());
            build(
                    Way.PLUGIN,
                    Map.of("Main", PROGRAM.get("Main").replace("private int count;", "private int count;" + more)));
            generated.add(Build.run(java("-verbose:class", "-Dreknit.store.default.folder=s" + methods), folder)
                    .lines()
                    .filter(each -> each.contains("LambdaForm$") || each.contains("Species_"))
                    .count());
        }

        // The JDK needs one class for each signature to look the method up, and adapting it would take five more.
        // Background threads add a few.
        assertThat(generated.getLast()).isLessThanOrEqualTo(generated.getFirst() + 2 * 11);
    }
}
