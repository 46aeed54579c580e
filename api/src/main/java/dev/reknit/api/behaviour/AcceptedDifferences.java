package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entries of {@code api/differences.txt} for one release. That file describes its format.
 *
 * @param failing the test methods or cases that must fail
 * @param racing the test methods or cases that may fail, because of a race in the test itself
 * @param uncompilable the classes or packages that must not compile
 * @param slow the classes or packages that only {@code -Pslow} runs
 */
record AcceptedDifferences(List<Entry> failing, List<Entry> racing, List<Entry> uncompilable, List<Entry> slow) {
    private static final Pattern GROUP =
            Pattern.compile("(corrected|wording|break|break to protect data|kept|internal|race|slow): \\S.*");
    private static final Pattern ENTRY = Pattern.compile(" +((?:[0-9a-f]{7,} )+)(\\S+)(?: \\| (\\S.*))?");

    /**
     * One line of the file.
     *
     * @param subject {@code Class#method}, {@code Class#method[index]}, {@code Class} or {@code package.*}
     * @param expected a part of the failure or of the compiler's error
     */
    record Entry(String subject, String expected) {
        /** Returns whether the subject is this top-level class, a part of it, or its package. */
        boolean concerns(String type) {
            return ExecutedCase.classOf(subject).equals(type) || subject.equals(type.replaceFirst("[^.]+$", "*"));
        }

        boolean accepts(ExecutedCase executed) {
            return (subject.equals(executed.name()) || subject.equals(executed.method()))
                    && executed.failure().orElse("").contains(expected);
        }

        /** Returns whether the subject is one case of a method of which only other cases have run, as of a sweep. */
        boolean isSkippedAmong(List<ExecutedCase> cases) {
            return cases.stream().anyMatch(each -> subject.startsWith(each.method() + "["))
                    && cases.stream().noneMatch(each -> subject.equals(each.name()));
        }

        @Override
        public String toString() {
            return subject + " | " + expected;
        }
    }

    /** Reads the entries in the folder {@code api}. A break of the last release is rejected, unless it protects data. */
    static AcceptedDifferences read(Path api, String release) throws IOException {
        String lastLine = Files.readString(api.resolve("releases.txt")).strip().replaceFirst("(?s).*\n", "");
        return read(api, commits -> commits.contains(release + " "), lastLine.contains(release));
    }

    /** Reads the races of all releases. */
    static List<Entry> races(Path api) throws IOException {
        return read(api, commits -> true, false).racing();
    }

    private static AcceptedDifferences read(Path api, Predicate<String> commits, boolean isLast) throws IOException {
        Path file = api.resolve("differences.txt");
        AcceptedDifferences accepted =
                new AcceptedDifferences(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        String kind = "";
        for (String line : Files.readAllLines(file)) {
            Matcher group = GROUP.matcher(line);
            Matcher entry = ENTRY.matcher(line);
            if (line.isBlank() || line.startsWith("#")) {
                kind = "";
            } else if (group.matches()) {
                kind = group.group(1);
            } else if (kind.isEmpty() || !entry.matches() || kind.equals("slow") != (entry.group(3) == null)) {
                throw new IOException(file + ": expected a kind with its reason, and below it indented lines of the"
                        + " form 'COMMITS TEST | PART OF THE FAILURE', but found: " + line);
            } else if (commits.test(entry.group(1))) {
                if (isLast && kind.matches("break|kept")) {
                    throw new IOException(file + " lists a new break. Restore the released behaviour: " + line);
                }
                accepted.add(kind, new Entry(entry.group(2), Objects.requireNonNullElse(entry.group(3), "")));
            }
        }
        return accepted;
    }

    private void add(String kind, Entry entry) {
        if (kind.equals("slow")) {
            slow.add(entry);
        } else if (kind.equals("race")) {
            racing.add(entry);
        } else if (kind.equals("internal") && !entry.subject().contains("#")) {
            uncompilable.add(entry);
        } else {
            failing.add(entry);
        }
    }

    /** Returns a message for each failure without an entry, and for each required failure that these classes lack. */
    List<String> violations(List<ExecutedCase> cases, List<String> classes) {
        List<String> violations = new ArrayList<>();
        for (ExecutedCase each : cases) {
            if (each.failure().isPresent()
                    && failing.stream().noneMatch(entry -> entry.accepts(each))
                    && racing.stream().noneMatch(entry -> entry.accepts(each))) {
                violations.add(each.name() + " fails: " + each.failure().get());
            }
        }
        for (Entry each : failing) {
            if (classes.stream().anyMatch(each::concerns)
                    && cases.stream().noneMatch(each::accepts)
                    && !each.isSkippedAmong(cases)) {
                violations.add(each.subject() + " does not fail with '" + each.expected() + "', as its entry says.");
            }
        }
        return violations;
    }
}
