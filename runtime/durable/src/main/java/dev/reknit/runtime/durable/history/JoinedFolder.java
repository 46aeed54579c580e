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
    private final SortedMap<String, Folder> places;

    private JoinedFolder(Folder backups, SortedMap<String, Folder> places) {
        this.backups = backups;
        this.places = places;
    }

    /** Continues the files for a moment with the journal and the checkpoints of a later state. */
    static StoreState join(StoreState state, Folder later) throws IOException {
        SortedMap<String, Folder> files = new TreeMap<>();
        state.files().list().forEach(each -> files.put(each, state.files()));
        String last = files.keySet().stream().filter(StoreLayout::isSegment).reduce("", (one, next) -> next);
        SortedMap<String, Folder> history = new TreeMap<>();
        state.history().list().forEach(each -> history.put(each, state.history()));
        for (String each : later.list()) {
            if (StoreLayout.isSegment(each) && each.compareTo(last) >= 0) {
                files.put(each, later);
            } else if (StoreLayout.isData(each) && !StoreLayout.isSegment(each)) {
                history.put(each, later);
            }
        }
        history.putAll(files);
        return new StoreState(
                state.base(), new JoinedFolder(state.files(), files), new JoinedFolder(state.files(), history));
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(places.keySet());
    }

    @Override
    public DataFile open(String name) throws IOException {
        Folder place = places.get(name);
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
