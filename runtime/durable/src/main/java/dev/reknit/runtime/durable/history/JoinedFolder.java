package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.BackupRepository.StoreState;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadFolder;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A read-only folder that combines the files of backups with those of a later copy of the store, so that a restore can
 * reach a moment after the last backup. Closing it closes only the backups.
 */
final class JoinedFolder extends ReadFolder {
    private final Folder backups;
    private final SortedMap<String, Folder> folderByFile;

    private JoinedFolder(Folder backups, SortedMap<String, Folder> folderByFile) {
        this.backups = backups;
        this.folderByFile = folderByFile;
    }

    /** Adds the journal segments and the checkpoints of a later copy to the files from the backups. */
    static StoreState join(StoreState state, Folder later) throws IOException {
        SortedMap<String, Folder> files = new TreeMap<>();
        state.files().list().forEach(each -> files.put(each, state.files()));
        String lastSegment =
                files.keySet().stream().filter(StoreLayout::isSegment).reduce("", (one, next) -> next);
        SortedMap<String, Folder> withLaterCheckpoints = new TreeMap<>();
        state.history().list().forEach(each -> withLaterCheckpoints.put(each, state.history()));
        for (String each : later.list()) {
            if (StoreLayout.isSegment(each) && each.compareTo(lastSegment) >= 0) {
                files.put(each, later);
            } else if (StoreLayout.isData(each) && !StoreLayout.isSegment(each)) {
                withLaterCheckpoints.put(each, later);
            }
        }
        withLaterCheckpoints.putAll(files);
        return new StoreState(
                state.base(),
                new JoinedFolder(state.files(), files),
                new JoinedFolder(state.files(), withLaterCheckpoints));
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(folderByFile.keySet());
    }

    @Override
    public DataFile open(String name) throws IOException {
        Folder place = folderByFile.get(name);
        if (place == null) {
            throw new NoSuchFileException(name);
        }
        return place.open(name);
    }

    @Override
    public void close() throws IOException {
        backups.close();
    }

    @Override
    public String toString() {
        return backups.toString();
    }
}
