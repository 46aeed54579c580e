package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's example of failover, rollback and retry as a source file. */
class ReadmeCombinedIT {
    @Test
    void mirrorsFail_eachFileIsAddedOnce(@TempDir Path folder) throws Exception {
        String example = Pattern.compile("(?s)```java combined\\n(.*?)```")
                .matcher(Files.readString(Path.of("..", "README.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        var result = Program.java()
                .agent("log=debug")
                .classPath(Jars.AGENT)
                .argument(Files.writeString(folder.resolve("Sync.java"), example))
                .run()
                .ok();

        assertThat(result.out()).contains("[a, b]");
        assertThat(result.errors()).contains("code=CALL_RECOVERED method=Sync.download() attempts=2");
    }
}
