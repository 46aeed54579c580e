package dev.reknit.releases;

import com.acme.released.Repairs;
import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs {@link Repairs} to its end. */
final class RepairsProcess {
    private RepairsProcess() {}

    /** Returns the lines of its output. Settings are properties without the prefix {@code reknit.}. */
    static List<String> run(String command, Path folder, String... settings) throws IOException {
        ChildJvm jvm = ChildJvm.java()
                .classPath(Release.THIS_BUILD)
                .options(
                        "-Duser.dir=/proc/self/cwd",
                        "-Dorg.postgresql.pgservicefile=" + Setup.SERVICE_FILE,
                        "-Dreknit.store.default.segmentBytes=65536");
        Stream.of(settings).forEach(each -> jvm.options("-Dreknit." + each));
        Path log = Files.createTempFile(folder, "repairs", ".stderr");
        Process process = jvm.main(Repairs.class, command)
                .directory(folder.toFile())
                .redirectError(log.toFile())
                .start();
        // A read from a pipe ignores interrupts, so a test's timeout would not end it.
        CompletableFuture.delayedExecutor(2, TimeUnit.MINUTES).execute(process.toHandle()::destroyForcibly);
        List<String> output = process.inputReader().lines().toList();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("The application has failed after " + output + ":\n" + Files.readString(log));
        }
        return output;
    }
}
