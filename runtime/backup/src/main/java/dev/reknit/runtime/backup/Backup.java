package dev.reknit.runtime.backup;

import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.store.StoreLayout;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A backup in a repository.
 *
 * @param number ascending from 1, and never reused
 * @param name protects it from retention; empty if it has none
 * @param source the path of the folder or the location of the store. A different folder or store at the same path, such
 *     as that of another host, has {@code #} and its id appended
 * @param isStore whether the source is a store of durable objects
 * @param kind which files were read
 * @param begun the start; everything acknowledged before is included
 * @param ended the end; nothing later is included
 * @param position the last position of a store's log; 0 for other folders
 * @param files the number of files, folders and links
 * @param bytes the total size of the files
 * @param read the bytes that were read from the source
 * @param stored the bytes by which the repository grew
 * @param excluded the patterns of excluded paths
 * @param missed the paths that could not be read or kept changing, and the damaged or missing files of a store; empty
 *     if it is complete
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

    /** Describes a complete backup without exclusions. */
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

    void write(DataOutputStream out) throws IOException {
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

    static Backup read(long number, int format, DataInputStream in) throws IOException {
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

    /** Reads a list of strings. Format 1 stores neither the excluded nor the missed paths. */
    private static List<String> texts(int format, DataInputStream in) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = format == 1 ? 0 : in.readInt(); left > 0; left--) {
            texts.add(Entry.text(in));
        }
        return List.copyOf(texts);
    }

    /** Returns whether a store was already damaged when it was backed up. {@link #missed} names the files. */
    public boolean hasDamagedStore() {
        return missed.stream().map(FileNames::last).anyMatch(StoreLayout::isData);
    }

    /**
     * Returns whether a restore has made this backup of a store that it replaced.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public boolean isOfReplacedStore() {
        return name.equals(ReplacedStoreBackup.NAME);
    }

    /** Returns a predicate for the paths that this backup does not cover, because they were excluded or unreadable. */
    Predicate<String> unknown() {
        Set<String> paths = Set.copyOf(missed);
        return Exclusions.matching(excluded).or(path -> paths.contains(path) || paths.contains(FileNames.parent(path)));
    }

    /** Describes a store within this folder as if it had been backed up alone. */
    Backup ofStore(String path, long storePosition) {
        List<String> own = missed.stream()
                .filter(each -> FileNames.parent(each).equals(path))
                .map(FileNames::last)
                .toList();
        return new Backup(
                number,
                name,
                Origin.below(source, path),
                true,
                kind,
                begun,
                ended,
                storePosition,
                files,
                bytes,
                read,
                stored,
                List.of(),
                own);
    }

    Backup named(String other) {
        return new Backup(
                number, other, source, isStore, kind, begun, ended, position, files, bytes, read, stored, excluded,
                missed);
    }
}
