package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stores in real deployments: minimal runtime images, applications that copy their own folder, and limited file
 * systems.
 */
@Timeout(120)
@Tag("integration")
class StorePlacesTest {
    @TempDir
    Path temporary;

    private final List<Process> started = new ArrayList<>();

    /** A process with a store, which reads commands and answers each with a line. */
    private record Driven(Process process, BufferedReader answers, Writer orders) {
        String tell(String order) throws IOException {
            orders.write(order + "\n");
            orders.flush();
            return answers.readLine();
        }
    }

    private Driven start(Path folder, String... options) throws IOException {
        Process process = ChildJvm.java()
                .options(options)
                .main(DrivenStore.class, folder)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        started.add(process);
        return new Driven(
                process, process.inputReader(StandardCharsets.UTF_8), process.outputWriter(StandardCharsets.UTF_8));
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Process each : started) {
            each.destroyForcibly().waitFor();
        }
    }

    @Test
    void minimalRuntimeImage_supportsStores() throws IOException {
        Driven small = start(
                temporary.resolve("store"),
                "--limit-modules",
                "java.base,java.logging,java.management,java.sql,jdk.jfr");
        assertThat(small.answers().readLine()).isEqualTo("open");
        assertThat(small.tell("append")).isEqualTo("1");
        assertThat(small.tell("snapshot")).isEqualTo("snapshot at 1");
    }

    @Test
    void applicationThatCopiesItsOwnFolder_keepsItsLock() throws Exception {
        Path folder = temporary.resolve("store");
        Driven first = start(folder);
        assertThat(first.answers().readLine()).isEqualTo("open");
        assertThat(first.tell("append")).isEqualTo("1");
        assertThat(first.tell("copy " + temporary.resolve("copy"))).isEqualTo("copied");

        assertThat(start(folder).answers().readLine())
                .startsWith("The store in " + folder.toRealPath() + " is open already, by process "
                        + first.process().pid() + " on ");
        assertThat(first.tell("append")).isEqualTo("2");
        assertThat(start(temporary.resolve("copy")).answers().readLine())
                .as("the copy is nobody's")
                .isEqualTo("open");

        first.process().destroyForcibly().waitFor();
        Driven next = start(folder);
        assertThat(next.answers().readLine()).isEqualTo("open");
        assertThat(next.tell("append")).isEqualTo("3");
    }

    /** Processes on other machines cannot be inspected, so the test writes the lock file as such a process would. */
    @ParameterizedTest
    @ValueSource(strings = {"process 1 on another, started 2026-01-02T03:04:05Z", ""})
    void folderTakenOverByAnotherMachine_isNotWrittenByItsFormerOwner(String holder) throws Exception {
        Path folder = temporary.resolve("store");
        Driven first = start(folder);
        assertThat(first.answers().readLine()).isEqualTo("open");
        assertThat(first.tell("append")).isEqualTo("1");
        Files.writeString(folder.resolve(FolderLock.NAME), holder);
        byte[] before = Files.readAllBytes(folder.resolve(Segments.name(1)));
        assertThat(first.tell("append")).contains("failed: the folder is open in another process now, " + holder);
        assertThat(Files.readAllBytes(folder.resolve(Segments.name(1)))).isEqualTo(before);
    }

    @Test
    void deletedLockFile_failsTheStoreBeforeAnythingIsAcknowledged() throws Exception {
        Driven first = start(temporary);
        assertThat(first.answers().readLine()).isEqualTo("open");
        Files.delete(temporary.resolve(FolderLock.NAME));
        assertThat(first.tell("append")).contains("the folder, or the file lock in it, was deleted");
        assertThat(start(temporary).answers().readLine()).isEqualTo("open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invalid argument", "Operation not supported", "Function not implemented"})
    void folderWithoutFsyncSupport_isStillUsed(String words) throws IOException {
        assertThat(FolderSync.isDone(() -> {
                    throw new IOException(words);
                }))
                .isFalse();
        assertThat(FolderSync.isDone(() -> {})).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fileSystemWithoutDirectoryFsync_isRecognizedByTheKernelError() throws IOException {
        assertThat(DiskFolder.sync(Path.of("/proc"))).isFalse();
        assertThat(DiskFolder.sync(temporary)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Input/output error", "No space left on device", "Stale file handle", "Read-only file system"})
    void folderWhoseFsyncFails_isRejected(String words) {
        IOException failure = new IOException(words);
        assertThatThrownBy(() -> FolderSync.isDone(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }
}
