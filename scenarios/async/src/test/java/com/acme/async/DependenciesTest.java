package com.acme.async;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications that have only some of the optional dependencies. The agent weaves them. */
class DependenciesTest {
    private static final String MUTINY = "mutiny-[0-9]|jctools|smallrye-common|reknit-annotations|/annotations/target/"
            + "|reknit-policies|/runtime/policies/target/|caffeine";
    private static final String ASYNC = "|reknit-async|/extensions/async/target/";

    @TempDir
    Path folder;

    /** Loads classes, so that the agent weaves them. */
    static final class Loader {
        public static void main(String[] names) throws ClassNotFoundException {
            for (String each : names) {
                Class.forName(each);
            }
        }
    }

    /** Returns the output and the log of an application with the entries of the class path that match. */
    private String run(String entries, Class<?> main, Object... arguments) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> each.replace('\\', '/').matches(".*(" + entries + "|test-classes).*"))
                .collect(Collectors.joining(
                        File.pathSeparator, System.getProperty("unwoven.classes") + File.pathSeparator, ""));
        Process child = ChildJvm.java()
                .options("-javaagent:" + System.getProperty("agent.jar"), "-Xlog:class+load:file=classes.txt")
                .classPath(classPath)
                .main(main, arguments)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void withoutTheArtifact_nothingIsRepeated_andTheLogNamesTheDependency() throws Exception {
        String output = run(MUTINY, MutinyOnly.class);

        assertThat(output).contains("Uni: 1", "Multi: 1");
        assertThat(output.lines())
                .anyMatch(each ->
                        each.matches(".*METHOD_DEFERS_WORK.*price.*add the dependency dev.reknit:reknit-async.*"))
                .anyMatch(each -> each.matches(".*offers.*dev.reknit:reknit-async and dev.reknit:reknit-reactor.*"))
                .anyMatch(each -> each.matches(".*DEFERRED_RESULT_UNGUARDED.*name.*add dev.reknit:reknit-async.*"));
    }

    @Test
    void withoutReactor_singleValuesAreGuarded_andAbsentLibrariesCauseNoMessage() throws Exception {
        String output = run(MUTINY + ASYNC, MutinyOnly.class);

        assertThat(output).contains("Uni: 3", "Multi: 1").doesNotContain("SERVICE_PROVIDER_SKIPPED", "UNGUARDED");
        assertThat(output.lines().filter(each -> each.contains("METHOD_DEFERS_WORK")))
                .singleElement()
                .asString()
                .contains("offers", "add the dependency dev.reknit:reknit-reactor");
        assertThat(Files.readString(folder.resolve("classes.txt")))
                .contains("UniResult")
                .doesNotContain("RxResults", "VertxExecutors", "StreamAdapter");
    }

    @Test
    void typesWithoutAnAdapter_areLogged() throws Exception {
        String output = run(
                MUTINY + "|retrofit|spring-web|lettuce|rxjava|vertx-core",
                Loader.class,
                Unadapted.class.getName(),
                Prices.class.getName());

        assertThat(output.lines())
                .anyMatch(each -> each.matches(".*METHOD_RETURNS_UNFINISHED_CALL.*retrofit2.Call.*"))
                .anyMatch(each -> each.matches(".*METHOD_RETURNS_UNFINISHED_CALL.*async.DeferredResult.*"))
                .anyMatch(each -> each.matches(".*RedisFuture, which Reknit cannot create.*add the dependency.*"));
    }
}
