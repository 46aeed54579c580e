package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An idle process with unsaved changes writes a checkpoint when it is asked to exit. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("integration")
class EndedProcessTest {
    private static final int SIGTERM = 128 + 15;

    @TempDir
    Path folder;

    /** Asks a process to exit. */
    private interface Request {
        void of(Process process) throws IOException;
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
    void sigterm_savesChanges() throws Exception {
        assertThat(run(41, SIGTERM, process -> process.toHandle().destroy())).isEqualTo("found 0");
        assertThat(run(1, SIGTERM, process -> process.toHandle().destroy())).isEqualTo("found 41");
        assertThat(run(0, SIGTERM, process -> process.toHandle().destroy())).isEqualTo("found 42");
    }

    @Test
    void exit_savesChanges() throws Exception {
        assertThat(run(41, 7, EndedProcessTest::tell)).isEqualTo("found 0");
        assertThat(run(1, 7, EndedProcessTest::tell)).isEqualTo("found 41");
    }

    @Test
    void returnFromMain_savesChanges() throws Exception {
        assertThat(run(41, 0, process -> process.outputWriter().close())).isEqualTo("found 0");
        assertThat(run(1, 0, process -> process.outputWriter().close())).isEqualTo("found 41");
    }

    private static void tell(Process process) throws IOException {
        process.outputWriter().write("\n");
        process.outputWriter().flush();
    }

    /** Returns the state that the process recovered at its start. */
    private String run(int change, int exit, Request request) throws IOException, InterruptedException {
        Process process = ChildJvm.java()
                .options(
                        "-Dreknit.store.default.folder=" + folder.resolve("store"),
                        "-Dreknit.store.default.segmentBytes=65536")
                .main(EndingUser.class, change)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            String found = output.readLine();
            while (found != null && !found.startsWith("found ")) {
                found = output.readLine(); // The store may have logged something first.
            }
            String changed = output.readLine();
            while (changed != null && !changed.equals("changed")) {
                changed = output.readLine();
            }
            assertThat(changed).isEqualTo("changed");
            request.of(process);
            while (output.readLine() != null) {
                continue; // The lines that are logged at shutdown.
            }
            assertThat(process.waitFor()).isEqualTo(exit);
            return "" + found;
        } finally {
            Process unused = process.destroyForcibly();
        }
    }
}
