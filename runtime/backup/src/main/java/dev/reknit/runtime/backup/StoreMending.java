package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.ReadFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Replaces damaged files of a store by those that backups have of them. Of a segment that was written to since, only the part that the backup has is taken.
 * A file is replaced only if, with it, the store has less damage and the file none.
 */
final class StoreMending {
    private static final String UNBORN = "mended.tmp";
    private static final int CHUNK = 1 << 20;

    private final Folder store;
    private final PieceReader reader;

    /** By their names, what is better than in the store. */
    private final Map<String, Entry> mended = new LinkedHashMap<>();

    private List<Flaw> damage;

    StoreMending(Folder store, PieceReader reader) {
        this.store = store;
        this.reader = reader;
        this.damage = damage(store);
    }

    private static List<Flaw> damage(Folder folder) {
        return Verification.of(folder).flaws().stream()
                .filter(each -> each.kind() == Flaw.Kind.DAMAGED)
                .toList();
    }

    /**
     * Tries the files of one backup.
     *
     * @param missing those that the store should have, and has not
     * @return the names of those that mend something
     */
    List<String> tryFiles(Map<String, Entry> files, Collection<String> missing) throws IOException {
        List<String> found = new ArrayList<>();
        for (String name : wanted(files, missing)) {
            Entry entry = files.get(name);
            if (entry != null && !mended.containsKey(name) && isReadable(entry)) {
                mended.put(name, entry);
                List<Flaw> left = damage(new Mended());
                boolean isWhole = left.stream().noneMatch(each -> each.file().equals(name));
                if (isWhole && left.size() <= damage.size()) {
                    damage = left;
                    found.add(name);
                } else {
                    mended.remove(name);
                }
            }
        }
        return found;
    }

    /** If this backup is damaged, too, an older one may have the file. */
    private boolean isReadable(Entry entry) throws IOException {
        try {
            for (PieceId each : entry.pieces()) {
                ByteBuffer unused = reader.read(each);
            }
            return true;
        } catch (StoreException damaged) {
            return false;
        }
    }

    /** Damaged and missing ones, and segments that are not there, while some before them are. */
    private Collection<String> wanted(Map<String, Entry> files, Collection<String> missing) throws IOException {
        TreeSet<String> wanted = new TreeSet<>(missing);
        damage.forEach(each -> wanted.add(each.file()));
        List<String> there = store.list();
        String first = there.stream().filter(StoreLayout::isSegment).findFirst().orElse("");
        if (!damage.isEmpty()) {
            files.keySet().stream()
                    .filter(each -> StoreLayout.isSegment(each) && !there.contains(each))
                    .filter(each -> each.compareTo(first) > 0)
                    .forEach(wanted::add);
        }
        return wanted;
    }

    /** Puts them in place of the damaged ones, each at once. */
    void apply() throws IOException {
        for (String name : mended.keySet()) {
            if (store.list().contains(UNBORN)) {
                store.delete(UNBORN);
            }
            try (DataFile from = new Mended().open(name);
                    DataFile to = store.create(UNBORN)) {
                ByteBuffer bytes = ByteBuffer.allocate(CHUNK);
                for (long at = 0; at < from.size(); at += CHUNK) {
                    int unused = from.read(at, bytes.clear());
                    to.write(at, bytes.flip());
                }
                to.force();
            }
            store.rename(UNBORN, name);
            store.sync();
        }
    }

    /** The store as it would be. */
    private final class Mended extends ReadFolder {
        @Override
        public List<String> list() throws IOException {
            TreeSet<String> all = new TreeSet<>(store.list());
            all.addAll(mended.keySet());
            return new ArrayList<>(all);
        }

        @Override
        public DataFile open(String name) throws IOException {
            Entry entry = mended.get(name);
            if (entry == null) {
                return store.open(name);
            }
            DataFile beginning = new BackupFolder(Map.of(name, entry), reader, "").open(name);
            boolean hasMore = entry.modified() < entry.size() && store.list().contains(name);
            return hasMore ? new Joined(beginning, entry.modified(), store.open(name)) : beginning;
        }

        @Override
        public String toString() {
            return store.toString();
        }
    }

    /** The beginning of one file, and the end of another. */
    private static final class Joined extends ReadFile {
        private final DataFile beginning;
        private final long border;
        private final DataFile end;

        Joined(DataFile beginning, long border, DataFile end) {
            this.beginning = beginning;
            this.border = border;
            this.end = end;
        }

        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            int read = 0;
            if (position < border) {
                int limit = into.limit();
                into.limit((int) Math.min(limit, into.position() + border - position));
                read = beginning.read(position, into);
                into.limit(limit);
            }
            return into.hasRemaining() && position + read >= border ? read + end.read(position + read, into) : read;
        }

        @Override
        public long size() throws IOException {
            return beginning.size();
        }

        @Override
        public void close() throws IOException {
            end.close();
        }
    }
}
