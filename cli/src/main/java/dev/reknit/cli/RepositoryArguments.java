package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadOnlyFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the folder of a backup repository. */
final class RepositoryArguments extends KeyArguments {
    private static final Pattern KEPT = Pattern.compile("\\d{20}\\.(pack|backup|backup\\.deleted)");

    /** To be written; begun if there is none. */
    BackupRepository open(Path folder) {
        if (Files.exists(folder) && !isRepository(folder) && !isEmpty(folder)) {
            throw new CannotException(
                    folder + " has other files than backups. Name a folder that is empty, or not there yet.");
        }
        return BackupRepository.open(DiskFolder.open(folder), keys());
    }

    /** To be read; another process may write. */
    BackupRepository look(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new CannotException("There is no folder " + folder + ".");
        }
        if (!isRepository(folder)) {
            throw new CannotException("There are no backups in " + folder + ".");
        }
        return look(folder, keys());
    }

    static BackupRepository look(Path folder, @Nullable KeyProvider keys) {
        return BackupRepository.open(new ReadOnlyFolder(folder), keys == null ? new GivenKeys(null) : keys);
    }

    static boolean isRepository(Path folder) {
        return names(folder).stream().anyMatch(each -> KEPT.matcher(each).matches());
    }

    private static boolean isEmpty(Path folder) {
        return names(folder).stream().allMatch(each -> each.equals("lock") || each.endsWith(".tmp"));
    }

    private static List<String> names(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(each -> each.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Map<String, Object> asMap(Backup backup) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("number", backup.number());
        map.put("name", backup.name());
        map.put("source", backup.source());
        map.put("store", backup.isStore());
        map.put("kind", kind(backup));
        map.put("begun", backup.begun());
        map.put("ended", backup.ended());
        map.put("position", backup.position());
        map.put("files", backup.files());
        map.put("bytes", backup.bytes());
        map.put("read", backup.read());
        map.put("stored", backup.stored());
        map.put("excluded", backup.excluded());
        map.put("missed", backup.missed());
        return map;
    }

    static String kind(Backup backup) {
        return backup.kind().name().toLowerCase(java.util.Locale.ROOT);
    }
}
