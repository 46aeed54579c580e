package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The repository, source and stores of a backup, with the figures by which {@link SuddenLoss} recognizes lost data.
 *
 * <p>The <i>source</i> is the folder or store that was backed up. A <i>place id</i> is a hash, in 12 hexadecimal
 * digits, of a path and the owner of the data there. The <i>source id</i> is the place id at which the source was first
 * backed up. The two differ only after a store has moved. A source's <i>name</i> is its first path, followed by
 * {@code #} and the source id if another source already had that name.
 *
 * @param repository the random id of the repository; 0 in backups that predate ids
 * @param id the source id, followed by the place id of this backup if that differs, so 12 or 24 digits; empty in
 *     backups that predate ids
 * @param lastPack the highest pack number so far, which is not reused even if that pack is lost
 * @param audited false if a store could not be checked for missing files, for lack of its keys
 * @param otherBytes the size of the files that belong to no store, or {@link #STORE_ONLY}
 */
record Origin(
        long repository,
        String id,
        String host,
        long lastPack,
        boolean audited,
        long otherBytes,
        List<StoreMark> stores) {
    /** The {@code otherBytes} of a backup of only a store, which has not looked at the other files in its folder. */
    static final long STORE_ONLY = -1;

    private static final int ID_DIGITS = 12;
    private static final Pattern SUFFIX = Pattern.compile("#\\p{XDigit}{" + ID_DIGITS + "}$");

    /**
     * A store in a backup.
     *
     * @param path the path from the source; empty if the store is the source itself
     * @param id the random id in the store's own files, which its copies share
     * @param position the last position of the store's journal that the backup has
     * @param info the place of the backup in the store's {@link History} of restores and takeovers
     * @param keys the ids of the keys of its files; null in the backups of earlier releases
     */
    record StoreMark(
            String path,
            long id,
            long position,
            CopyInfo info,
            @Nullable List<String> keys) {
        /** Returns the mark of a backup that predates histories. */
        static StoreMark legacy(String path, long id, long position) {
            CopyInfo info = new CopyInfo(History.ORIGINAL, position, /* copyId= */ null, /* isRecorded= */ false);
            return new StoreMark(path, id, position, info, /* keys= */ null);
        }

        /** Returns whether the store is the source itself, and not in a folder within the source. */
        boolean isSourceItself() {
            return path.isEmpty();
        }

        StoreMark withKeys(Collection<String> other) {
            return new StoreMark(path, id, position, info, List.copyOf(other));
        }

        private void write(DataOutputStream out) throws IOException {
            Entry.write(out, path);
            out.writeLong(id);
            out.writeLong(position);
            info.history().write(out);
            out.writeLong(info.lastRecord());
            out.writeBoolean(info.isRecorded());
            writeTexts(out, info.copyId() == null ? null : List.of(info.copyId()));
            writeTexts(out, keys);
        }

        private static void writeTexts(DataOutputStream out, @Nullable List<String> texts) throws IOException {
            out.writeInt(texts == null ? -1 : texts.size());
            for (String each : texts == null ? List.<String>of() : texts) {
                Entry.write(out, each);
            }
        }

        private static StoreMark read(DataInputStream in, boolean withHistory) throws IOException {
            String path = Entry.text(in);
            long id = in.readLong();
            long position = in.readLong();
            if (!withHistory) {
                return legacy(path, id, position);
            }
            History history = History.read(in);
            long lastRecord = in.readLong();
            boolean isRecorded = in.readBoolean();
            List<String> copyId = readTexts(in);
            CopyInfo info = new CopyInfo(history, lastRecord, copyId == null ? null : copyId.get(0), isRecorded);
            return new StoreMark(path, id, position, info, readTexts(in));
        }

        private static @Nullable List<String> readTexts(DataInputStream in) throws IOException {
            int count = in.readInt();
            List<String> texts = new ArrayList<>();
            while (texts.size() < count) {
                texts.add(Entry.text(in));
            }
            return count < 0 ? null : texts;
        }
    }

    /** Returns the origin of a backup that predates ids. */
    static Origin legacy(Backup backup) {
        boolean isStore = backup.isStore();
        return new Origin(
                /* repository= */ 0,
                /* id= */ "",
                /* host= */ "",
                /* lastPack= */ 0,
                /* audited= */ true,
                isStore ? STORE_ONLY : backup.bytes(),
                isStore ? List.of(StoreMark.legacy(/* path= */ "", /* id= */ 0, backup.position())) : List.of());
    }

    /**
     * Computes a place id. The owner is whatever distinguishes the sources with one path; see {@link Sources#owner}.
     */
    static String id(String path, String owner) {
        return ChunkId.of(ByteBuffer.wrap(FileNames.encode(path + "\0" + owner)))
                .toString()
                .substring(0, ID_DIGITS);
    }

    /** Returns the source id: the first 12 digits of {@link #id}. */
    String sourceId() {
        return id.substring(0, Math.min(ID_DIGITS, id.length()));
    }

    /** Returns the place id at which this backup found the source: the last 12 digits of {@link #id}. */
    String placeId() {
        return id.substring(Math.max(0, id.length() - ID_DIGITS));
    }

    /** Identifies the host and path of this backup, which distinguish the clones of a store. */
    String place() {
        return host + " " + placeId();
    }

    /** Returns the path in the name of a source, without any {@code #} suffix. */
    static String path(String source) {
        return SUFFIX.matcher(source).replaceFirst("");
    }

    /** Names a folder within a source. The suffix stays at the end: {@code /data#id} becomes {@code /data/shop#id}. */
    static String below(String source, String path) {
        String root = path(source);
        String suffix = source.substring(root.length());
        return root
                + (root.endsWith(File.separator) ? "" : File.separator)
                + path.replace('/', File.separatorChar)
                + suffix;
    }

    /** Returns whether the backup covers a whole folder, and not only the files of a store. */
    boolean coversFolder() {
        return otherBytes >= 0;
    }

    boolean hasStoreAt(String path) {
        return stores.stream().anyMatch(each -> each.path.equals(path));
    }

    /** Returns the store at a path; null if there is none. */
    @Nullable
    StoreMark storeAt(String path) {
        return stores.stream()
                .filter(each -> each.path.equals(path))
                .findFirst()
                .orElse(null);
    }

    Origin withStores(List<StoreMark> others) {
        return new Origin(repository, id, host, lastPack, audited, otherBytes, others);
    }

    /** Returns whether a restore or takeover has deliberately replaced the store at a path since an earlier backup. */
    boolean supersedes(Origin earlier, String path) {
        StoreMark now = storeAt(path);
        StoreMark before = earlier.storeAt(path);
        return now != null && before != null && now.info.history().supersedes(before.info.history());
    }

    /** Returns whether a path is a data or bookkeeping file of one of the stores. */
    boolean isStoreFile(String path) {
        return !stores.isEmpty() && StoreLayout.isOwn(FileNames.last(path)) && hasStoreAt(FileNames.parent(path));
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(repository);
        Entry.write(out, id);
        Entry.write(out, host);
        out.writeLong(lastPack);
        out.writeBoolean(audited);
        out.writeLong(otherBytes);
        out.writeInt(stores.size());
        for (StoreMark each : stores) {
            each.write(out);
        }
    }

    static Origin read(DataInputStream in, boolean withHistories) throws IOException {
        Origin origin = new Origin(
                /* repository= */ in.readLong(),
                /* id= */ Entry.text(in),
                /* host= */ Entry.text(in),
                /* lastPack= */ in.readLong(),
                /* audited= */ in.readBoolean(),
                /* otherBytes= */ in.readLong(),
                new ArrayList<>());
        for (int left = in.readInt(); left > 0; left--) {
            origin.stores.add(StoreMark.read(in, withHistories));
        }
        return origin;
    }
}
