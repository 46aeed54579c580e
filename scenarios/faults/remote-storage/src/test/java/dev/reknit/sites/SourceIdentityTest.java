package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.ReadOnlyFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which backups count as those of one store, and so replace each other under retention. */
class SourceIdentityTest extends Places {
    /** Makes a call in a store, whose schedule then keeps one backup. */
    private void bookAndBackUp(String folder, String entry, String... more) {
        Stream<String> schedule = Stream.of("backup.to=" + repository, "backup.onShutdown=on", "backup.keep=1 latest");
        Program program = start(folder, Stream.concat(schedule, Stream.of(more)).toArray(String[]::new));
        try (program) {
            ledger(program, "main").book(entry);
        }
        assertThat(program.notices).noneMatch(each -> each.contains("BACKUP_F"));
    }

    private List<Backup> backups() {
        try (BackupRepository backups = BackupRepository.open(Path.of(repository.toString()))) {
            return backups.backups();
        }
    }

    @Test
    void storeBehindASymbolicLink_isOneSource() throws IOException {
        bookAndBackUp("store", "one");
        Path link = Files.createSymbolicLink(at("current"), at("store"));

        bookAndBackUp("current", "two");
        reknit(0, "backup", link, "--to", repository, "--keep", "1 latest");
        try (BackupRepository backups = BackupRepository.open(Path.of(repository.toString()))) {
            backups.backUpStore(new ReadOnlyFolder(link), BackupOptions.DEFAULTS);
        }

        assertThat(backups())
                .extracting(Backup::source)
                .containsOnly(at("store").toRealPath().toString());
    }

    @Test
    void storeThatIsMountedElsewhere_keepsItsSourceAndRetention() throws IOException {
        bookAndBackUp("store", "one");
        String source = backups().get(0).source();

        String former = "store";
        for (String each : List.of("second", "third", "store")) {
            Files.move(at(former), at(each));
            bookAndBackUp(each, each);
            assertThat(backups()).extracting(Backup::source).containsExactly(source);
            former = each;
            Files.move(at(each), at("lost"));
            assertThatThrownBy(() -> bookAndBackUp(each, "anew")).hasMessageContaining("former store");
            Files.move(at("lost"), at(each));
        }

        reknit(0, "restore", repository, "--to", at("again"));
        assertThat(entries("again", "main")).containsExactly("one", "second", "third", "store");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fileCopyAtAnotherPath_isAnotherSource(boolean originalIsOnAnotherHost) throws IOException {
        bookAndBackUp("store", "one");
        copy("store", "clone");
        if (originalIsOnAnotherHost) {
            bookAndBackUp("store", "original");
            Files.move(at("store"), at("invisible"));
        }

        bookAndBackUp("clone", "clone");

        assertThat(backups()).extracting(Backup::source).hasSize(2).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "copy"})
    void copyAtThePathOfItsOriginal_doesNotReplaceTheOriginalsBackups(String command) throws IOException {
        bookAndBackUp("store", "production");
        Backup production = backups().get(0);
        Files.move(at("store"), at("invisible"));
        if (command.equals("restore")) {
            reknit(0, "restore", repository, "--to", at("store"));
        } else {
            reknit(0, "copy", at("invisible"), at("store"));
        }

        bookAndBackUp("store", "test");
        bookAndBackUp("store", "test");

        assertThat(backups()).hasSize(2).contains(production);
        assertThat(reknit(3, "restore", repository, "--to", at("again"))).contains("--of");
    }

    @Test
    void storeThatIsRestoredInPlace_keepsItsSource() {
        bookAndBackUp("store", "one");
        String source = backups().get(0).source();

        reknit(0, "restore", repository, "--to", at("store"), "--replace");
        bookAndBackUp("store", "two");

        assertThat(backups()).extracting(Backup::source).containsExactly(source);
    }

    @Test
    void successorOfARestoredCopy_isTheSameSourceAsThatCopy() throws IOException {
        bookAndBackUp("store", "production");
        Files.move(at("store"), at("invisible"));
        reknit(0, "restore", repository, "--to", at("store"));
        bookAndBackUp("store", "test", "ship.to=" + site);
        List<Backup> before = backups();
        Files.move(at("store"), at("lost"));

        bookAndBackUp("store", "test", "ship.to=" + site, "ship.restoreOnStart=on");

        assertThat(backups()).hasSize(2).contains(before.get(0)).doesNotContain(before.get(1));
    }
}
