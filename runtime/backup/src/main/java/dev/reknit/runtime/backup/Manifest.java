package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A backup with its list of files.
 *
 * @param isFinished whether the list has all files; the next backup continues an unfinished one
 * @param list the chunks of the list of files
 * @param rest the end of that list, which is in no chunk
 * @param key the id of the key that encrypts it and its chunks; empty for none
 */
record Manifest(Backup backup, Origin origin, boolean isFinished, List<ChunkId> list, byte[] rest, String key) {
    private static final int FORMAT = 4;

    /** The last format without the histories and keys of stores, which backups without stores still use. */
    private static final int WITHOUT_HISTORIES = 3;

    /** The first format that records an {@link Origin}. */
    private static final int FIRST_WITH_ORIGIN = 3;

    long number() {
        return backup.number();
    }

    Manifest named(String name) {
        return new Manifest(backup.named(name), origin, isFinished, list, rest, key);
    }

    /** Returns a copy with the id of another encryption key. */
    Manifest under(String otherKey) {
        return new Manifest(backup, origin, isFinished, list, rest, otherKey);
    }

    Iterable<Entry> entries(ChunkReader reader) {
        return () -> new EntryReader(list, rest, reader);
    }

    /** Returns all chunks that a restore needs, in the order of the files. */
    Set<ChunkId> pieces(ChunkReader reader) {
        Set<ChunkId> pieces = new LinkedHashSet<>(list);
        entries(reader).forEach(entry -> pieces.addAll(entry.pieces()));
        return pieces;
    }

    Stream<StorePart> stores() {
        return origin.stores().stream()
                .map(each -> new StorePart(
                        each.isSourceItself() ? backup : backup.ofStore(each.path(), each.position()), this, each));
    }

    /** One store of a backup, wherever in the source it lies. */
    record StorePart(Backup backup, Manifest manifest, Origin.StoreMark mark) {
        /** Returns whether the files are a copy of a shared store, whose journal continues no other backup. */
        boolean isOfSharedStore() {
            return StoreLayout.OF_SHARED_STORE.equals(info().copyId());
        }

        /**
         * Returns its place in the store's history. The copy id is empty for the original store, and null if an earlier
         * release has not recorded it. The source id may then still show that the backup is of the original.
         */
        CopyInfo info() {
            CopyInfo info = mark.info();
            String sourceId = manifest.origin.sourceId();
            boolean isOriginal = info.copyId() == null && (sourceId.isEmpty() || sourceId.equals(sourceIdOfOriginal()));
            return isOriginal
                    ? new CopyInfo(info.history(), info.lastRecord(), /* copyId= */ "", /* isRecorded= */ false)
                    : info;
        }

        /** Returns the source id of an unlabelled store without a copy id; see {@link Sources#owner}. */
        private String sourceIdOfOriginal() {
            return Origin.id(Origin.path(backup.source()), "store " + mark.id());
        }

        /** Returns its data files by name. */
        Map<String, Entry> files(ChunkReader reader) {
            Map<String, Entry> files = new TreeMap<>();
            for (Entry each : manifest.entries(reader)) {
                String name = FileNames.last(each.path());
                if (StoreLayout.isData(name) && FileNames.parent(each.path()).equals(mark.path())) {
                    files.put(name, each);
                }
            }
            return files;
        }
    }

    byte[] bytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(origin.stores().isEmpty() ? WITHOUT_HISTORIES : FORMAT);
        out.writeBoolean(isFinished);
        backup.write(out);
        origin.write(out);
        Entry.write(out, list);
        out.write(rest);
        return bytes.toByteArray();
    }

    static Manifest read(long number, ByteBuffer record, String key) throws IOException {
        byte[] bytes = new byte[record.remaining()];
        record.get(bytes);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int format = in.readByte();
        if (format < 1 || format > FORMAT) {
            throw new IOException("backup " + number + " has format " + format + ", and this version reads up to "
                    + FORMAT + ": use a newer Reknit");
        }
        boolean isFinished = in.readBoolean();
        Backup backup = Backup.read(number, format, in);
        Origin origin =
                format < FIRST_WITH_ORIGIN ? Origin.legacy(backup) : Origin.read(in, format > WITHOUT_HISTORIES);
        return new Manifest(backup, origin, isFinished, Entry.pieces(in), in.readAllBytes(), key);
    }
}
