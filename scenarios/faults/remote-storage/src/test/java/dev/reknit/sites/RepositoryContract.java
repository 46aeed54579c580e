package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.backup.BackupKind;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.BackupFile;
import dev.reknit.sites.woven.Ledger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/** Backups as the only copy, on each kind of storage. */
public abstract class RepositoryContract extends Places {
    private String backUp(int code, String folder, Object... more) {
        return reknit(
                code,
                Stream.concat(Stream.of("backup", at(folder), "--to", repository), Stream.of(more))
                        .toArray());
    }

    private String restore(int code, String folder, Object... more) {
        return reknit(
                code,
                Stream.concat(Stream.of("restore", repository, "--to", at(folder)), Stream.of(more))
                        .toArray());
    }

    private String[] schedule() {
        return new String[] {"backup.to=" + repository, "backup.onShutdown=on", "backup.keep=1 latest"};
    }

    @Test
    void lostCheckpoint_isReportedAndTheGoodBackupIsKept() throws IOException {
        checkpointOnly(schedule());
        store.delete(named(store, ".snapshot").get(0));

        assertThat(book("other", "second", schedule())).contains("BACKUP_FAILED", "BACKUP_FOUND_DAMAGE");
        backUp(1, "store", "--keep", "1 latest");

        assertThat(restore(3, "again")).contains("--backup 2");
        restore(0, "again", "--backup", 2);
        restore(3, "again", "--backup", 4, "--replace");
        assertThat(entries("again", "main")).containsExactly("precious");
        reknit(0, "repair", store, "--from", repository, "--yes");
        backUp(0, "store");
    }

    @Test
    void unmountedSource_isReportedAndTheBackupBeforeIsKept() throws IOException {
        Path file = write("data/file", "precious".repeat(100));
        backUp(0, "data");
        Files.delete(file);

        assertThat(backUp(1, "data", "--keep", "1 latest")).contains("Sudden loss", "Backup 1 is kept");
        Path pid = write("data/pid", "12345");
        backUp(0, "data", "--keep", "1 latest");
        Files.delete(pid);
        backUp(1, "data", "--keep", "1 latest");

        restore(0, "again", "--backup", 1);
        assertThat(at("again/file")).hasSize(800);
    }

    @Test
    void twoStoresWithOnePath_keepTheirOwnBackups() throws IOException {
        book("main", "of a", schedule());
        Files.move(at("store"), at("a"));
        for (int i = 0; i < 2; i++) {
            book("main", "of b");
            backUp(0, "store", "--keep", "1 latest");
        }

        Matcher ids = Pattern.compile("#(\\w+)").matcher(restore(3, "none"));
        List<List<String>> found = new ArrayList<>();
        while (ids.find()) {
            restore(0, ids.group(1), "--of", ids.group(1));
            found.add(entries(ids.group(1), "main"));
        }
        assertThat(found).containsExactly(List.of("of a"), List.of("of b", "of b"));
        assertThat(named(repository, ".backup")).hasSize(2);
    }

    @Test
    void lostVolume_failsTheStart_untilTheStoreIsRestored() throws IOException {
        book("main", "sold", schedule());
        String[] beside = Arrays.copyOf(schedule(), schedule().length + 1);
        beside[beside.length - 1] = "acceptLoss=" + at("store").toRealPath();
        try (Program other = start("other", beside)) {
            ledger(other, "main").book("of another store");
        }
        Files.move(at("store"), at("lost"));
        List<String> before = repository.list();

        Throwable refusal = catchThrowable(() -> book("main", "sold again", schedule()));

        assertThat(refusal).hasMessageContainingAll("reknit restore", "--continue", "another repository");
        assertThat(at("store")).doesNotExist();
        assertThat(repository.list()).hasSameElementsAs(before);
        restore(0, "store", "--of", at("lost").toRealPath().resolveSibling("store"), "--continue");
        assertThat(book("main", "next", schedule())).doesNotContain("BACKUP_");
        assertThat(entries("store", "main")).containsExactly("sold", "next");
    }

    @Test
    void knownRepositoryIsMissing_failsUntilItIsInitialized() throws IOException {
        book("main", "one", schedule());
        backUp(0, "store");
        for (String each : repository.list()) {
            repository.delete(each);
        }

        assertThat(book("main", "two", schedule())).contains("BACKUP_FAILED", "reknit init");
        assertThat(backUp(3, "store")).contains("reknit init");
        assertThat(repository.list()).isEmpty();

        reknit(0, "init", repository);
        assertThat(book("main", "three", schedule())).doesNotContain("BACKUP_");
    }

    @Test
    void filesBesideAStore_areBackedUpAndRestored() throws IOException {
        book("main", "one");
        write("store/uploads/a.pdf", "pdf");
        write("store/settings.ini", "ini");
        backUp(0, "store");
        book("main", "two", schedule());

        assertThat(reknit(0, "files", repository, "--backup", 1)).contains("uploads/a.pdf", ".log");
        assertThat(restore(0, "again")).contains("from backup 1");
        restore(0, "single", "settings.ini");
        write("store/settings.ini", "newer");
        restore(0, "store", "--replace");

        assertThat(at("again/uploads/a.pdf")).hasContent("pdf");
        assertThat(at("single")).hasContent("ini");
        assertThat(at("store/settings.ini")).hasContent("newer");
        assertThat(entries("again", "main")).containsExactly("one", "two");
    }

    @Test
    void storeWithinAFolder_isConsistentWhileItCheckpoints() throws IOException {
        write("data/note", "text");
        Ledger ledger = ledger(start("data/store"), "main");
        ledger.note("x".repeat(1_200_000));
        Checkpoints.checkpoint(ledger);
        try (BackupRepository backups = Backups.open(repository.toString(), null)) {
            backups.backUp(
                    at("data"),
                    new BackupOptions(
                            BackupKind.FULL,
                            "",
                            List.of("*.log"),
                            progress -> {
                                while (ledger.entries().size() < 5) {
                                    ledger.book("meanwhile");
                                    Checkpoints.checkpoint(ledger);
                                }
                            },
                            Assertions::fail));
        }

        restore(0, "again");
        restore(0, "alone", "--of", "data/store");

        assertThat(at("again/note")).hasContent("text");
        assertThat(entries("again/store", "main")).hasSize(5).isEqualTo(entries("alone", "main"));
        reknit(0, "verify", at("again/store"));
    }

    @Test
    void newestBackupIsDamagedOrLost_restoreDoesNotTakeAnOlderOne() throws IOException {
        for (String each : List.of("one", "two")) {
            book("main", each);
            backUp(0, "store");
        }
        for (boolean lose : List.of(false, true)) {
            damage(repository, BackupFile.BACKUP.name(2), lose);

            assertThat(reknit(1, "backups", repository)).contains("UNREADABLE  backup 2");
            reknit(1, "verify", repository);
            reknit(3, "restore", repository, "--verify");
            assertThat(restore(3, "store", "--replace")).contains("--backup 1");
        }
        assertThat(entries("store", "main")).containsExactly("one", "two");
    }

    @Test
    void keys_coverAllThatABackupUsesAndCanBeRetired() throws IOException {
        String one = "one = " + "A".repeat(43) + "=\n";
        String two = "two = " + "Q".repeat(43) + "=\n";
        Path keys = Files.writeString(Files.createTempFile(above, "keys", ""), one);
        write("data/file", "confidential");
        backUp(0, "data");
        assertThat(contents()).contains("confidential");

        backUp(0, "data", "--key-file", keys);
        reknit(0, "forget", repository, 1, "--key-file", keys);
        assertThat(contents()).doesNotContain("confidential");
        backUp(3, "data");

        backUp(0, "data", "--key-file", Files.writeString(keys, one + two));
        backUp(0, "data", "--key-file", Files.writeString(keys, two), "--keep", "1 latest");
        restore(0, "new", "--key-file", keys);
        restore(3, "old", "--key-file", keys, "--backup", 2);

        reknit(0, "rekey", repository, "--key-file", Files.writeString(keys, one + two));
        restore(0, "old", "--key-file", Files.writeString(keys, two), "--backup", 2);
        assertThat(at("old/file")).hasContent("confidential");
        assertThat(named(repository, ".pack")).hasSize(1);
    }

    @Test
    void onePlaceForSiteAndBackups_isRekeyedAndVerifiedAsBoth() throws IOException {
        String one = "one = " + "A".repeat(43) + "=\n";
        String two = "two = " + "Q".repeat(43) + "=\n";
        Path keys = Files.writeString(Files.createTempFile(above, "keys", ""), one);
        String[] settings = {
            "encryption=file:" + keys,
            "ship.to=" + repository,
            "ship.grace=0s",
            "backup.to=" + repository,
            "backup.onShutdown=on"
        };
        book("main", "first", settings);
        reknit(0, "rekey", store, "--key-file", Files.writeString(keys, one + two), "--encrypt-only");
        book("main", "second", settings);
        reknit(1, "verify", repository, "--key-file", Files.writeString(keys, two));

        reknit(0, "rekey", repository, "--key-file", Files.writeString(keys, one + two), "--encrypt-only");
        book("main", "third", settings);
        reknit(0, "rekey", repository, "--key-file", keys);

        assertThat(reknit(0, "verify", repository, "--key-file", Files.writeString(keys, two)))
                .doesNotStartWith("0 backups");
        restore(0, "again", "--backup", 1, "--key-file", keys);
        assertThat(restore(0, "store", "--replace", "--backup", 1, "--key-file", keys))
                .contains("kept as backup 4");
    }

    private String contents() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String each : repository.list()) {
            text.append(new String(repository.read(each), StandardCharsets.ISO_8859_1));
        }
        return text.toString();
    }

    @Test
    void repackingDuringARestore_doesNotDisturbIt() throws IOException {
        Path gone = write("data/gone", "only in the first");
        write("data/kept", "in both of the backups");
        backUp(0, "data");
        Files.delete(gone);
        byte[] large = new byte[SLOW ? 30 << 20 : 3 << 20];
        new Random(1).nextBytes(large);
        Files.write(at("data/first"), large);
        backUp(0, "data");

        try (BackupRepository reader = BackupRepository.open(new BackupTarget("" + repository, null).read(""), null)) {
            AtomicBoolean isDone = new AtomicBoolean();
            reader.restore(reader.backups().get(1), "", at("again"), false, progress -> {
                if (!isDone.getAndSet(true)) {
                    reknit(0, "forget", repository, 1);
                }
            });
        }

        assertThat(repository.list()).doesNotContain(BackupFile.PACK.name(1));
        assertThat(at("again/kept")).hasContent("in both of the backups");
        assertThat(Files.mismatch(at("again/first"), at("data/first"))).isNegative();
    }

    @Test
    void concurrentCommands_takeTurns() throws Exception {
        write("data/file", "text");
        FutureTask<String> waiting = new FutureTask<>(() -> backUp(0, "data"));
        try (BackupRepository held = Backups.open(repository.toString(), null)) {
            new Thread(waiting).start();
            assertThat(backUp(3, "data", "--lock-wait", 0)).contains("locked by");
            held.backUp(at("data"), BackupOptions.DEFAULTS);
        }
        assertThat(waiting.get()).contains("backup 2 of");
    }

    @Test
    void damagedCopyOfAnInterruptedRepack_doesNotReplaceTheOriginal() throws IOException {
        Path gone = write("data/gone", "only in the first");
        write("data/kept", "in both of the backups");
        backUp(0, "data");
        Files.delete(gone);
        backUp(0, "data");
        byte[] original = repository.read(BackupFile.PACK.name(1));
        reknit(0, "forget", repository, 1);
        repository.create(BackupFile.PACK.name(1), original);
        String repacked = Collections.max(named(repository, ".pack"));
        byte[] copy = repository.read(repacked);
        copy[new String(copy, StandardCharsets.ISO_8859_1).indexOf("in both")] ^= 1;
        repository.replace(repacked, copy);

        reknit(0, "forget", repository);

        restore(0, "again");
        assertThat(at("again/kept")).hasContent("in both of the backups");
    }
}
