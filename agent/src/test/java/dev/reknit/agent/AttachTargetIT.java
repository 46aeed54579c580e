package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.agent.Program.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The command {@code attach} is given the id of a process that is not a JVM. */
@EnabledOnOs(OS.LINUX)
class AttachTargetIT {
    @Test
    void processThatIsNotAJvm_getsNoSignal() throws Exception {
        Process other = new ProcessBuilder("sleep", "300").start();
        try {
            String pid = Long.toString(other.pid());

            Result result = Program.java()
                    .jar(Jars.AGENT)
                    .argument("attach")
                    .argument(pid)
                    .run();

            assertThat(other.isAlive()).isTrue();
            // The child of a JVM may inherit a mask that blocks SIGQUIT, which then stays pending.
            assertThat(Files.readString(Path.of("/proc", pid, "status"))).containsPattern("ShdPnd:\\s+0+\n");
            assertThat(result.exit()).isEqualTo(1);
            assertThat(result.errors()).contains("process " + pid, "is not a JVM");
        } finally {
            other.destroyForcibly().waitFor();
        }
    }
}
