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
 * Backs up a store that a restore is about to replace. Such a backup has an abandoned state. So retention neither
 * counts nor deletes it, later backups are not compared with it, and it is not the newest backup of its source.
 */
final class ReplacedStoreBackup {
    static final String NAME = "replaced-store";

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
     * @param source the source whose journal the store continues; null if there is none
     * @param info describes a state at a site, whose files lack the history; otherwise null
     */
    Backup run(@Nullable String source, @Nullable CopyInfo info) throws IOException {
        storage.recover();
        Catalog catalog = storage.catalog();
        if (!hasReadableEnd()) {
            return new BackupRun(storage, catalog, clock, separate(/* isStore= */ false), OPTIONS)
                    .run((known, writer) -> addAsFiles(writer));
        }
        BackupRun.Source subject = source == null ? separate(/* isStore= */ true) : continuing(catalog, source);
        return new BackupRun(storage, catalog, clock, subject, OPTIONS).run((known, writer) -> {
            StoreBackup backup = known.store(store, "", writer).ofReplaced(info);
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

    private BackupRun.Source continuing(Catalog catalog, String source) throws IOException {
        List<Manifest> same = catalog.of(source);
        // A store that was only backed up within a folder has no manifest of its own.
        String id = same.isEmpty()
                ? Origin.id(Origin.path(source), Sources.owner("", store))
                : same.get(same.size() - 1).origin().id();
        return new BackupRun.Source(source, id, true, false);
    }

    /** Returns a new source, to which no earlier backup belongs. */
    private BackupRun.Source separate(boolean isStore) throws IOException {
        String path = Sources.location(store);
        String id = Origin.id(path, NAME + " " + BackupNumbers.last(storage.folder()));
        return new BackupRun.Source(path + "#" + id, id, isStore, false);
    }

    /** Adds a store whose last segment is damaged as ordinary files, so that a repair gets every byte. */
    private long addAsFiles(BackupWriter writer) throws IOException {
        writer.add(entry("", Entry.Kind.FOLDER, 0));
        for (String each : new TreeSet<>(store.list())) {
            if (StoreLayout.isData(each) || StoreLayout.isBounds(each) || StoreLayout.HISTORY.contains(each)) {
                try (DataFile file = store.open(each)) {
                    writer.add(entry(each, Entry.Kind.FILE, file.size())
                            .with(StoreBackup.content(file, file.size(), writer).pieces()));
                }
            }
        }
        return 0;
    }

    private static Entry entry(String name, Entry.Kind kind, long size) {
        return new Entry(name, kind, -1, 0, 0, 0, 0, 0, size, "", List.of());
    }
}
