package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.AGENT;
import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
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

    @ParameterizedTest
    @CsvSource({"false, Plain", "false, Value", "true, Plain"})
    void classInAClosedPackage_isRejectedUntilItsModuleOpensIt(boolean isWoven, String type) throws Exception {
        assumeTrue(isWoven || Boolean.getBoolean("reknit.slow"));
        String plain =
                "package org.parts; public class Plain { private int n; public Plain(int all) { n = all; } public int n() { return n; } }";
        Project project = new Project(BUILD, folder)
                .module(isWoven, plain.replace("return n; } }", "return n; } public record Value(int n) { } }"));
        Path library = Program.files(folder).stream()
                .filter(each -> each.endsWith("module.jar"))
                .findAny()
                .orElseThrow();
        String name = type.equals("Plain") ? "org.parts.Plain" : "org.parts.Plain.Value";
        project.module(shop(
                        "",
                        "%1$s part; @Journaled void step() { part = new %1$s(7); } Object show() { return part.n(); }"
                                .formatted(name)))
                .options("--module-path=" + library, "--add-modules=parts", "--add-reads=parts=ALL-UNNAMED");
        declareModule(library, "");
        expectAdvice(project, "Shop.part", "module parts must declare \"opens org.parts\"");

        declareModule(library, "opens org.parts;");
        project.run(MAIN, "step");
        assertThat(project.run(MAIN)).containsExactly("7");
    }

    private void declareModule(Path jar, String directives) throws IOException {
        Path source = Files.writeString(
                folder.resolve("module-info.java"), "module parts { exports org.parts; " + directives + " }");
        String[] arguments = {
            "--patch-module=parts=" + jar.resolveSibling("classes"),
            "-d",
            folder.resolve("parts").toString(),
            source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        put(jar, "module-info.class", folder.resolve("parts/module-info.class"));
    }

    private static void put(Path jar, String name, Path file) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar)) {
            Files.copy(file, zip.getPath(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Outlet", "Middle"})
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void unwovenSubclass_isRejectedUntilItIsWoven(String subclass) throws Exception {
        String source = shop(
                                "",
                                "Part part; @Journaled void step() { part = new Special(); } Object show() { return ((Special) part).size; }")
                        .replace("new Shop()", "new Outlet()")
                + "class Outlet extends Shop { int visits; } class Part { int n; } class Middle extends Part { int width; } class Special extends Middle { int size = 7; }";
        Project partial = new Project(BUILD, folder).module(source);
        unweave(subclass);
        expectAdvice(partial, subclass, "is not woven itself", "include it in weaving");

        Project advised = new Project(BUILD, folder).module(source);
        advised.run(MAIN, "step");
        assertThat(advised.run(MAIN)).containsExactly("7");
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void unwovenStoredClass_isReportedUntilTheBuildOrTheAgentWeavesIt() throws Exception {
        String source = shop(
                                "",
                                "@Ephemeral final Ledger ledger = new Ledger(); static void step(Shop it) { it.ledger.step(); } Object show() { return ledger.n; }")
                        .replace("it.step()", "step(it)")
                + "@Checkpointed class Ledger { int n; @Journaled void step() { n++; } }";
        Project partial = new Project(BUILD, folder).module(source);
        partial.run(MAIN, "step");
        unweave("Ledger");
        partial.runDespiteErrors(MAIN);
        assertThat(partial.log()).contains("RECOVERY_CLASS_NOT_WOVEN storedClass=com.acme.Ledger", "-javaagent:");

        assertThat(new Project(BUILD, folder).module(source).run(MAIN, "step")).containsExactly("2");
        assertThat(new Project(AGENT, folder).module(source).run(MAIN, "step")).containsExactly("3");
    }

    /** Replaces a class of the only module with the output of the compiler. */
    private void unweave(String name) throws IOException {
        String file = "com/acme/" + name + ".class";
        Path compiled = Program.files(folder).stream()
                .filter(each -> each.endsWith(file))
                .findAny()
                .orElseThrow();
        put(compiled.resolve("../../../../module.jar").normalize(), file, compiled);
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
