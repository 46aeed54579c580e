package dev.reknit.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs sample tests in JVMs that have the properties of {@code .ci/slow}. */
@Tag("integration")
class SharesTest {
    private static final List<String> ALL = List.of(
            "plain",
            "failing",
            "nested",
            "dynamic",
            "launched 1",
            "launched 2",
            "isolated",
            "parameterized 1",
            "parameterized 2",
            "first of class 1",
            "first of class 2",
            "second of class 1",
            "second of class 2",
            "sweep 1",
            "sweep 2",
            "sweep 3",
            "sweep 4",
            "sweep 5");

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void shares_togetherRunEachCaseOnce(int count) throws Exception {
        List<String> executed = new ArrayList<>();
        for (int index = 1; index <= count; index++) {
            Files.deleteIfExists(results());
            List<String> share = run(index + "/" + count, "default", "");
            assertThat(share).as("share %d", index).anyMatch(each -> each.startsWith("sweep"));
            executed.addAll(share);
        }

        assertThat(executed).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void interruptedRun_repeatsOnlyTheInterruptedCase() throws Exception {
        List<String> executed = new ArrayList<>(run("1/1", "default", "sweep 3"));
        assertThat(executed).contains("sweep 2").doesNotContain("sweep 3");
        executed.addAll(run("1/1", "default", ""));

        assertThat(executed).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void failure_isRecordedAndRunsAgainOnlyInAnotherExecution() throws Exception {
        run("1/1", "default", "");

        assertThat(run("1/1", "default", "")).isEmpty();
        assertThat(Files.readAllLines(results()))
                .filteredOn(each -> each.matches("(FAILED|ERROR).*"))
                .singleElement()
                .asString()
                .endsWith("$Sample#failing\tjava.lang.AssertionError: with seed 7");
        assertThat(run("1/1", "newer-java", "")).containsExactlyInAnyOrderElementsOf(ALL);
    }

    private Path results() {
        return folder.resolve("results");
    }

    /** Returns the cases that have run. The JVM halts at the start of the case {@code haltAt}. */
    private List<String> run(String share, String execution, String haltAt) throws IOException, InterruptedException {
        Process child = ChildJvm.java()
                .options("-Dreknit.slow=true", "-Dslow.share=" + share, "-Dslow.execution=" + execution)
                .options("-Dslow.results=" + results(), "-DhaltAt=" + haltAt)
                .main(Sample.class)
                .redirectError(folder.resolve("stderr").toFile())
                .start();
        List<String> executed = child.inputReader().lines().toList();
        assertThat(child.waitFor())
                .as(Files.readString(folder.resolve("stderr")))
                .isEqualTo(haltAt.isEmpty() ? 0 : 9);
        return executed;
    }

    static class Sample {
        public static void main(String[] arguments) {
            launch(Sample.class);
        }

        static void launch(Class<?> tests) {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(tests))
                            .build());
        }

        static void print(String name) {
            if (name.equals(System.getProperty("haltAt"))) {
                Runtime.getRuntime().halt(9);
            }
            System.out.println(name);
        }

        @Test
        void plain() {
            print("plain");
        }

        @Test
        void failing() {
            print("failing");
            throw new AssertionError("with\nseed 7");
        }

        @Test
        void launching() {
            launch(Launched.class);
        }

        @Test
        void launchingInAnotherClassLoader() throws Exception {
            List<URL> path = new ArrayList<>();
            for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                path.add(Path.of(each).toUri().toURL());
            }
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            try (URLClassLoader loader =
                    new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
                Thread.currentThread().setContextClassLoader(loader);
                Method launch = loader.loadClass(Sample.class.getName()).getDeclaredMethod("launch", Class.class);
                launch.setAccessible(true);
                launch.invoke(null, loader.loadClass(Isolated.class.getName()));
            } finally {
                Thread.currentThread().setContextClassLoader(before);
            }
        }

        @TestFactory
        Stream<DynamicTest> dynamic() {
            return Stream.of(DynamicTest.dynamicTest("only", () -> print("dynamic")));
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void parameterized(int number) {
            print("parameterized " + number);
        }

        @ParameterizedTest
        @ValueSource(ints = {1, 2, 3, 4, 5})
        @SlowExcept(1)
        void sweep(int number) {
            print("sweep " + number);
        }

        @Nested
        class Inner {
            @Test
            void nested() {
                print("nested");
            }
        }

        @Nested
        @ParameterizedClass
        @ValueSource(ints = {1, 2})
        class Repeated {
            @Parameter
            int number;

            @Test
            void first() {
                print("first of class " + number);
            }

            @Test
            void second() {
                print("second of class " + number);
            }
        }
    }

    static class Isolated {
        @Test
        void failing() {
            Sample.print("isolated");
            throw new AssertionError("expected by the test that launches this one");
        }
    }

    static class Launched {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        @SlowExcept(1)
        void sweep(int number) {
            Sample.print("launched " + number);
            throw new AssertionError("expected by the test that launches this one");
        }
    }
}
