package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The entries of {@code api/differences.txt} for one release. That file describes its format.
 *
 * @param failing the tests that must fail, as {@code Class#method}, optionally with the {@code [index]} of one case
 * @param uncompilable the tests and fixtures that need an internal member which has changed
 */
record AcceptedDifferences(Set<String> failing, Set<String> uncompilable) {
    static AcceptedDifferences read(Path file, String release) throws IOException {
        AcceptedDifferences accepted = new AcceptedDifferences(new TreeSet<>(), new TreeSet<>());
        String reason = "";
        for (String line : Files.readAllLines(file)) {
            if (line.isBlank() || line.startsWith("#")) {
                reason = "";
            } else if (line.matches("(corrected|wording|kept|open|internal): \\S.*")) {
                reason = line;
            } else if (reason.isEmpty() || !line.matches(" +([0-9a-f]{7,} )+\\S+")) {
                throw new IOException(file + ": expected a kind with its reason, and below it indented lines with"
                        + " commits and a test, but found: " + line);
            } else if (line.contains(" " + release + " ")) {
                String test = line.substring(line.lastIndexOf(' ') + 1);
                boolean isFile = reason.startsWith("internal:") && !test.contains("#");
                (isFile ? accepted.uncompilable : accepted.failing).add(test);
            }
        }
        return accepted;
    }

    /** Returns the top-level classes of the tests that must fail. */
    List<String> failingClasses() {
        return failing.stream().map(AcceptedDifferences::classOf).toList();
    }

    /** Returns a message for each failure without an entry, and for each due entry without a failure. */
    List<String> violations(List<ExecutedCase> cases, Predicate<String> isDue) {
        List<String> violations = new ArrayList<>();
        Set<String> unused = new TreeSet<>(failing);
        unused.removeIf(isDue.negate());
        for (ExecutedCase each : cases) {
            if (each.failure().isPresent()) {
                String entry = failing.contains(each.name()) ? each.name() : each.method();
                unused.remove(entry);
                if (!failing.contains(entry)) {
                    violations.add(each.name() + " fails: " + each.failure().get());
                }
            }
        }
        unused.forEach(each -> violations.add(each + " does not fail. Remove its entry."));
        return violations;
    }

    static String classOf(String test) {
        return test.replaceFirst("[$#].*", "");
    }
}
