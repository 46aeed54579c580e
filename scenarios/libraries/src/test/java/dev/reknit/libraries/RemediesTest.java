package dev.reknit.libraries;

import static dev.reknit.libraries.CodingMistakes.OF_BUILD;
import static dev.reknit.libraries.CodingMistakes.OF_CALLS;
import static dev.reknit.libraries.UpgradeMistakes.OF_RECOVERY;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Provokes the errors and warnings about annotations, calls and recovery, and follows each of their remedies.
 * {@link AdviceTest} has those about the types of a state.
 */
@Tag("integration")
class RemediesTest {
    private static final String UNWRITABLE = """
            package org.parts;
            public class Unwritable implements java.io.Serializable {
                public int size() { return 1; }
                private void writeObject(java.io.ObjectOutputStream out) throws java.io.IOException {
                    throw new java.io.NotSerializableException();
                }
            }""";

    @TempDir
    Path folder;

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void assertAll() {
        softly.assertAll();
    }

    @Test
    void build_reportsEachMistakeWithItsAdvice() throws Exception {
        List<String> problems = project(OF_BUILD, Mistake::wrong, "").problems();

        OF_BUILD.forEach(each -> expectAdvice(each, problems.stream()));
    }

    @Test
    void call_reportsEachMistakeWithItsAdvice() throws Exception {
        expectAdviceOfRun(OF_CALLS, "it.step();");
    }

    @Test
    void followingTheAdvice_keepsTheDataWithoutAWarning() throws Exception {
        List<Mistake> all = Stream.concat(OF_BUILD.stream(), OF_CALLS.stream()).toList();
        Project project = project(all, Mistake::right, "it.step();");
        project.runDespiteErrors("com.acme.Main");
        expectNoWarning(project);

        expectData(all, project);
    }

    @Test
    void recovery_reportsEachMistake_andItsAdviceRestoresTheData() throws Exception {
        project(OF_RECOVERY, Mistake::saved, "it.step();").unverified().run("com.acme.Main");
        expectAdviceOfRun(OF_RECOVERY, "");

        expectData(OF_RECOVERY, project(OF_RECOVERY, Mistake::right, "it.step();"));
    }

    @ParameterizedTest
    @CsvSource({"com.google.common.collect, this version of its library lacks", "org.rates, If a library has dropped it"
    })
    void classThatALibraryLacks_isRejectedUntilTheFormerVersionHasMovedItsValues(String library, String reason)
            throws Exception {
        String former = """
                package %s;
                public abstract class Rate {
                    public abstract int cents();
                    public static Rate of(int cents) { Flat flat = new Flat(); flat.cents = cents; return flat; }
                    static class Flat extends Rate { int cents; public int cents() { return cents; } }
                }""".formatted(library);
        String current = former.replace("Flat", "Fixed");
        assertThat(shop(library, former, "it.open();").run("com.acme.Shop")).containsExactly("0");

        assertThat(shop(library, current, "").runDespiteErrors("com.acme.Shop"))
                .singleElement()
                .asString()
                .contains("Rate$Flat", reason, "with the former version");
        assertThat(shop(library, former, "it.move();").run("com.acme.Shop")).containsExactly("7");
        assertThat(shop(library, current, "").run("com.acme.Shop")).containsExactly("7");
    }

    private Project shop(String library, String source, String call) throws IOException {
        return new Project(Program.Way.BUILD, folder).module(source).module("""
                package com.acme;
                import %s.Rate;
                @Checkpointed public class Shop {
                    Rate rate;
                    int cents;
                    @Journaled void open() { rate = Rate.of(7); }
                    @Journaled void move() { cents = rate.cents(); rate = null; }
                    public static void main(String[] arguments) {
                        try { Shop it = new Shop(); %s System.out.println(it.cents); }
                        catch (RuntimeException e) { System.out.println(e); }
                        Runtime.getRuntime().halt(0);
                    }
                }""".formatted(library, call));
    }

    private void expectAdviceOfRun(List<Mistake> mistakes, String call) throws Exception {
        Project project = project(mistakes, Mistake::wrong, call).unverified();
        List<String> output = project.runDespiteErrors("com.acme.Main");

        mistakes.forEach(each ->
                expectAdvice(each, Stream.concat(output.stream(), project.log().lines())));
    }

    private void expectAdvice(Mistake mistake, Stream<String> lines) {
        List<String> own = lines.filter(each -> each.matches(".*\\b" + mistake.name() + "\\b.*"))
                .toList();
        softly.assertThat(own)
                .as(mistake.name())
                .anyMatch(line -> Stream.of(mistake.words()).allMatch(line::contains), mistake.advice());
    }

    private void expectData(List<Mistake> mistakes, Project project) throws Exception {
        softly.assertThat(project.problems()).isEmpty();
        assertThat(project.runDespiteErrors("com.acme.Main"))
                .zipSatisfy(
                        mistakes, (line, each) -> softly.assertThat(line).isEqualTo(each.name() + " " + each.shown()));
        expectNoWarning(project);
    }

    private void expectNoWarning(Project project) {
        softly.assertThat(project.log().lines().filter(each -> each.matches(".*(WARN|ERROR|SEVERE).*")))
                .isEmpty();
    }

    /** Builds a program that makes a call on each object, prints its data or its failure, and halts. */
    private Project project(List<Mistake> mistakes, Function<Mistake, String> source, String call) throws IOException {
        String step = "try { var it = new Self(); " + call + " System.out.println(\"Self \" + it.show()); }"
                + " catch (Exception | AssertionError e) { System.out.println((\"Self \" + e).replace('\\n', ' ')); }\n";
        // The mistakes of a build are never run, and need not have the methods.
        String steps = mistakes == OF_BUILD
                ? ""
                : mistakes.stream().map(each -> each.named(step)).collect(Collectors.joining());
        String classes =
                mistakes.stream().map(each -> each.named(source.apply(each))).collect(Collectors.joining("\n"));
        return new Project(Program.Way.BUILD, folder)
                .module(UNWRITABLE)
                .module("package com.acme; import dev.reknit.runtime.durable.Checkpoints;"
                        + " public class Main { public static void main(String[] arguments) { " + steps
                        + " Runtime.getRuntime().halt(0); } } " + classes);
    }
}
