package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The steps of {@code .ci/release-tests} before and after Maven runs in the checkout of a release.
 *
 * <p>A test is eligible if it names only exported types, or runs the command line. Other tests are deleted from the
 * checkout, because they need not compile against later jars. No test is edited.
 */
public final class ReleaseTests {
    private final Path current;
    private final Path checkout;
    private final String release;
    private final AcceptedDifferences accepted;

    ReleaseTests(Path current, Path checkout, String release) throws IOException {
        this.current = current;
        this.checkout = checkout;
        this.release = release;
        this.accepted = AcceptedDifferences.read(current.resolve("api/differences.txt"), release);
    }

    /**
     * Takes {@code CURRENT CHECKOUT RELEASE}, and then {@code select all|changed PATTERN} or {@code judge
     * complete|partial}.
     */
    public static void main(String[] arguments) throws IOException {
        ReleaseTests tests = new ReleaseTests(Path.of(arguments[0]), Path.of(arguments[1]), arguments[2]);
        if (arguments[3].equals("select")) {
            tests.select(arguments[4].equals("all"), Pattern.compile(arguments[5]));
            return;
        }
        List<String> violations = tests.judge(arguments[4].equals("complete"));
        if (!violations.isEmpty()) {
            violations.forEach(each -> System.out.println("  " + each));
            System.out.println(
                    "Restore the released behaviour. If it was a wrong result, list it in api/differences.txt.");
            System.exit(1);
        }
    }

    /**
     * Writes {@code selected.txt}, {@code excluded.txt} and {@code modules.txt} into the checkout.
     *
     * @param alsoUnchanged whether to select the tests that the current build runs in the same form
     * @param paths must be found in the path of a selected test
     */
    void select(boolean alsoUnchanged, Pattern paths) throws IOException {
        ReleaseSources sources = new ReleaseSources(checkout);
        List<JavaSource> eligible = sources.all().stream()
                .filter(sources::usesProductFromOutside)
                .filter(source -> sources.withFixtures(List.of(source)).stream()
                        .noneMatch(each -> accepted.uncompilable().contains(each.type()) && !isReplaced(each)))
                .toList();
        List<String> listed = accepted.failingClasses();
        requireAmong(listed, eligible);
        requireAmong(accepted.uncompilable(), sources.all());
        Set<JavaSource> changed = sources.testsChangedIn(current);
        List<JavaSource> tests = eligible.stream()
                .filter(each -> each.isTest() && paths.matcher(each.path()).find())
                .toList();
        List<JavaSource> selected = tests.stream()
                .filter(each -> alsoUnchanged || changed.contains(each) || listed.contains(each.type()))
                .toList();
        writeLists(sources, selected);
        Set<JavaSource> needed = sources.withFixtures(eligible);
        for (JavaSource each : sources.all()) {
            if (!needed.contains(each) && each.path().contains("/src/test/")) {
                Files.delete(checkout.resolve(each.path()));
            } else if (isReplaced(each)) {
                Files.write(checkout.resolve(each.path()), Files.readAllBytes(current.resolve(each.path())));
            }
        }
        System.out.printf(
                "%s: running %d of %d test classes; the current build runs the others unchanged.%n",
                release, selected.size(), tests.size());
    }

    /** Returns whether a fixture does not compile, and its current version can take its place. */
    private boolean isReplaced(JavaSource source) {
        return accepted.uncompilable().contains(source.type())
                && !source.isTest()
                && Files.exists(current.resolve(source.path()));
    }

    private void requireAmong(Collection<String> listed, List<JavaSource> sources) throws IOException {
        Set<String> unknown = new HashSet<>(listed);
        sources.forEach(each -> unknown.remove(each.type()));
        if (!unknown.isEmpty()) {
            throw new IOException("api/differences.txt lists " + unknown + ", which the tests of " + release
                    + " do not include. Remove the entries.");
        }
    }

    private void writeLists(ReleaseSources sources, List<JavaSource> selected) throws IOException {
        List<String> types = sorted(selected, JavaSource::type);
        List<JavaSource> others = sources.all().stream()
                .filter(each -> each.isTest() && !types.contains(each.type()))
                .toList();
        Files.write(checkout.resolve("selected.txt"), types);
        Files.write(
                checkout.resolve("excluded.txt"),
                sorted(others, each -> each.type().replace('.', '/') + ".java"));
        Files.write(checkout.resolve("modules.txt"), sorted(selected, JavaSource::module));
    }

    private static List<String> sorted(List<JavaSource> sources, Function<JavaSource, String> name) {
        return sources.stream().map(name).distinct().sorted().toList();
    }

    /** Returns the results that {@code api/differences.txt} does not predict. */
    List<String> judge(boolean isComplete) throws IOException {
        List<ExecutedCase> cases = ExecutedCase.readAll(checkout);
        long failed = cases.stream().filter(each -> each.failure().isPresent()).count();
        System.out.printf("%s: %d of %d cases differ.%n", release, failed, cases.size());
        if (cases.isEmpty()) {
            return List.of("No test has run.");
        }
        List<String> selected = Files.readAllLines(checkout.resolve("selected.txt"));
        return accepted.violations(
                cases,
                isComplete
                        ? entry -> selected.contains(AcceptedDifferences.classOf(entry))
                        : entry -> cases.stream()
                                .anyMatch(each -> each.name().equals(entry)
                                        || each.method().equals(entry)));
    }
}
