package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.Context;
import com.acme.Unlisted;
import dev.reknit.agent.Program.Result;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The DEBUG notice that only logs receive. */
class DebugLogIT {
    private static final String CODE = "code=FAILURE_NOT_RETRIED";

    @TempDir
    private Path folder;

    @Test
    void logbackAtDebug_hasTheNotice() throws Exception {
        Result result = run(
                Program.java().agent(),
                Jars.of(LoggerFactory.class),
                Jars.of(LoggerContext.class),
                Jars.of(Context.class));
        assertThat(result.out()).containsOnlyOnce(CODE);
    }

    @Test
    void optionLogIsDebug_stderrHasTheNotice() throws Exception {
        assertThat(run(Program.java().agent("log=debug")).errors()).containsOnlyOnce(CODE);
    }

    @Test
    void withoutDebug_nothingIsWritten() throws Exception {
        assertThat(run(Program.java().agent()).errors()).doesNotContain(CODE);
    }

    private Result run(Program program, Path... libraries) throws Exception {
        Path[] path = Arrays.copyOf(libraries, libraries.length + 2);
        path[libraries.length] = Jars.pack(folder.resolve("unlisted.jar"), Unlisted.class);
        path[libraries.length + 1] = Jars.annotations(folder);
        return program.classPath(path).main(Unlisted.class).run().ok();
    }
}
