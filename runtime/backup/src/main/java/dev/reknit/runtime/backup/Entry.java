package dev.reknit.runtime.backup;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One file, folder or link in a backup.
 *
 * @param path relative to the source folder, with {@code /} between names; empty for that folder itself
 * @param mode the permission bits of {@code stat}; {@link #NO_MODE} if the system has none
 * @param modified the modification time, in nanoseconds since the epoch
 * @param changed the time of the last change to content or metadata (ctime), in nanoseconds since the epoch; 0 forces
 *     the next backup to read the file
 * @param file the inode number; for a journal segment of a store, the position that follows its last record; for a
 *     snapshot, an identifying checksum
 * @param target the target of a symbolic link, or the first path of a hard link; otherwise empty
 * @param pieces the chunks of a file's content
 */
record Entry(
        String path,
        Kind kind,
        int mode,
        int user,
        int group,
        long modified,
        long changed,
        long file,
        long size,
        String target,
        List<ChunkId> pieces) {
    static final int NO_MODE = -1;

    /** The type of an entry. */
    enum Kind {
        FOLDER,
        FILE,
        LINK,

        /** A hard link to a file that the backup has under another name. */
        SAME
    }

    /** Returns whether this entry has permissions and owners. */
    boolean hasMode() {
        return mode >= 0;
    }

    /** Returns whether the metadata suggests that the content is unchanged. */
    boolean isAsIn(Entry other) {
        return changed != 0
                && kind == other.kind
                && size == other.size
                && modified == other.modified
                && changed == other.changed
                && file == other.file;
    }

    Entry with(List<ChunkId> content) {
        return new Entry(path, kind, mode, user, group, modified, changed, file, size, target, content);
    }

    /**
     * Returns a copy of this entry that is private to its owner, with the owner and modification time of the given
     * folder. This is needed for a file of a store, whose attribute fields hold log positions instead of attributes.
     */
    Entry privateIn(Entry folder) {
        return new Entry(
                path,
                kind,
                folder.hasMode() ? 0600 : NO_MODE,
                folder.user,
                folder.group,
                folder.modified,
                0,
                0,
                size,
                target,
                pieces);
    }

    /** Returns a copy with the content that was read. With {@code readAgain}, the next backup rereads the file. */
    Entry with(ContentWriter.Stored read, boolean readAgain) {
        long seen = readAgain ? 0 : changed;
        return new Entry(path, kind, mode, user, group, modified, seen, file, read.bytes(), target, read.pieces());
    }

    void write(DataOutputStream out) throws IOException {
        out.writeByte(kind.ordinal());
        write(out, path);
        out.writeInt(mode);
        out.writeInt(user);
        out.writeInt(group);
        out.writeLong(modified);
        out.writeLong(changed);
        out.writeLong(file);
        out.writeLong(size);
        write(out, target);
        write(out, pieces);
    }

    static void write(DataOutputStream out, List<ChunkId> pieces) throws IOException {
        out.writeInt(pieces.size());
        ByteBuffer id = ByteBuffer.allocate(ChunkId.BYTES);
        for (ChunkId each : pieces) {
            each.write(id.clear());
            out.write(id.array());
        }
    }

    static Entry read(DataInputStream in) throws IOException {
        Kind kind = Kind.values()[in.readByte()];
        String path = text(in);
        return new Entry(
                path,
                kind,
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                text(in),
                pieces(in));
    }

    static List<ChunkId> pieces(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<ChunkId> pieces = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            pieces.add(ChunkId.read(ByteBuffer.wrap(in.readNBytes(ChunkId.BYTES))));
        }
        return pieces;
    }

    static void write(DataOutputStream out, String text) throws IOException {
        byte[] bytes = FileNames.encode(text);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static String text(DataInputStream in) throws IOException {
        return FileNames.decode(in.readNBytes(in.readInt()));
    }

    /** Compares paths in traversal order: each folder before its contents, and siblings by name. */
    static int compare(String one, String other) {
        int end = Math.min(one.length(), other.length());
        for (int i = 0; i < end; i++) {
            char a = one.charAt(i);
            char b = other.charAt(i);
            if (a == b) {
                continue;
            }
            if (a == '/' || b == '/') {
                return a == '/' ? -1 : 1; // The name that ends here comes first.
            }
            return Character.compare(a, b);
        }
        return one.length() - other.length();
    }
}
