package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.DeferringPool;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warning about a pool that cannot fail over. */
class DeferringPoolIT {
    @Test
    void methodsDeferTheirWork_eachFieldIsLoggedOnce(@TempDir Path folder) throws Exception {
        Path jar = Jars.pack(folder.resolve("pool.jar"), DeferringPool.class, DeferringPool.Commands.class);

        String errors = Program.java()
                .agent()
                .classPath(jar, Jars.annotations(folder))
                .main(DeferringPool.class)
                .run()
                .ok()
                .errors();

        assertThat(errors)
                .containsOnlyOnce("code=METHOD_DEFERS_WORK class=com.acme.DeferringPool member=reads")
                .containsOnlyOnce("code=METHOD_DEFERS_WORK class=com.acme.DeferringPool member=writes");
    }
}
