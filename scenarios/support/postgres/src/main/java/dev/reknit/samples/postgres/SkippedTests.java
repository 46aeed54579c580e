package dev.reknit.samples.postgres;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports on the build's console that tests are skipped because a program is missing. */
public final class SkippedTests {
    /** Surefire redirects {@code System.err} to a file, but forwards the stderr of the process. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true);

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private SkippedTests() {}

    /** Prints one line for each missing program and JVM. */
    public static void report(String program, String remedy) {
        if (REPORTED.add(program)) {
            Path module = Path.of("").toAbsolutePath().getFileName();
            CONSOLE.println("SKIPPED: the tests of " + module + " that need " + program + ". " + remedy);
        }
    }
}
