package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.Scratch;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.KeyRing;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Immediately restores each backup that a test's command has taken, and compares it with its source. */
final class MadeBackup {
    private MadeBackup() {}

    /** Checks a successful {@code backup} command with these arguments. */
    static void assertComesBack(List<String> arguments) {
        Path target = Path.of(arguments.get(arguments.indexOf("--to") + 1));
        int key = arguments.indexOf("--key-file");
        List<String> keys = key < 0 ? List.of() : arguments.subList(key, key + 2);
        try (BackupRepository backups = RepositoryArguments.openToRead(
                new BackupTarget(target.toString(), null), key < 0 ? null : KeyRing.ofFile(Path.of(keys.get(1))))) {
            Backup backup = backups.backups().get(backups.backups().size() - 1);
            Path scratch = Files.createTempDirectory("restored");
            try {
                List<Object> restore =
                        new ArrayList<>(List.of("restore", target, "--backup", backup.number(), "--to", scratch));
                restore.addAll(keys);
                assertThat(Shelf.run(restore.toArray()).err()).isEmpty();
                compare(backup, Path.of(backup.isStore() ? arguments.get(1) : backup.source()), scratch);
            } finally {
                Scratch.delete(scratch);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void compare(Backup backup, Path source, Path restored) throws IOException {
        if (backup.excluded().isEmpty() && backup.missed().isEmpty()) {
            assertThat(files(restored)).isEqualTo(files(source));
        }
        assertThat(files(restored))
                .allSatisfy(each -> assertThat(restored.resolve(each)).hasSameBinaryContentAs(source.resolve(each)));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(each -> Files.isRegularFile(each) && !isBookkeeping("" + each.getFileName()))
                    .map(folder::relativize)
                    .sorted()
                    .toList();
        }
    }

    private static boolean isBookkeeping(String name) {
        return StoreLayout.isOwn(name) && !StoreLayout.isData(name) && !StoreLayout.isBounds(name);
    }
}
