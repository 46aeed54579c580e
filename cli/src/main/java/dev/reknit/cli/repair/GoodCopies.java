package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.location.StorePlace;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Where the damaged files of a store can be had whole. */
public final class GoodCopies {
    private GoodCopies() {}

    /** The files that backups can mend, each with the number of the one that has it. */
    public static Map<String, Long> in(BackupRepository backups, Folder store, Findings found, boolean apply)
            throws IOException {
        long id = StoreLayout.id(store);
        List<String> sources = backups.details().stream()
                .filter(each -> each.backup().isStore() && each.path().equals(store.toString()))
                .filter(each -> id == 0 || each.storeId() == 0 || each.storeId() == id)
                .map(each -> each.backup().source())
                .distinct()
                .toList();
        if (sources.isEmpty() || (id == 0 && sources.size() > 1)) {
            throw new CannotException("There is no backup of " + Texts.plain(store.toString()) + " with its id in "
                    + backups + ". To list them, run: reknit backups " + Texts.argument(backups.toString()));
        }
        return backups.mendStore(
                store,
                sources.get(sources.size() - 1),
                found.missing().stream().map(Flaw::file).toList(),
                apply);
    }

    /** Members of a group mend each other. */
    public static void refuseReplica(@Nullable Path folder) {
        if (folder != null && Files.isRegularFile(folder.resolve("member")) && !new StorePlace(folder).isStore()) {
            throw new CannotException(
                    folder + " belongs to a member of a replicated group. Start that: it checks its files, and"
                            + " replaces damaged data from the other members.");
        }
    }
}
