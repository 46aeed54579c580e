package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bundle;
import com.acme.ChildFirst;
import com.acme.Container;
import com.acme.Flaky;
import com.acme.Plain;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.agent.Program.Result;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Woven classes reach the runtime from class loaders that do not delegate to their parents, and from named modules.
 * {@code Container} runs {@code Flaky} in the given kind of loader; "answer after 3" shows that its call was retried.
 */
class LoadersIT {
    @TempDir
    private Path folder;

    private Path annotations;
    private Path flaky;
    private Path container;

    @BeforeEach
    void pack() throws Exception {
        annotations = Jars.annotations(folder);
        flaky = Jars.pack(folder.resolve("flaky.jar"), Flaky.class);
        container = Jars.pack(folder.resolve("container.jar"), Container.class, ChildFirst.class, Bundle.class);
    }

    private Result run(String kind, Path... jars) throws Exception {
        return Program.java()
                .agent()
                .option("-Xverify:all")
                .classPath(container)
                .main(Container.class)
                .argument(kind)
                .argument((Object[]) jars)
                .run()
                .ok();
    }

    @ParameterizedTest
    @ValueSource(strings = {"child-first", "bundle", "platform"})
    void loaderWithItsOwnAnnotations_retries(String kind) throws Exception {
        assertThat(run(kind, flaky, annotations).out()).endsWith("answer after 3\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"child-first", "bundle", "platform"})
    void loaderThatSeesNoAnnotations_retries(String kind) throws Exception {
        assertThat(run(kind, flaky).out()).endsWith("answer after 3\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"child-first", "bundle"})
    void loaderWithTheAgentItselfOnItsPath_retries(String kind) throws Exception {
        assertThat(run(kind, flaky, Jars.AGENT).out()).endsWith("answer after 3\n");
    }

    @Test
    void namedModule_retries() throws Exception {
        Path app = module("requires dev.reknit;", annotations);

        Result result = Program.java()
                .agent()
                .modulePath(app, annotations)
                .main("acme", Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void namedModuleThatHasTheAnnotationsAtCompileTimeOnly_retries() throws Exception {
        Path app = module("requires static dev.reknit;", annotations);

        Result result = Program.java()
                .agent()
                .modulePath(app)
                .main("acme", Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
    }

    @Test
    void namedModuleWithReknitsOwnModules_retries() throws Exception {
        Path[] reknit = {
            annotations,
            Jars.of(Gate.class),
            Jars.of(CheckpointGate.class),
            Jars.of(Store.class),
            Jars.of(BackupRepository.class),
            Jars.of(Site.class),
            Jars.of(DurableGate.class),
            Jars.of(Caffeine.class),
            Jars.of(LoggerFactory.class)
        };
        Path app = module("requires dev.reknit.durable;", reknit);
        Path[] all = Stream.concat(Stream.of(app), Stream.of(reknit)).toArray(Path[]::new);

        Result result = Program.java()
                .agent()
                .modulePath(all)
                .main("acme", Plain.class)
                .run()
                .ok();

        assertThat(result.out()).isEqualTo("answer after 3\n");
    }

    /** A module that opens nothing. */
    private Path module(String requires, Path... modules) throws Exception {
        Path app = Files.createDirectories(folder.resolve("module"));
        Path info = Files.writeString(folder.resolve("module-info.java"), "module acme { " + requires + " }");
        Path packageOf = Files.createDirectories(app.resolve("com/acme"));
        for (Class<?> each : new Class<?>[] {Plain.class, Flaky.class}) {
            String name = each.getSimpleName() + ".class";
            Files.copy(Jars.of(each).resolve("com/acme").resolve(name), packageOf.resolve(name));
        }
        int failed = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "--release=25",
                        "--module-path",
                        Program.join(modules),
                        "--patch-module",
                        "acme=" + app,
                        "-d",
                        app.toString(),
                        info.toString());
        assertThat(failed).isZero();
        return app;
    }
}
