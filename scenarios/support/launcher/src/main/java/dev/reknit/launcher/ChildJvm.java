package dev.reknit.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The command line of a JVM that a test starts. By default it uses the JDK and the class path of the test, and options
 * for a short life.
 *
 * <pre>{@code
 * Process writer = ChildJvm.java().options("-Xmx64m").main(Writer.class, folder).start();
 * }</pre>
 */
public final class ChildJvm {
    /** Most children end before the second compiler, early compilation or a concurrent collector pays. */
    private static final List<String> SHORT_LIVED =
            List.of("-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=5", "-XX:+UseSerialGC");

    private final List<String> options = new ArrayList<>();
    private String classPath = System.getProperty("java.class.path");
    private boolean isShortLived = true;

    private ChildJvm() {}

    /** Uses the JDK that runs the test. */
    public static ChildJvm java() {
        return new ChildJvm();
    }

    /** If false, the JVM uses its default compilers and collector: for long runs, and where these are the subject. */
    public ChildJvm shortLived(boolean value) {
        isShortLived = value;
        return this;
    }

    /** Adds options of the JVM. */
    public ChildJvm options(String... more) {
        return options(List.of(more));
    }

    /** Adds options of the JVM. */
    public ChildJvm options(List<String> more) {
        options.addAll(more);
        return this;
    }

    /** Replaces the class path. */
    public ChildJvm classPath(String path) {
        classPath = path;
        return this;
    }

    /** Returns a builder that runs a class, with the string form of each argument. */
    public ProcessBuilder main(Class<?> main, Object... arguments) {
        return main(main.getName(), Arrays.asList(arguments));
    }

    /** Returns a builder that runs a class or a source file, with the string form of each argument. */
    public ProcessBuilder main(String main, List<?> arguments) {
        ProcessBuilder builder = onClassPath(List.of(main));
        arguments.forEach(each -> builder.command().add(String.valueOf(each)));
        return builder;
    }

    /** Returns a builder whose command ends with the class path and the given words, which name the main class. */
    public ProcessBuilder onClassPath(List<String> words) {
        ProcessBuilder builder = command(List.of("-cp", classPath));
        builder.command().addAll(words);
        return builder;
    }

    /** Returns a builder whose command has no class path and ends with the given words, such as {@code -jar FILE}. */
    public ProcessBuilder command(List<String> words) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (isShortLived) {
            command.addAll(SHORT_LIVED);
        }
        command.addAll(options);
        command.addAll(words);
        return new ProcessBuilder(command);
    }

    /** Sends a signal, such as {@code STOP}, to a child. Needs a POSIX shell. */
    public static void signal(Process child, String name) throws IOException, InterruptedException {
        int code = new ProcessBuilder("sh", "-c", "kill -s \"$0\" \"$1\"", name, Long.toString(child.pid()))
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("Sending " + name + " to process " + child.pid() + " failed with code " + code);
        }
    }
}
