package com.acme.async;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applications that have only some of the optional dependencies. */
class DependenciesTest {
    private static final String MUTINY = "mutiny-[0-9]|jctools|smallrye-common|reknit-annotations|/annotations/target/"
            + "|reknit-policies|/runtime/policies/target/|caffeine";
    private static final String ADAPTERS = "|reknit-(async|reactor)|/extensions/(async|reactor)/target/";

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

    private static String entries(String pattern) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> each.replace('\\', '/').matches(".*(" + pattern + ").*"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the output and the log of an application that the agent weaves, with the entries that match. */
    private String run(String entries, Class<?> main, Object... arguments) throws Exception {
        String classPath =
                System.getProperty("unwoven.classes") + File.pathSeparator + entries(entries + "|test-classes");
        return run(List.of("-javaagent:" + System.getProperty("agent.jar")), classPath, main, arguments);
    }

    private String run(List<String> options, String classPath, Class<?> main, Object... arguments) throws Exception {
        Process child = ChildJvm.java()
                .options(options.toArray(String[]::new))
                .options("-Xlog:class+load:file=classes.txt")
                .classPath(classPath)
                .main(main, arguments)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
        return output;
    }

    private static void assertRefused(String output) {
        for (String each : List.of("Uni", "Multi", "Client")) {
            assertThat(output).containsPattern("(?m)^" + each + ": 0, .*dd the dependency dev.reknit:reknit-async");
        }
    }

    @Test
    void agentFindsNoAdapter_theCallThrowsBeforeItsBody() throws Exception {
        assertRefused(run(MUTINY, MutinyOnly.class));
    }

    @Test
    void adapterIsMissingOnlyAtRunTime_theCallThrowsBeforeItsBody() throws Exception {
        assertRefused(run(List.of(), entries(MUTINY + "|woven-classes"), MutinyOnly.class));
    }

    @Test
    void withOneLibrary_itsTypesAreGuarded_andTheOthersCostNothing() throws Exception {
        String output = run(MUTINY + ADAPTERS, MutinyOnly.class);

        assertThat(output).contains("Uni: 3", "Multi: 3").doesNotContain("SERVICE_PROVIDER_SKIPPED", "DEFER");
        assertThat(Files.readString(folder.resolve("classes.txt")))
                .contains("UniResult")
                .doesNotContain("RxResults", "VertxExecutors", "MonoResult", "FlowCollection");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adaptersAreModules_theLibraryMayBeOnEitherPath(boolean isModule) throws Exception {
        String reknit = "reknit-annotations|/annotations/target/|reknit-policies|/runtime/policies/target/|caffeine"
                + "|slf4j-api" + ADAPTERS;
        String mutiny = "/mutiny-[0-9]|jctools|smallrye-common";
        List<String> options = List.of(
                "--module-path=" + entries(isModule ? reknit + "|" + mutiny : reknit),
                "--add-modules=dev.reknit.policies" + (isModule ? ",io.smallrye.mutiny" : ""));

        String output = run(options, entries(isModule ? "woven-classes" : "woven-classes|" + mutiny), MutinyOnly.class);

        assertThat(output).contains("Uni: 3", "Multi: 3");
    }

    @Test
    void typesWithoutAnAdapter_areErrors() throws Exception {
        String output = run(
                MUTINY + "|retrofit|spring-web|lettuce|rxjava|vertx-core",
                Loader.class,
                Unadapted.class.getName(),
                Prices.class.getName());

        assertThat(output.lines())
                .anyMatch(each -> each.matches(".*retrofit2.Call, whose work.*return a CompletableFuture.*"))
                .anyMatch(each -> each.matches(".*async.DeferredResult, whose work.*return a CompletableFuture.*"))
                .anyMatch(each -> each.matches(".*RedisFuture, which Reknit cannot create.*add the dependency.*"));
    }
}
