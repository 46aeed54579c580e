package dev.reknit.agent.command;

import dev.reknit.agent.Startup;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.rules.RuleBook;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Attaches the agent to its own JVM if the application has unwoven classes. The starter and the testkit load this class
 * by name when the agent is on the class path. A JVM cannot attach to itself, so a child process runs the
 * {@code attach} command.
 */
public final class SelfAttach implements Consumer<List<Path>> {
    private static final long TIMEOUT_SECONDS = 120;

    /** Environment variables that would start the application's debugger and agents in the child process too. */
    private static final List<String> INHERITED = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** The folders and jars that have been examined. Guarded by the class. */
    private static final Set<Path> EXAMINED = new LinkedHashSet<>();

    /** Creates an instance. Called reflectively by {@link MissingWeaving#attachAgent}. */
    public SelfAttach() {}

    /** Examines the given folders and jars, and the folders of the class path. A failure is reported on stderr. */
    @Override
    public void accept(List<Path> given) {
        synchronized (SelfAttach.class) {
            try {
                if (!Startup.isInstalled() && EXAMINED.addAll(locations(given)) && hasUnwovenClass()) {
                    attach();
                }
            } catch (IOException | RuntimeException failure) {
                ErrorStream.print(RuntimeCode.AGENT_START_FAILED.with(failure));
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                ErrorStream.print(RuntimeCode.AGENT_START_FAILED.with(interrupted));
            }
        }
    }

    /**
     * Returns the given locations and the folders of the class path. The folders are obtained from the class loader,
     * because an IDE may hide a long class path in the manifest of a jar.
     */
    private static List<Path> locations(List<Path> given) throws IOException {
        List<Path> found = new ArrayList<>(given);
        for (URL each : Collections.list(ClassLoader.getSystemResources(""))) {
            Path folder = MissingWeaving.path(each.toString());
            if (folder != null) {
                found.add(folder);
            }
        }
        return found;
    }

    private static boolean hasUnwovenClass() throws IOException {
        try (Classes classes = Classes.in(List.copyOf(EXAMINED))) {
            ClassIndex index = classes.index();
            Weaver weaver = Weaver.standard().with(RuleBook.of(classes.rules()).in(index));
            return classes.concerning(weaver, index).stream().anyMatch(each -> isUnwoven(weaver.weave(each, index)));
        }
    }

    /**
     * Returns whether a class still needs weaving. Errors count too, because this weaver does not track changes and
     * therefore reports errors for a durable class.
     */
    private static boolean isUnwoven(WeaveResult weaveResult) {
        return !weaveResult.alreadyWoven()
                && (weaveResult.classFile() != null
                        || weaveResult.report().problems().stream()
                                .anyMatch(each -> each.severity() == Severity.ERROR));
    }

    private static void attach() throws IOException, InterruptedException {
        URL self = SelfAttach.class.getProtectionDomain().getCodeSource().getLocation();
        ProcessBuilder command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        Objects.requireNonNull(MissingWeaving.path(self.toString()), "the agent's jar")
                                .toString(),
                        "attach",
                        Long.toString(ProcessHandle.current().pid()),
                        MissingWeaving.scanOptions(EXAMINED.stream().filter(Files::isDirectory)))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().keySet().removeAll(INHERITED);
        System.setProperty(Startup.SELF_ATTACHED, "true");
        Process child = command.start();
        try {
            if (!child.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("attaching has not finished after " + TIMEOUT_SECONDS + " s");
            }
            if (child.exitValue() != Main.DONE) {
                throw new IOException(
                        new String(child.getErrorStream().readAllBytes(), Charset.defaultCharset()).strip());
            }
        } finally {
            child.destroy();
            System.clearProperty(Startup.SELF_ATTACHED);
        }
    }
}
