package dev.reknit.libraries;

import static dev.reknit.libraries.CodingMistakes.OF_BUILD;
import static dev.reknit.libraries.CodingMistakes.OF_CALLS;
import static dev.reknit.libraries.RestartMistakes.OF_RESTARTS;
import static dev.reknit.libraries.UpgradeMistakes.OF_RECOVERY;
import static dev.reknit.libraries.UsageMistakes.OF_USAGE;
import static dev.reknit.libraries.ValueMistakes.OF_VALUES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Provokes the errors and warnings about annotations, calls and recovery, and follows each of their remedies.
 * {@link AdviceTest} has those about the types of a state.
 */
@Tag("integration")
class RemediesTest {
    private static final String MAIN = "com.acme.Main";
    /** The argument with which the generated program calls {@code step} on each object before it prints it. */
    private static final String STEP = "step";

    private static final String FAILED = " failed: ";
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

    /** The agent weaves each class of each run again, which takes too long for every build. */
    static Stream<Way> ways() {
        return Boolean.getBoolean("reknit.slow") ? Stream.of(Way.values()) : Stream.of(Way.BUILD);
    }

    @Test
    void build_reportsEachMistakeWithItsAdvice() throws Exception {
        List<String> problems = project(Way.BUILD, OF_BUILD, Mistake::wrong).problems();

        OF_BUILD.forEach(each -> expectAdvice(each, problems.stream()));
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void agent_reportsEachMistakeOfTheBuildWithItsAdvice() throws Exception {
        Project project = project(Way.AGENT, OF_BUILD, Mistake::wrong);
        project.runDespiteErrors(MAIN);

        // The agent leaves these warnings to the weave report.
        Set<String> unlogged = Set.of("NoParameters0", "Unsaved0", "StaticEphemeral0", "ReplicatedOutbox0");
        OF_BUILD.stream()
                .filter(each -> !unlogged.contains(each.name()))
                .forEach(each ->
                        expectAdvice(each, project.log().lines().map(line -> line.replace(" WARN ", " WARNING "))));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void call_reportsEachMistakeWithItsAdvice(Way way) throws Exception {
        expectAdviceOfRun(way, OF_CALLS, STEP);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void followingTheAdvice_keepsTheDataWithoutAWarning(Way way) throws Exception {
        expectDataOfTwoSteps(
                way, Stream.concat(OF_BUILD.stream(), OF_CALLS.stream()).toList());
    }

    @ParameterizedTest
    @MethodSource("ways")
    void valuesAndUsage_areReported_andTheAdviceContinuesTheStore(Way way) throws Exception {
        List<Mistake> all = Stream.concat(OF_VALUES.stream(), OF_USAGE.stream()).toList();
        expectAdviceOfRun(way, all, STEP);

        expectDataOfTwoSteps(way, all);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void recovery_reportsEachMistake_andItsAdviceRestoresTheData(Way way) throws Exception {
        List<Mistake> all =
                Stream.concat(OF_RESTARTS.stream(), OF_RECOVERY.stream()).toList();
        project(way, all, Mistake::saved).unverified().run(MAIN, STEP);
        expectAdviceOfRun(way, all);

        Project advised = project(way, all, Mistake::right);
        expectData(all, advised, STEP);
        expectData(all, advised);
    }

    @ParameterizedTest
    @CsvSource({"com.google.common.collect, this version of its library lacks", "org.rates, If a library has dropped it"
    })
    @SlowExcept(1)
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
        return new Project(Way.BUILD, folder).module(source).module("""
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

    private void expectAdviceOfRun(Way way, List<Mistake> mistakes, String... arguments) throws Exception {
        Project project = project(way, mistakes, Mistake::wrong).unverified();
        List<String> output = project.runDespiteErrors(MAIN, arguments);

        mistakes.forEach(each ->
                expectAdvice(each, Stream.concat(output.stream(), project.log().lines())));
    }

    private void expectAdvice(Mistake mistake, Stream<String> lines) {
        softly.assertThat(linesOf(mistake, lines))
                .as(mistake.name())
                .anyMatch(line -> Stream.of(mistake.words()).allMatch(line::contains), mistake.advice());
    }

    private static List<String> linesOf(Mistake mistake, Stream<String> lines) {
        return lines.filter(Pattern.compile("\\b" + mistake.name() + "\\b").asPredicate())
                .toList();
    }

    private void expectDataOfTwoSteps(Way way, List<Mistake> mistakes) throws Exception {
        Project project = project(way, mistakes, Mistake::right);
        softly.assertThat(project.runDespiteErrors(MAIN, STEP))
                .filteredOn(each -> each.contains(FAILED))
                .isEmpty();
        expectNoWarning(mistakes, project);

        expectData(mistakes, project, STEP);
    }

    private void expectData(List<Mistake> mistakes, Project project, String... arguments) throws Exception {
        assertThat(project.runDespiteErrors(MAIN, arguments))
                .zipSatisfy(
                        mistakes, (line, each) -> softly.assertThat(line).isEqualTo(each.name() + " " + each.shown()));
        expectNoWarning(mistakes, project);
    }

    private void expectNoWarning(List<Mistake> mistakes, Project project) {
        List<String> warnings = new ArrayList<>(project.problems());
        project.log()
                .lines()
                .filter(each -> each.matches(".*(WARN|ERROR|SEVERE).*"))
                .forEach(warnings::add);
        for (Mistake each : mistakes) {
            Edits.declared("accepted", each.right())
                    .forEach(text ->
                            warnings.removeAll(linesOf(each, warnings.stream().filter(line -> line.contains(text)))));
        }
        softly.assertThat(warnings).isEmpty();
    }

    /**
     * Builds a program that constructs each object, takes a step if it has an argument, prints the object's data or its
     * failure, and halts.
     */
    private Project project(Way way, List<Mistake> mistakes, Function<Mistake, String> source) throws IOException {
        String step = "try { var it = new Self(); if (arguments.length > 0) { it.step(); }"
                + " System.out.println(\"Self \" + it.show()); } catch (Exception | AssertionError e) {"
                + " System.out.println((\"Self" + FAILED + "\" + e).replace('\\n', ' ')); }\n";
        // The mistakes of a build are only loaded, and need not have the methods. The agent logs in the background, so
        // that program exits cleanly.
        String steps = mistakes == OF_BUILD
                ? mistakes.stream()
                        .map(each -> each.named("Self.class.getNestMembers();\n"))
                        .collect(Collectors.joining())
                : mistakes.stream().map(each -> each.named(step)).collect(Collectors.joining())
                        + "Runtime.getRuntime().halt(0);";
        Project project = new Project(way, folder);
        List<String> library = new ArrayList<>(List.of(UNWRITABLE));
        StringBuilder classes = new StringBuilder();
        for (Mistake each : mistakes) {
            String text = each.named(source.apply(each));
            classes.append(text).append('\n');
            Edits.declared("option", text).forEach(project::options);
            Edits.declared("library", text).forEach(members -> {
                library.add("package org.parts; public class " + each.name() + " { " + members + " }");
                if (members.contains("class Codec ")) {
                    project.codec("org.parts." + each.name() + "$Codec");
                }
            });
        }
        return project.module(library.toArray(String[]::new))
                .module("package com.acme; import dev.reknit.runtime.durable.*;"
                        + " public class Main { public static void main(String[] arguments) { " + steps
                        + " } } " + classes);
    }
}
