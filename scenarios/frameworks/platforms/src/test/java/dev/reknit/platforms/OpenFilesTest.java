package dev.reknit.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.IoThread;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader such as a virus scanner may delay an operation of a store, but does not make it fail. */
class OpenFilesTest {
    @TempDir
    Path folder;

    private interface Change {
        void apply(DiskFolder store) throws IOException;
    }

    @ParameterizedTest
    @ValueSource(strings = {"from", "to"})
    void rename_outlastsAReader(String read) throws Exception {
        Files.writeString(folder.resolve("from"), "new");
        Files.writeString(folder.resolve("to"), "old");

        whileReading(read, store -> store.rename("from", "to"));

        assertThat(folder.resolve("to")).hasContent("new");
        assertThat(folder.resolve("from")).doesNotExist();
    }

    @Test
    void deletion_outlastsAReader() throws Exception {
        Files.writeString(folder.resolve("file"), "old");

        whileReading("file", store -> store.delete("file"));

        assertThat(folder.resolve("file")).doesNotExist();
    }

    /** Keeps a file open until the change has ended, or waits for its next attempt. */
    private void whileReading(String name, Change change) throws Exception {
        try (DiskFolder store = DiskFolder.open(folder)) {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                change.apply(store);
                return true;
            });
            Thread thread = IoThread.create("change", task);
            try (InputStream reader = new FileInputStream(folder.resolve(name).toFile())) {
                thread.start();
                while (!task.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
                    Thread.yield();
                }
                assertThat(reader.readAllBytes()).hasSize(3);
            }
            task.get();
        }
    }
}
