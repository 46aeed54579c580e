package dev.reknit.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BackedUp;
import dev.reknit.BackedUpException;
import dev.reknit.Retry;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that a method changes are restored when it fails. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Needs symbolic links and POSIX permissions")
class BackedUpTest {
    private static final String ROOT = "target/backed-up";
    private static final String REPORTS = ROOT + "/reports";
    private static final Path MAY = Path.of(REPORTS, "2026/may");

    /** The folder that holds the backups of {@link #REPORTS}. */
    private static final Path SHELF = Path.of(ROOT, ".reports.reknit-backup");

    private final IOException failure = new IOException("halfway");
    private final Writer writer = new Writer();

    interface Body {
        void run() throws IOException;
    }

    static final class Writer {
        @BackedUp(value = REPORTS, to = ROOT + "/$BACKUPS")
        void unresolved(Body body) throws IOException {
            body.run();
        }

        @BackedUp({REPORTS, ROOT + "/index"})
        void both(Body body) throws IOException {
            assertBackedUp(REPORTS);
            body.run();
        }

        @Retry(maxRetries = 2, delay = 0, jitter = 0)
        @BackedUp(REPORTS)
        void retried(Body body) throws IOException {
            assertBackedUp(REPORTS);
            body.run();
        }

        @BackedUp(value = REPORTS + "/2026", maxWait = 0)
        void year(Body body) throws IOException {
            assertBackedUp(REPORTS + "/2026");
            body.run();
        }

        @BackedUp(value = REPORTS, exclude = "*.log")
        void excluding(Body body) throws IOException {
            body.run();
        }

        @BackedUp(value = REPORTS, maxWait = 0)
        void impatient() {
            assertBackedUp(REPORTS);
        }

        @BackedUp(REPORTS)
        CompletableFuture<String> later(Callable<CompletableFuture<String>> body) throws Exception {
            assertBackedUp(REPORTS);
            return body.call();
        }
    }

    /** Checks that the latest backup, that of the current attempt, has the files of the folder. */
    private static void assertBackedUp(String folder) {
        Path path = Path.of(folder);
        Path shelf = path.resolveSibling("." + path.getFileName() + ".reknit-backup");
        try (BackupRepository backups = BackupRepository.open(new ReadOnlyFolder(shelf), null)) {
            List<Backup> all = backups.backups();
            assertThat(ownFiles(MadeBackups.restored(backups, all.get(all.size() - 1))))
                    .isEqualTo(ownFiles(Tree.of(path)));
        }
    }

    /** Excludes the backups of a nested folder, and the folder that links to them. */
    private static Map<String, String> ownFiles(Map<String, String> tree) {
        tree.keySet().removeIf(each -> each.isEmpty() || each.contains(".reknit-backup"));
        return tree;
    }

    @BeforeEach
    void fill() throws IOException {
        FolderRestore.delete(Files.createDirectories(Path.of(ROOT)), any -> false);
        Tree.write(MAY, "old");
        Tree.write(Path.of(REPORTS, "gone"), "here");
        Files.createSymbolicLink(Path.of(REPORTS, "link"), Path.of("gone"));
    }

    @Test
    void unresolvedTarget_failsBeforeTheBodyRuns() {
        assertThatThrownBy(() -> writer.unresolved(() -> Tree.write(MAY, "new")))
                .isInstanceOf(BackedUpException.class)
                .hasMessageContainingAll("$BACKUPS", "variable");

        assertThat(MAY).hasContent("old");
        assertThat(Path.of(ROOT, "$BACKUPS")).doesNotExist();
    }

    @Test
    void excludedFilesAndLostAndFound_areLeftAlone() throws IOException {
        Path ofVolume = Files.createDirectory(Path.of(REPORTS, "lost+found"));
        Files.setPosixFilePermissions(ofVolume, Set.of());
        try {
            assertThatThrownBy(() -> writer.excluding(() -> {
                        Tree.write(MAY, "new");
                        Tree.write(Path.of(REPORTS, "run.log"), "why it failed");
                        throw failure;
                    }))
                    .isSameAs(failure);
        } finally {
            Files.delete(ofVolume);
        }

        assertThat(MAY).hasContent("old");
        assertThat(Path.of(REPORTS, "run.log")).hasContent("why it failed");
    }

    @Test
    void failure_restoresAllFiles_evenOnAnInterruptedThread() {
        Map<String, String> before = Tree.of(Path.of(REPORTS));
        assertThatThrownBy(() -> writer.both(() -> {
                    Tree.write(MAY, "new");
                    Tree.write(Path.of(REPORTS, "a/b"), "more");
                    Tree.write(Path.of(ROOT, "index"), "first");
                    Files.delete(Path.of(REPORTS, "gone"));
                    Files.delete(Path.of(REPORTS, "link"));
                    Thread.currentThread().interrupt();
                    throw failure;
                }))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(Tree.of(Path.of(REPORTS))).isEqualTo(before);
        assertThat(Path.of(ROOT, "index")).doesNotExist();
    }

    @Test
    void openFile_keepsItsIdentity() throws IOException {
        try (OutputStream out = Files.newOutputStream(MAY, StandardOpenOption.APPEND)) {
            assertThatThrownBy(() -> writer.both(() -> {
                        out.write('?');
                        throw failure;
                    }))
                    .isSameAs(failure);
            out.write('!');
        }
        assertThat(MAY).hasContent("old!");
    }

    @Test
    void eachAttempt_seesTheOriginalFiles() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        writer.retried(() -> {
            Tree.write(MAY, Files.readString(MAY) + "+");
            if (attempts.incrementAndGet() < 3) {
                throw failure;
            }
        });
        assertThat(MAY).hasContent("old+");
    }

    @Test
    void nestedCalls_restoreOnlyTheirOwnChanges() {
        Body failing = () -> {
            Tree.write(MAY, "inner");
            throw failure;
        };
        assertThatThrownBy(() -> writer.both(() -> {
                    writer.year(() -> Tree.write(MAY, "outer"));
                    assertThatThrownBy(() -> writer.both(failing)).isSameAs(failure);
                    assertThatThrownBy(() -> writer.year(failing)).isSameAs(failure);
                    assertThat(MAY).hasContent("outer");
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(MAY).hasContent("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"completes", "fails", "is cancelled"})
    void stage_holdsTheFilesUntilItEnds(String how) throws Exception {
        CompletableFuture<String> running = new CompletableFuture<>();
        CompletableFuture<String> first = writer.later(() -> running);
        CompletableFuture<String> second = writer.later(() -> CompletableFuture.completedFuture(Files.readString(MAY)));
        Tree.write(MAY, "new");
        assertThatThrownBy(() -> writer.year(() -> {}))
                .isInstanceOf(BackedUpException.class)
                .hasMessageContaining("Raise maxWait");
        switch (how) {
            case "completes" -> running.complete("");
            case "fails" -> running.completeExceptionally(failure);
            default -> {
                first.cancel(true);
                Tree.write(MAY, "late");
                running.complete("");
            }
        }
        assertThat(second.get()).isEqualTo(how.equals("completes") ? "new" : "old");
        writer.year(() -> Tree.write(MAY, "later"));
        assertThat(MAY).hasContent("later");
    }

    @Test
    void failedBackup_preventsTheMethodFromRunning() throws IOException {
        Files.createFile(SHELF);
        assertThatThrownBy(() -> writer.both(() -> Tree.write(MAY, "new")))
                .isInstanceOf(BackedUpException.class)
                .hasMessageContaining("cannot be backed up");
        assertThat(MAY).hasContent("old");
        Files.delete(SHELF);
        try (DiskFolder ofAnotherProcess = DiskFolder.open(SHELF)) {
            assertThatThrownBy(writer::impatient).hasMessageContaining("another call held the files");
        }
        writer.both(() -> {});
    }

    @Test
    void backupOfADeadProcess_isKept(@TempDir Path copy) throws IOException {
        writer.both(() -> {
            Tree.write(MAY, "half");
            Files.copy(SHELF.resolve("attempt.tmp"), copy.resolve("mark"));
        });
        Files.move(copy.resolve("mark"), SHELF.resolve("attempt.tmp"));
        writer.impatient();
        writer.impatient();
        try (BackupRepository backups = BackupRepository.open(new ReadOnlyFolder(SHELF), null)) {
            assertThat(backups.backups()).extracting(Backup::name).containsExactly("interrupted", "");
            backups.restore(backups.backups().get(0), "", copy, false, progress -> {});
        }
        assertThat(copy.resolve("2026/may")).hasContent("old");
    }
}
