package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice about state that changes how an application is deployed or started, rather than its source. */
@Tag("integration")
class DeploymentRemediesTest {
    private static final String MAIN = "com.acme.Shop";
    private static final String CALLS = "journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE";

    @TempDir
    Path folder;

    @Test
    void changedMethod_divergesUntilTheFormerVersionHasShutDownCleanly() throws Exception {
        String members = "int n; @Journaled void step() { n += %d; } Object show() { return n; }";
        Project former = new Project(BUILD, folder).module(shop(CALLS, members.formatted(1)));
        Project current = new Project(BUILD, folder).module(shop(CALLS, members.formatted(10)));
        former.run(MAIN, "step");
        expectAdvice(current, "diverged", "start the former version once and shut it down cleanly");

        assertThat(former.run(MAIN, "exit")).containsExactly("1");
        assertThat(current.run(MAIN, "step")).containsExactly("11");
    }

    @Test
    void partThatACallWasGiven_isMissingUntilItsCheckpointIsRestored() throws Exception {
        Project project = new Project(BUILD, folder).module(shop(CALLS, """
                static class Line { int n; }
                final List<Line> lines = new ArrayList<>();
                @Journaled void open() { lines.add(new Line()); }
                @Journaled void count(Line line) { line.n++; }
                static void step(Shop it) { it.open(); Checkpoints.checkpoint(it); it.count(it.lines.get(0)); }
                Object show() { return lines.get(0).n; }""").replace("it.step()", "step(it)"));
        project.run(MAIN, "step");
        Path checkpoint = folder.resolve("reknit-store/00000000000000000001.snapshot");
        Path copy = Files.move(checkpoint, folder.resolve("copy"));
        expectAdvice(project, "which the remaining checkpoint lacks", "missing files from a copy");

        Files.copy(copy, checkpoint);
        assertThat(project.run(MAIN, "step")).containsExactly("2");
    }

    @Test
    void twoCodecsOfOneType_areRejectedUntilOneIsRemoved() throws Exception {
        String codec = """
                package com.acme;
                public class %s implements dev.reknit.runtime.encoding.StateCodec<Throwable> {
                    public Class<Throwable> type() { return Throwable.class; }
                    public String name() { return getClass().getName(); }
                    public int version() { return 1; }
                    public List<Object> parts(Throwable value) { return List.of(value.getMessage()); }
                    public Throwable value(List<Object> parts, int version) { return new Throwable((String) parts.get(0)); }
                }""";
        String shop = shop(
                "",
                "Throwable last; @Journaled void step() { last = new Throwable(\"a\"); } Object show() { return last.getMessage(); }");
        String[] sources = {shop, codec.formatted("First"), codec.formatted("Second")};
        expectAdvice(
                new Project(BUILD, folder)
                        .codec("com.acme.First")
                        .codec("com.acme.Second")
                        .module(sources),
                "com.acme.Second",
                "Remove one");

        Project advised = new Project(BUILD, folder).codec("com.acme.First").module(sources);
        advised.run(MAIN, "step");
        assertThat(advised.run(MAIN)).containsExactly("a");
    }

    private static void expectAdvice(Project project, String... words) throws IOException, InterruptedException {
        assertThat(project.runDespiteErrors(MAIN, "step"))
                .singleElement()
                .asString()
                .contains(words);
    }

    /** Returns a program that prints its data or its failure. It halts, unless its argument is {@code exit}. */
    private static String shop(String attributes, String members) {
        return """
                package com.acme;
                import dev.reknit.runtime.durable.Checkpoints;
                @Checkpointed(%s) public class Shop {
                    %s
                    public static void main(String[] arguments) {
                        try {
                            Shop it = new Shop();
                            if (List.of(arguments).contains("step")) { it.step(); }
                            System.out.println(it.show());
                        } catch (RuntimeException | LinkageError e) {
                            System.out.println(e + " " + e.getCause());
                        }
                        if (!List.of(arguments).contains("exit")) { Runtime.getRuntime().halt(0); }
                    }
                }""".formatted(attributes, members);
    }
}
