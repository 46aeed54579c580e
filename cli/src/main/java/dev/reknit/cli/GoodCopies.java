package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where the damaged files of a store can be had whole. */
final class GoodCopies {
    private GoodCopies() {}

    /** The files that backups can mend, each with the number of the one that has it. */
    static Map<String, Long> in(BackupRepository backups, Folder store, Findings found, boolean apply) {
        List<String> sources = backups.backups().stream()
                .filter(Backup::isStore)
                .map(Backup::source)
                .distinct()
                .toList();
        String source = store.toString();
        if (!sources.contains(source)) {
            throw new CannotException("There is no backup of " + Texts.plain(source) + " in " + backups
                    + ". Which there are, says: reknit backups " + Texts.argument(backups.toString()));
        }
        return backups.mendStore(
                store, source, found.missing().stream().map(Flaw::file).toList(), apply);
    }

    /** Members of a group mend each other. */
    static void refuseReplica(@Nullable Path folder) {
        if (folder != null && Files.isRegularFile(folder.resolve("member")) && !new StorePlace(folder).isStore()) {
            throw new CannotException(
                    folder
                            + " belongs to a member of a replicated group. Start that: it checks its files, and takes what is damaged from the other members.");
        }
    }
}
