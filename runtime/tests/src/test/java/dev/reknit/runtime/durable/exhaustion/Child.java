package dev.reknit.runtime.durable.exhaustion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs an application in its own JVM, so that it may exhaust the heap or the stack. */
final class Child {
    private static final String PASSED = "passed";

    private Child() {}

    /** The body of a child's main method. */
    interface Check {
        void run() throws Exception;
    }

    static void assertPasses(Path folder, String options, Class<?> main, Object argument) throws Exception {
        Path log = folder.resolve("output.log");
        Process process = ChildJvm.java()
                .shortLived(false)
                .options(options.split(" "))
                .options("-Dreknit.store.default.folder=" + folder.resolve("store"))
                .main(main, argument)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = process.waitFor(2, TimeUnit.MINUTES);
            assertThat(Files.readAllLines(log)).contains(PASSED);
            assertThat(ended).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Halts afterwards, since a lost lock would block the shutdown. */
    static void run(Check check) {
        try {
            check.run();
            System.out.println(System.lineSeparator() + PASSED);
        } catch (Throwable failure) {
            failure.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }
}
