package dev.reknit.suites;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The known test failures from a suite's {@code known.txt}. Each line has a kind, a regular expression for test ids,
 * and the reason, separated by white space.
 */
record Known(List<Entry> entries) {
    /** The library's tests fail without Reknit, too. */
    static final String FAILS = "fails";

    /** The test needs a fast or idle machine, even without Reknit. It must pass when it runs alone. */
    static final String VARIES = "varies";

    /** The outcome differs when the library is woven. */
    static final String DIFFERS = "differs";

    /** The outcome differs in a JVM with the agent. */
    static final String DIFFERS_BY_AGENT = "differs-by-agent";

    /** The outcome differs when the tests are woven with the library. */
    static final String DIFFERS_IN_BUILD = "differs-in-build";

    /** One line of the file. */
    record Entry(String kind, Pattern id, String reason) {
        boolean matches(String test) {
            return id.matcher(test).find();
        }
    }

    static Known read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return new Known(List.of());
        }
        return new Known(Files.readAllLines(file).stream()
                .filter(each -> !each.isBlank() && !each.startsWith("#"))
                .map(each -> each.split("\\s+", 3))
                .map(each -> new Entry(each[0], Pattern.compile(each[1]), each[2]))
                .toList());
    }

    /** Returns whether a test has an entry of one of these kinds. */
    boolean matches(String test, String... kinds) {
        return entries.stream().anyMatch(each -> List.of(kinds).contains(each.kind()) && each.matches(test));
    }

    /** Returns the obsolete entries, whose tests no longer fail unwoven. */
    List<Entry> needless(Outcomes unwoven) {
        return entries.stream()
                .filter(each -> each.kind().equals(FAILS))
                .filter(each -> unwoven.failures(id -> !each.matches(id)).isEmpty())
                .toList();
    }
}
