package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a store that a restore is about to replace, so that the restore can be undone. Such a backup has an
 * abandoned state. So retention neither counts nor deletes it, later backups are not compared with it, and it is not
 * the newest backup of its source.
 *
 * <p>A <i>source</i> is the series of backups of one store or folder. If the store continues the journal of a source,
 * the backup is listed in that source, and can reuse the snapshots of its backups. Otherwise, and if the end of the
 * journal is damaged, it gets a source of its own.
 */
final class ReplacedStoreBackup {
    static final String NAME = "replaced-store";

    /** The journal position of a backup that holds ordinary files. */
    private static final long NO_POSITION = 0;

    private static final BackupOptions OPTIONS = BackupOptions.DEFAULTS.withName(NAME);

    private final Storage storage;
    private final InstantSource clock;
    private final Folder store;

    ReplacedStoreBackup(Storage storage, InstantSource clock, Folder store) {
        this.storage = storage;
        this.clock = clock;
        this.store = store;
    }

    /**
     * Writes the backup.
     *
     * @param source the name of the source whose journal the store continues; null if there is none
     * @param info the store's place in its history of restores and takeovers; null to read it from the store. It is
     *     given for a copy at a remote site, whose files lack the history
     */
    Backup run(@Nullable String source, @Nullable CopyInfo info) throws IOException {
        storage.recover();
        Catalog catalog = storage.catalog();
        if (!hasReadableEnd()) {
            return new BackupRun(storage, catalog, clock, newSource(/* isStore= */ false), OPTIONS)
                    .run((known, writer) -> addAsFiles(writer));
        }
        BackupRun.Source subject = source == null ? newSource(/* isStore= */ true) : existingSource(catalog, source);
        return new BackupRun(storage, catalog, clock, subject, OPTIONS).run((known, writer) -> {
            // The store may have diverged from its backups, so ofReplaced makes it read every journal segment again.
            StoreBackup backup = known.store(store, /* path= */ "", writer).ofReplaced(info);
            for (Entry each : backup.run().values()) {
                writer.add(each);
            }
            return backup.position();
        });
    }

    private boolean hasReadableEnd() throws IOException {
        try {
            StoreFiles.read(store, (part, file) -> {});
            return true;
        } catch (StoreCorruptException damaged) {
            return false;
        }
    }

    private BackupRun.Source existingSource(Catalog catalog, String source) throws IOException {
        List<Manifest> same = catalog.of(source);
        // Take the id from the source's newest backup. A store that was only backed up within a folder has no backup of
        // its own, so it gets the id that an unlabelled backup at that path would compute.
        String id = same.isEmpty()
                ? Origin.id(Origin.path(source), Sources.owner(/* label= */ "", store))
                : same.getLast().origin().id();
        return new BackupRun.Source(source, id, /* isStore= */ true, /* isSavepoint= */ false);
    }

    /** Returns a new source, to which no earlier backup belongs. */
    private BackupRun.Source newSource(boolean isStore) throws IOException {
        String path = Sources.location(store);
        // The id is a hash of the path and an owner. The number of the latest backup makes this owner unique, and the
        // id in turn makes the name of the source unique.
        String id = Origin.id(path, NAME + " " + BackupNumbers.last(storage.folder()));
        return new BackupRun.Source(path + "#" + id, id, isStore, /* isSavepoint= */ false);
    }

    /** Adds a store whose last segment is damaged as ordinary files, so that a repair gets every byte. */
    private long addAsFiles(BackupWriter writer) throws IOException {
        writer.add(entry(/* name= */ "", Entry.Kind.FOLDER, /* size= */ 0));
        for (String each : new TreeSet<>(store.list())) {
            if (StoreLayout.isData(each) || StoreLayout.isBounds(each) || StoreLayout.HISTORY.contains(each)) {
                try (DataFile file = store.open(each)) {
                    writer.add(entry(each, Entry.Kind.FILE, file.size())
                            .with(StoreBackup.content(file, file.size(), writer).pieces()));
                }
            }
        }
        return NO_POSITION;
    }

    /** Creates an entry without permissions, owners or times. */
    private static Entry entry(String name, Entry.Kind kind, long size) {
        return new Entry(
                name,
                kind,
                Entry.NO_MODE,
                /* user= */ 0,
                /* group= */ 0,
                /* modified= */ 0,
                /* changed= */ 0,
                /* file= */ 0,
                size,
                /* target= */ "",
                /* pieces= */ List.of());
    }
}
