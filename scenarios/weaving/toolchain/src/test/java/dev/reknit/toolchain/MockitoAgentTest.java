package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.launcher.SlowExcept;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.tools.ExecFileLoader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Mocks, coverage and hot swaps work in every order of the agents of Mockito, JaCoCo and Reknit. */
@Tag("integration")
class MockitoAgentTest {
    private static final Path AGENT = Path.of(System.getProperty("reknit.toolchain.agent"));

    private static final String PROGRAM = """
            import static org.mockito.Mockito.*;
            import dev.reknit.*;
            import java.lang.instrument.ClassDefinition;
            import net.bytebuddy.agent.ByteBuddyAgent;

            public class Main {
                public static void main(String[] arguments) throws Exception {
                    if (Boolean.getBoolean("attach")) {
                        dev.reknit.runtime.internal.MissingWeaving.attachAgent(null); // as the testkit does
                    }
                    Cases.run();
                }
            }

            class Cases {
                static void run() throws Exception {
                    System.out.println("real " + new Client().call());
                    Client stub = mock(Client.class);
                    when(stub.call()).thenThrow(new IllegalStateException("once")).thenReturn("retried");
                    try {
                        stub.call();
                    } catch (IllegalStateException e) {
                        System.out.println("stub " + e.getMessage());
                    }
                    Client spy = spy(new Client());
                    System.out.println("spy " + spy.call());
                    verify(spy).call();
                    System.out.println("field's class " + new Backend().call());
                    try (var statics = mockStatic(Backend.class)) {
                        System.out.println("static " + Backend.name());
                    }
                    System.out.println("interface " + mock(Remote.class).call());
                    System.out.println("durable " + mock(Visits.class).next() + " " + new Visits("b").next());
                    Remote stubbed = mock(Remote.class);
                    when(stubbed.call()).thenReturn(7);
                    System.out.println("in the state " + new Holder(mock(Runnable.class), stubbed).call());
                    byte[] file = Main.class.getResourceAsStream("Edited.class").readAllBytes();
                    for (String version : new String[] {"two:", "six:"}) {
                        byte[] edited = new String(file, "ISO-8859-1").replace("one:", version).getBytes("ISO-8859-1");
                        ByteBuddyAgent.install().redefineClasses(new ClassDefinition(Edited.class, edited));
                        System.out.println("swapped " + new Edited().call());
                        if (!Boolean.getBoolean("hasField") && mock(Edited.class).call() != null) {
                            throw new AssertionError("not mocked");
                        }
                    }
                }
            }

            class Client {
                private Backend loadedByMockito;
                @Ephemeral private int attempts;

                @Retry(jitter = 0)
                String call() {
                    if (++attempts < 3) {
                        throw new IllegalStateException();
                    }
                    return "one:" + attempts;
                }
            }

            class Backend {
                @Ephemeral private int attempts;

                @Retry(jitter = 0)
                int call() { return 2 / attempts++; }

                @Retry
                static String name() { return "real"; }
            }

            // Excluded from coverage, because JaCoCo does not support hot swaps.
            class Edited {
                @Ephemeral private int attempts;

                @Retry(jitter = 0)
                String call() { return "one:".concat("" + 3 / attempts++); }
            }

            interface Remote {
                @Retry
                default int call() { return 1; }
            }

            class Holder {
                private final Runnable task;
                private final Remote remote;

                Holder(Runnable task, Remote remote) {
                    this.task = task;
                    this.remote = remote;
                    doNothing().when(task).run();
                }

                @Checkpointed
                int call() { task.run(); return remote.call(); }
            }

            @Checkpointed
            class Visits {
                @Key private final String page;
                private int count;

                Visits(String page) { this.page = page; }

                @Journaled
                int next() { return ++count; }
            }
            """;

    private static final String FIELD_AGENT = """
            import java.lang.instrument.*;
            import java.security.ProtectionDomain;
            import net.bytebuddy.jar.asm.*;

            public class FieldAgent implements ClassFileTransformer {
                public static void premain(String options, Instrumentation jvm) {
                    jvm.addTransformer(new FieldAgent(), true);
                }

                public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain in, byte[] file) {
                    if (!"Edited".equals(name)) {
                        return null;
                    }
                    ClassWriter writer = new ClassWriter(0);
                    new ClassReader(file).accept(writer, 0);
                    writer.visitField(0, "added", "I", null, null);
                    System.setProperty("hasField", "true");
                    return writer.toByteArray();
                }
            }
            """;

    @TempDir
    Path folder;

    private Build build;

    @BeforeEach
    void compile() throws Exception {
        build = new Build(folder, Map.of("Main", PROGRAM, "FieldAgent", FIELD_AGENT));
    }

    static Stream<String> orders() {
        return Stream.of(
                        "mockito reknit jacoco",
                        "jacoco mockito attach",
                        "mockito jacoco reknit",
                        "jacoco mockito reknit",
                        "jacoco reknit mockito",
                        "reknit mockito jacoco",
                        "reknit jacoco mockito",
                        "byte-buddy reknit jacoco")
                .limit(Boolean.getBoolean("reknit.slow") ? Long.MAX_VALUE : 2);
    }

    @ParameterizedTest
    @MethodSource("orders")
    @SlowExcept(1)
    void classesOfTheAgent_areMockedCoveredAndSwapped(String order) throws Exception {
        assertWorksWith(order);

        ExecFileLoader counts = new ExecFileLoader();
        counts.load(folder.resolve("jacoco.exec").toFile());
        CoverageBuilder coverage = new CoverageBuilder();
        new Analyzer(counts.getExecutionDataStore(), coverage)
                .analyzeClass(Files.readAllBytes(build.classes.resolve("Client.class")), "Client");
        assertThat(coverage.getBundle("").getLineCounter().getCoveredRatio()).isEqualTo(1);
    }

    @Test
    void classesOfThePlugin_areLeftAloneWhenRetransformed() throws Exception {
        build.weave(false);
        assertWorksWith("reknit mockito");
    }

    @Test
    void classThatAnAgentInBetweenChanges_canBeSwapped() throws Exception {
        Path manifest = Files.writeString(
                folder.resolve("manifest"), "Premain-Class: FieldAgent\nCan-Retransform-Classes: true\n");
        Build.tool("jar", "cfm", folder.resolve("field.jar"), manifest);
        assertWorksWith("mockito field reknit");
    }

    private void assertWorksWith(String order) throws Exception {
        List<Path> classPath = new ArrayList<>(List.of(build.classes));
        classPath.addAll(build.classPath);
        classPath.removeIf(Build.locate("dev.reknit.weaver.Weaver")::equals);
        classPath.add(AGENT);
        List<String> arguments = new ArrayList<>();
        for (String each : order.split(" ", -1)) {
            arguments.add(
                    switch (each) {
                        case "mockito" -> "-javaagent:" + Build.locate("org.mockito.Mockito");
                        case "byte-buddy" -> "-javaagent:" + Build.locate("net.bytebuddy.agent.Installer");
                        case "jacoco" ->
                            "-javaagent:" + Build.locate("org.jacoco.agent.rt.RT") + "=excludes=*.*:Edited";
                        case "field" -> "-javaagent:field.jar";
                        case "reknit" -> "-javaagent:" + AGENT;
                        default -> "-Dattach=true";
                    });
        }
        arguments.addAll(List.of("-cp", Build.join(classPath), "Main"));

        assertThat(Build.run(ChildJvm.java().command(arguments), folder))
                .contains("real one:3", "stub once", "spy one:3", "field's class 2", "static null", "interface 0")
                .contains("durable 0 1", "in the state 7", "swapped two:3", "swapped six:3")
                .doesNotContain("ERROR", "REFUSED");
    }
}
