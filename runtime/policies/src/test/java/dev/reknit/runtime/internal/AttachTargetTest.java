package dev.reknit.runtime.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "attaching sends no signal there")
class AttachTargetTest {
    private static final long SELF = ProcessHandle.current().pid();

    @TempDir
    Path folder;

    @Test
    void jvmWhoseInstallationWasReplaced_isAccepted() throws IOException {
        Path maps =
                maps("7f00-7f01 r--p 0 08:01 1 /srv/caf\u00e9", "7f02-7f03 r-xp 0 08:01 2 /jdk/libjvm.so (deleted)");

        assertThatCode(() -> AttachTarget.requireJvm(SELF, maps, () -> false)).doesNotThrowAnyException();
    }

    @Test
    void processWithoutTheLibrary_isRejectedDespiteAStaleListing() throws IOException {
        Path maps = maps("7f00-7f01 r-xp 0 08:01 1 /usr/lib/libc.so.6");

        assertThatIOException()
                .isThrownBy(() -> AttachTarget.requireJvm(SELF, maps, () -> true))
                .withMessageContaining("not a JVM");
    }

    @Test
    void jvmWithoutAHandler_isAcceptedOnlyIfItListensAlready() throws IOException {
        Path maps = maps("7f02-7f03 r-xp 0 08:01 2 /jdk/libjvm.so");
        Path status = Files.writeString(folder.resolve("status"), "NSpid:\t4711\t1\nSigCgt:\t2000000181005ccf\n");
        assertThatCode(() -> AttachTarget.requireJvm(SELF, maps, () -> true)).doesNotThrowAnyException();

        Files.writeString(status, "NSpid:\t4711\t1\nSigCgt:\t2000000181001cc8\n");
        assertThatIOException()
                .isThrownBy(() -> AttachTarget.requireJvm(SELF, maps, () -> true))
                .withMessageContaining("SIGQUIT");

        Files.createFile(Files.createDirectories(folder.resolve("root/tmp")).resolve(".java_pid1"));
        assertThatCode(() -> AttachTarget.requireJvm(SELF, maps, () -> true)).doesNotThrowAnyException();
    }

    @Test
    void hiddenLibraries_javaIsAcceptedUnlisted() {
        assertThatCode(() -> AttachTarget.requireJvm(SELF, folder.resolve("none"), () -> false))
                .doesNotThrowAnyException();
    }

    @Test
    @Tag("integration")
    void hiddenLibraries_otherExecutableMustBeListed() throws Exception {
        Process other = new ProcessBuilder("sleep", "300").start();
        try {
            assertThatIOException()
                    .isThrownBy(() -> AttachTarget.requireJvm(other.pid(), folder.resolve("none"), () -> false))
                    .withMessageContaining("not a JVM");
            assertThatCode(() -> AttachTarget.requireJvm(other.pid(), folder.resolve("none"), () -> true))
                    .doesNotThrowAnyException();
        } finally {
            other.destroyForcibly().waitFor();
        }
    }

    private Path maps(String... lines) throws IOException {
        return Files.writeString(folder.resolve("maps"), String.join("\n", lines), ISO_8859_1);
    }
}
