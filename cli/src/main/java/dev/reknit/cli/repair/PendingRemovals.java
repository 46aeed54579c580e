package dev.reknit.cli.repair;

import dev.reknit.cli.location.GivenKeys;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the tombstones that a repair discards, until the repaired journal has them again.
 *
 * <p>They form a temporary journal, whose segments have names far beyond the end of the store's own. Every version
 * takes that gap for damage, so no application opens the store before a repair has finished. In place of an object's
 * number, each tombstone has the position of the original.
 */
public final class PendingRemovals {
    private static final String PREFIX = "08";
    private static final String ORDINARY_PREFIX = "00";
    private static final String SUFFIX = ".log";

    /** Takes the place of the temporary journal's bounds file, which must not replace that of the store. */
    private static final String BOUNDS = "bounds.tmp";

    private final Folder folder;
    private final FolderStoreSettings settings;

    public PendingRemovals(Folder folder, FolderStoreSettings settings) {
        this.folder = folder;
        this.settings = settings;
    }

    /** Returns the folder without the temporary journal. Closing it leaves the folder locked. */
    public Folder store() {
        return new ForwardingFolder(ForwardingFolder.borrow(folder)) {
            @Override
            public List<String> list() throws IOException {
                return super.list().stream().filter(each -> !isPending(each)).toList();
            }
        };
    }

    /** Returns whether a repair was interrupted. */
    public boolean exist() throws IOException {
        return !segments().isEmpty();
    }

    /** Returns the removed objects, with the positions of their original tombstones. */
    public Map<Identity, Long> read() {
        Map<Identity, Long> removals = new HashMap<>();
        try (StoreView view = StoreView.of(new TemporaryJournal(folder), new GivenKeys(settings.keys()))) {
            view.readAll(JournalRecord.reader(record -> DirectoryItem.in(record)
                    .forEach(each -> removals.put(
                            each.identity(),
                            Objects.requireNonNull(each.numbers()).get(0)))));
        }
        return removals;
    }

    /** Adds removals durably. */
    public void add(Map<Identity, Long> removals) {
        CheckpointDirectory directory = new CheckpointDirectory(new LogIndex());
        try (FolderStore journal = FolderStore.open(new TemporaryJournal(folder), settings)) {
            long last = 0;
            for (Map.Entry<Identity, Long> each : removals.entrySet()) {
                last = directory.giveUp(journal, Map.of(each.getKey(), Set.of(each.getValue())), false);
            }
            journal.awaitDurable(last);
        }
    }

    /** Deletes the temporary journal, so that the store opens again. */
    public void clear() throws IOException {
        if (folder.list().contains(BOUNDS)) {
            folder.delete(BOUNDS);
        }
        for (String each : segments()) {
            folder.delete(each);
            folder.sync();
        }
    }

    private List<String> segments() throws IOException {
        return folder.list().stream().filter(PendingRemovals::isPending).toList();
    }

    private static boolean isPending(String name) {
        return name.matches(PREFIX + "\\d{18}\\" + SUFFIX);
    }

    /** Shows the temporary segments under ordinary names, and the unfinished files that opening a journal deletes. */
    private static final class TemporaryJournal extends ForwardingFolder {
        TemporaryJournal(Folder folder) {
            super(borrow(folder));
        }

        @Override
        public List<String> list() throws IOException {
            return super.list().stream()
                    .filter(each -> isPending(each) || each.endsWith(".tmp"))
                    .map(each -> withPrefix(ORDINARY_PREFIX, each))
                    .toList();
        }

        @Override
        public DataFile open(String name) throws IOException {
            return super.open(withPrefix(PREFIX, name));
        }

        @Override
        public DataFile create(String name) throws IOException {
            if (StoreLayout.isBounds(name) && super.list().contains(BOUNDS)) {
                super.delete(BOUNDS);
            }
            return super.create(withPrefix(PREFIX, name));
        }

        @Override
        public void rename(String from, String to) throws IOException {
            super.rename(withPrefix(PREFIX, from), withPrefix(PREFIX, to));
        }

        @Override
        public void delete(String name) throws IOException {
            super.delete(withPrefix(PREFIX, name));
        }

        private static String withPrefix(String prefix, String name) {
            if (StoreLayout.isBounds(name)) {
                return BOUNDS;
            }
            return name.endsWith(SUFFIX) ? prefix + name.substring(prefix.length()) : name;
        }
    }
}
