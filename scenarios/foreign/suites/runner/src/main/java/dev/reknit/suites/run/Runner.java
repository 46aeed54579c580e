package dev.reknit.suites.run;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs all tests in a folder of classes, and writes their results to a file. */
public final class Runner {
    /** The class names that Maven's Surefire treats as tests. */
    private static final String NAMES = "^(.*[.])?(Test[^.]*|[^.]*Tests?|[^.]*TestCase)$";

    private Runner() {}

    /** Runs the tests. The arguments are the folder, a regular expression for class names, and the result file. */
    public static void main(String[] arguments) throws IOException {
        Recorder recorder = new Recorder();
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClasspathRoots(Set.of(Path.of(arguments[0]))))
                .filters(includeClassNamePatterns(NAMES), includeClassNamePatterns(arguments[1]))
                .build();
        LauncherFactory.create().execute(request, recorder);
        Files.write(Path.of(arguments[2]), recorder.lines());
        // Threads that tests have left behind must not keep the JVM alive.
        System.exit(0);
    }
}
