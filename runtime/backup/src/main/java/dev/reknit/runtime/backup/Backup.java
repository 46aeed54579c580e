package dev.reknit.runtime.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A backup that is in a repository.
 *
 * @param number rises from one backup to the next, from 1
 * @param name given by the user; empty if there is none
 * @param source what was backed up: the path of a folder, or where a store is
 * @param isStore whether that is a store of durable objects
 * @param kind which files were read for it
 * @param begun when it was begun
 * @param ended when it had all; nothing that is later is in it
 * @param position the last position of a store's log that is in it; 0 for other folders
 * @param files how many files, folders and links it has
 * @param bytes how long these files are
 * @param read how many of these bytes were read for it
 * @param stored how many bytes the repository grew by it
 * @param excluded the patterns of what was left out
 * @param missed the paths of files that could not be read, and of folders of which not all could; empty if it is complete
 */
public record Backup(
        long number,
        String name,
        String source,
        boolean isStore,
        BackupKind kind,
        Instant begun,
        Instant ended,
        long position,
        long files,
        long bytes,
        long read,
        long stored,
        List<String> excluded,
        List<String> missed) {

    private static final int FORMAT = 2;

    /** One that has everything. */
    public Backup(
            long number,
            String name,
            String source,
            boolean isStore,
            BackupKind kind,
            Instant begun,
            Instant ended,
            long position,
            long files,
            long bytes,
            long read,
            long stored) {
        this(
                number, name, source, isStore, kind, begun, ended, position, files, bytes, read, stored, List.of(),
                List.of());
    }

    /**
     * A backup with its list of files.
     *
     * @param isFinished whether the list has all files; the next backup goes on with one that does not
     * @param list the pieces of the list of files
     * @param rest the end of that list, which is in no piece
     */
    record Manifest(Backup backup, boolean isFinished, List<PieceId> list, byte[] rest) {
        byte[] bytes() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(FORMAT);
            out.writeBoolean(isFinished);
            backup.write(out);
            out.writeInt(list.size());
            ByteBuffer id = ByteBuffer.allocate(PieceId.BYTES);
            for (PieceId each : list) {
                each.write(id.clear());
                out.write(id.array());
            }
            out.write(rest);
            return bytes.toByteArray();
        }

        static Manifest read(long number, ByteBuffer record) throws IOException {
            byte[] bytes = new byte[record.remaining()];
            record.get(bytes);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            int format = in.readByte();
            if (format < 1 || format > FORMAT) {
                throw new IOException(
                        "it has form " + format + ", and this program reads form " + FORMAT + ": use a newer Reknit");
            }
            boolean isFinished = in.readBoolean();
            Backup backup = Backup.read(number, format, in);
            return new Manifest(backup, isFinished, Entry.pieces(in), in.readAllBytes());
        }
    }

    private void write(DataOutputStream out) throws IOException {
        Entry.write(out, name);
        Entry.write(out, source);
        out.writeBoolean(isStore);
        out.writeByte(kind.ordinal());
        out.writeLong(begun.toEpochMilli());
        out.writeLong(ended.toEpochMilli());
        for (long each : new long[] {position, files, bytes, read, stored}) {
            out.writeLong(each);
        }
        for (List<String> texts : List.of(excluded, missed)) {
            out.writeInt(texts.size());
            for (String each : texts) {
                Entry.write(out, each);
            }
        }
    }

    private static Backup read(long number, int format, DataInputStream in) throws IOException {
        return new Backup(
                number,
                Entry.text(in),
                Entry.text(in),
                in.readBoolean(),
                BackupKind.values()[in.readByte()],
                Instant.ofEpochMilli(in.readLong()),
                Instant.ofEpochMilli(in.readLong()),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                texts(format, in),
                texts(format, in));
    }

    private static List<String> texts(int format, DataInputStream in) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = format == 1 ? 0 : in.readInt(); left > 0; left--) {
            texts.add(Entry.text(in));
        }
        return List.copyOf(texts);
    }

    /** Whether a path from its folder is one of which it tells nothing, since it was left out or could not be read. */
    Predicate<Path> unknown() {
        Set<String> paths = Set.copyOf(missed);
        return Exclusions.matching(excluded)
                .or(path -> paths.contains(path.toString().replace(File.separatorChar, '/'))
                        || paths.contains(Objects.toString(path.getParent(), "").replace(File.separatorChar, '/')));
    }

    Backup named(String other) {
        return new Backup(
                number, other, source, isStore, kind, begun, ended, position, files, bytes, read, stored, excluded,
                missed);
    }
}
