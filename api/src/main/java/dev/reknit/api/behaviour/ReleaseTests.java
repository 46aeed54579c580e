package dev.reknit.api.behaviour;

import dev.reknit.api.behaviour.AcceptedDifferences.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of {@code .ci/release-tests} between the runs of Maven in the checkout of a release. They pass their results
 * on in text files at its root. No test is edited.
 */
public final class ReleaseTests {
    private static final int MAX_MESSAGE_LENGTH = 700;

    /** The paths of the tests that must run. */
    private static final String SELECTED = "selected.txt";

    /** The entries for uncompilable files that no error of the compiler has confirmed yet. */
    private static final String UNCONFIRMED = "unconfirmed.txt";

    /** The tests of private names and of the layout of their own checkout. Only their current form runs. */
    private static final Pattern STRUCTURAL = Pattern.compile("dev.reknit.(manual.Reference|runtime.ColdStart"
            + "|releases.Milestones|house.(Architecture|ClassNames|Documents|FieldRoles|LocationParsing|Messages"
            + "|Providers|Readme|SmokeCases|Tidy))Test");

    private final Path current;
    private final Path checkout;
    private final String release;
    private final AcceptedDifferences accepted;

    ReleaseTests(Path current, Path checkout, String release) throws IOException {
        this.current = current;
        this.checkout = checkout;
        this.release = release;
        this.accepted = AcceptedDifferences.read(current.resolve("api"), release);
    }

    /**
     * Takes {@code CURRENT CHECKOUT RELEASE}, and then {@code select all|changed full|slow PATTERN}, {@code drop LOG} or
     * {@code judge}.
     */
    public static void main(String[] arguments) throws IOException {
        ReleaseTests tests = new ReleaseTests(Path.of(arguments[0]), Path.of(arguments[1]), arguments[2]);
        List<String> violations;
        if (arguments[3].equals("select")) {
            tests.requireCurrentTestsOfRaces();
            tests.select(arguments[4].equals("all"), arguments[5].equals("slow"), Pattern.compile(arguments[6]));
            violations = new ReferencePages(tests.checkout).lostIn(new ReferencePages(tests.current));
        } else {
            violations = arguments[3].equals("drop") ? tests.dropUncompilable(Path.of(arguments[4])) : tests.judge();
        }
        if (!violations.isEmpty()) {
            violations.forEach(each -> System.out.printf("  %." + MAX_MESSAGE_LENGTH + "s%n", each));
            System.out.println(
                    "Restore the released behaviour. api/differences.txt says which differences it accepts.");
            System.exit(1);
        }
    }

    /** A race may excuse a failure only because the current build asserts the same without the race. */
    void requireCurrentTestsOfRaces() throws IOException {
        List<Entry> races = AcceptedDifferences.races(current.resolve("api"));
        if (races.isEmpty()) {
            return;
        }
        ReleaseSources sources = new ReleaseSources(current);
        for (Entry each : races) {
            String method = each.subject().replaceAll(".*#|\\[.*", "");
            if (!sources.hasTest(ExecutedCase.classOf(each.subject()), method)) {
                throw new IOException("api/differences.txt lists a race in " + each.subject() + ", but this checkout"
                        + " has no test of that name. Keep the test under that name, without its race.");
            }
        }
    }

    /**
     * Selects the tests, and writes {@code excluded.txt} and {@code modules.txt} for Maven.
     *
     * @param alsoUnchanged whether to select the tests that the current build runs in the same form
     * @param slow whether to select the tests that only {@code -Pslow} runs, instead of the others
     * @param paths must be found in the path of a selected test
     */
    void select(boolean alsoUnchanged, boolean slow, Pattern paths) throws IOException {
        ReleaseSources sources = new ReleaseSources(checkout);
        requireKnownEntries(sources.all());
        Set<JavaSource> changed = sources.testsChangedIn(current);
        List<JavaSource> due = sources.tests().stream()
                .filter(each -> paths.matcher(each.path()).find())
                .filter(each -> !STRUCTURAL.matcher(each.type()).matches())
                .filter(each -> changed.contains(each)
                        || lists(accepted.failing(), each)
                        || (alsoUnchanged && !each.checksTheCheckout()))
                .toList();
        List<JavaSource> selected = due.stream()
                .filter(each -> lists(accepted.slow(), each) == slow)
                .toList();
        writeLists(sources, selected);
        System.out.printf(
                "%s: running %d of %d test classes; %d more run %s --slow.%n",
                release,
                selected.size(),
                sources.tests().size(),
                due.size() - selected.size(),
                slow ? "without" : "with");
    }

    private void requireKnownEntries(List<JavaSource> sources) throws IOException {
        List<String> unknown = Stream.of(
                        accepted.failing(), accepted.racing(), accepted.uncompilable(), accepted.slow())
                .flatMap(List::stream)
                .filter(entry -> sources.stream().map(JavaSource::type).noneMatch(entry::concerns))
                .map(Entry::subject)
                .toList();
        if (!unknown.isEmpty()) {
            throw new IOException("api/differences.txt lists " + unknown + ", which the tests of " + release
                    + " do not include. Remove the entries.");
        }
    }

    private void writeLists(ReleaseSources sources, List<JavaSource> selected) throws IOException {
        Set<String> types = sorted(selected, JavaSource::type);
        List<JavaSource> others = sources.tests().stream()
                .filter(each -> !types.contains(each.type()))
                .toList();
        Set<String> compiled = sorted(sources.withFixtures(selected), JavaSource::type);
        write(SELECTED, sorted(selected, JavaSource::path));
        write("excluded.txt", sorted(others, each -> each.type().replace('.', '/') + ".java"));
        write("modules.txt", new ReleaseModules(checkout).withFixtures(sorted(selected, JavaSource::module)));
        write(
                UNCONFIRMED,
                accepted.uncompilable().stream()
                        .filter(entry -> compiled.stream().anyMatch(entry::concerns))
                        .map(Entry::toString)
                        .toList());
    }

    /**
     * Removes the files whose errors in a failed build are listed, and the files that need them. A fixture is first
     * replaced by its current version.
     *
     * @return the errors if none is listed; otherwise nothing, and the build is to be repeated
     */
    List<String> dropUncompilable(Path log) throws IOException {
        List<CompilerError> errors = CompilerError.readAll(log, checkout);
        List<String> unconfirmed = read(UNCONFIRMED);
        Set<String> listed = new HashSet<>();
        for (CompilerError error : errors) {
            for (Entry entry : accepted.uncompilable()) {
                if (entry.concerns(JavaSource.typeOf(error.path()))
                        && error.message().contains(entry.expected())) {
                    unconfirmed.remove(entry.toString());
                    listed.add(error.path());
                }
            }
        }
        if (listed.isEmpty()) {
            return Stream.concat(
                            errors.stream()
                                    .map(each ->
                                            JavaSource.typeOf(each.path()) + " does not compile: " + each.message()),
                            Stream.of("The build has failed; see " + log + "."))
                    .toList();
        }
        write(UNCONFIRMED, unconfirmed);
        drop(listed);
        return List.of();
    }

    private void drop(Set<String> paths) throws IOException {
        ReleaseSources sources = new ReleaseSources(checkout);
        Set<JavaSource> dropped = new HashSet<>();
        for (JavaSource each : sources.all()) {
            if (paths.contains(each.path()) && !replace(each)) {
                dropped.add(each);
            }
        }
        List<String> selected = read(SELECTED);
        for (JavaSource each : sources.all()) {
            if (!Collections.disjoint(sources.withFixtures(List.of(each)), dropped)) {
                Files.delete(checkout.resolve(each.path()));
                if (selected.remove(each.path())) {
                    System.out.printf("%s: %s cannot be compiled, as listed.%n", release, each.type());
                }
            }
        }
        write(SELECTED, selected);
    }

    private boolean replace(JavaSource source) throws IOException {
        Path released = checkout.resolve(source.path());
        Path successor = current.resolve(source.path());
        if (source.isTest() || !Files.exists(successor) || Files.mismatch(released, successor) < 0) {
            return false;
        }
        Files.write(released, Files.readAllBytes(successor));
        return true;
    }

    /** Returns the selected classes that have not run, and the results that the entries do not predict. */
    List<String> judge() throws IOException {
        List<ExecutedCase> cases = ExecutedCase.readAll(checkout);
        long failed = cases.stream().filter(each -> each.failure().isPresent()).count();
        System.out.printf("%s: %d of %d cases differ.%n", release, failed, cases.size());
        Set<String> executed = sorted(cases, ExecutedCase::suite);
        List<String> selected = read(SELECTED).stream().map(JavaSource::typeOf).toList();
        List<String> violations = accepted.violations(cases, selected);
        selected.stream()
                .filter(each -> !executed.contains(each))
                .forEach(each -> violations.add(each + " has not run."));
        read(UNCONFIRMED).forEach(each -> violations.add("The compiler does not report the entry " + each));
        return violations;
    }

    private static boolean lists(List<Entry> entries, JavaSource source) {
        return entries.stream().anyMatch(each -> each.concerns(source.type()));
    }

    private static <T> Set<String> sorted(Collection<T> values, Function<T, String> name) {
        return values.stream().map(name).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<String> read(String list) throws IOException {
        return new ArrayList<>(Files.readAllLines(checkout.resolve(list)));
    }

    private void write(String list, Collection<String> lines) throws IOException {
        Files.write(checkout.resolve(list), lines);
    }
}
