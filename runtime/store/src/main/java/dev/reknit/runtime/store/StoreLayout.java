package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of file in the folder of a store. Backups, shipping and the command line ask this class, so a new kind is
 * added here, and to the enumeration in {@link StoreFiles#read}.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreLayout {
    /** The copy id of a temporary folder that holds a whole shared store for its backup. */
    public static final String OF_SHARED_STORE = "shared store\n";

    /** The lock file. A process that holds the lock must not read this file, because closing it releases the lock. */
    public static final String LOCK = FolderLock.NAME;

    /** The file that records the store's permission to ship its data to the target site. */
    public static final String TICKET = "shipping";

    /** The file with the id of the repository that scheduled backups go to. */
    public static final String REPOSITORY = "backup-repository";

    /**
     * The file whose presence lets workflows resume. Copies of the store lack this file, and a restore deletes it, so
     * unfinished workflow runs start paused in a copied or restored store.
     */
    public static final String WORKFLOWS = "resume-workflows";

    /** The file that distinguishes a restored or copied store from its original. */
    public static final String COPY_ID = CopyId.FILE;

    /** The two files that each hold the ancestry of a journal that was restored, taken over or copied. */
    public static final List<String> HISTORY = List.of("journal-history", "journal-history-copy");

    /** The prefix of the files that a repair prepares. */
    public static final String STAGED = "repair-";

    /** The magic number at the start of the file that lists the remaining steps of a repair: "RKNITFIX" in ASCII. */
    public static final long REPAIR_MAGIC = 0x524B4E4954464958L;

    /** The folder that a file system keeps at its root. A volume that contains only this folder counts as empty. */
    public static final String LOST_AND_FOUND = "lost+found";

    private static final Pattern NUMBERED = Pattern.compile("(00\\d{18})(\\.[a-z]+)");
    /** The bookkeeping files that belong to one folder, and that copies of the store leave out. */
    private static final Set<String> LOCAL =
            Set.of(LOCK, TICKET, REPOSITORY, WORKFLOWS, CopyId.FILE, FolderStore.STANDBY);
    /** The names of temporary files, without their suffix. */
    private static final Set<String> TEMPORARY = Set.of("segment", "next", "snapshot", "restore", "mended");

    private static final String TMP = ".tmp";
    private static final ByteBuffer MAGIC =
            StandardCharsets.US_ASCII.encode("RKNIT").asReadOnlyBuffer();

    private StoreLayout() {}

    /**
     * Checks the backups of a store and frees disk space, before the store is opened. That requires knowledge of both
     * durable objects and backups, so a module that depends on both provides the implementation.
     */
    public interface JournalPruner {
        /**
         * Deletes the {@linkplain #retainedBefore retained segments} of a closed store, as far as that loses nothing.
         */
        void prune(Folder store, StoreSettings settings) throws IOException;

        /** Throws {@link IllegalArgumentException} if a backup setting of a store is not allowed. */
        default void validate(StoreSettings settings) {}

        /** Throws {@link StoreException} if there are backups of a former store at the location of a new one. */
        default void checkNew(StoreSettings settings, String location, Stores stores) {}
    }

    // ---- kinds of file

    /** Returns whether a file holds data, and so belongs into every copy of the store. */
    public static boolean isData(String name) {
        return isSegment(name) || kind(name) == FileHeader.Kind.SNAPSHOT;
    }

    /** Returns whether a file is a part of the log. All other data files are immutable. */
    public static boolean isSegment(String name) {
        return kind(name) == FileHeader.Kind.SEGMENT;
    }

    /**
     * Returns whether a file states the journal's oldest and newest segment. A view that shows a different set of
     * segments hides this file.
     */
    public static boolean isBounds(String name) {
        return JournalBounds.isName(name);
    }

    // ---- the bounds of the journal

    /** Returns a flaw for each end of the journal that is missing. The store may be in use. */
    public static List<Flaw> checkBounds(Folder folder) throws IOException {
        return JournalBounds.check(folder);
    }

    /**
     * Durably deletes the files that state the journal's bounds and the start of recovery. Called before the segments
     * of a closed store are replaced.
     */
    public static void deleteBounds(Folder folder) throws IOException {
        RecoveryStart.delete(folder);
        JournalBounds.delete(folder);
    }

    /** Durably records that the current segments of a closed store are its complete journal. */
    public static void resetBounds(Folder folder) throws IOException {
        JournalBounds.reset(folder);
    }

    /** Returns the segments before a position that only backups or the site need, oldest first. */
    public static List<String> retainedBefore(Folder folder, long position) throws IOException {
        return RecoveryStart.segmentsBefore(folder, position);
    }

    /** Deletes the segments of {@link #retainedBefore} from a closed store. Writes no data. */
    public static void pruneRetained(Folder folder, long position) throws IOException {
        RecoveryStart.prune(folder, position);
    }

    /** Returns a segment name before which {@link #pruneRetained} has deleted all segments, if it has deleted any. */
    public static String prunedBefore(Folder folder) throws IOException {
        return Segments.name(RecoveryStart.prunedBefore(folder));
    }

    // ---- recognizing and identifying a store

    /** Returns whether a file belongs to the store: its data, and the bookkeeping that copies leave out. */
    public static boolean isOwn(String name) {
        boolean isTemporary = name.endsWith(TMP);
        String base = isTemporary ? name.substring(0, name.length() - TMP.length()) : name;
        return isData(base)
                || isBounds(name)
                || RecoveryStart.isName(name)
                || HISTORY.contains(base)
                || LOCAL.contains(base)
                || (isTemporary && (TEMPORARY.contains(base) || base.startsWith(STAGED)));
    }

    /**
     * Returns whether a folder holds a store. File names alone do not decide this, because other programs number their
     * logs in the same way.
     */
    public static boolean isStore(Path path) throws IOException {
        Folder folder = new ReadOnlyFolder(path);
        for (String each : Files.isDirectory(path) ? folder.list() : List.<String>of()) {
            if (isBounds(each)
                    || (isData(each) && (Files.isRegularFile(path.resolve(LOCK)) || hasMagic(folder, each)))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasMagic(Folder folder, String name) throws IOException {
        try (DataFile file = folder.open(name)) {
            ByteBuffer start = ByteBuffer.allocate(MAGIC.remaining());
            file.read(0, start);
            return start.flip().equals(MAGIC);
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    /** Returns the random id of a store, which its copies share; 0 if no segment has a valid header. */
    public static long id(Folder folder) throws IOException {
        for (long each : new TreeSet<>(Segments.in(folder)).descendingSet()) {
            try (DataFile file = folder.open(Segments.name(each))) {
                FileHeader header = FileHeader.read(file, FileHeader.Kind.SEGMENT, each);
                if (header != null) {
                    return header.id();
                }
            } catch (NoSuchFileException gone) {
                if (Segments.in(folder).contains(each)) {
                    throw gone;
                }
                return id(folder); // The store's owner has just pruned the segment.
            }
        }
        return 0;
    }

    /** Returns the text that distinguishes a restored or copied store from its original; empty for an original. */
    public static String copyId(Folder folder) throws IOException {
        return CopyId.of(folder);
    }

    /** Makes a store the successor of another store, given the other store's {@link #copyId}. */
    public static void setCopyId(Folder folder, String id) throws IOException {
        CopyId.set(folder, id);
    }

    // ---- encryption

    /** Returns the names of a store's data files by the ids of their keys; unencrypted files have the empty id. */
    public static SortedMap<String, List<String>> filesByKey(Folder folder) throws IOException {
        return KeyChange.filesByKey(folder);
    }

    /**
     * Encrypts the encrypted files of a closed store with the current key. It can be interrupted and repeated.
     *
     * @return the names of the files that were changed
     * @throws StoreCorruptException if the store is damaged; nothing was changed
     */
    public static List<String> changeKey(Folder folder, KeyProvider keys) throws IOException {
        return KeyChange.run(folder, keys);
    }

    /**
     * Returns the id of the key of a data file; empty if it is not encrypted, or its header is damaged.
     *
     * @param keys null to skip the check of the key
     * @throws StoreException if the key is missing or wrong; providers may throw exceptions of their own
     */
    public static String keyOf(Folder folder, String name, @Nullable KeyProvider keys) throws IOException {
        try (DataFile file = folder.open(name)) {
            FileHeader header = header(file, name);
            if (header != null && keys != null) {
                new StoreEncryption(keys).cipher(header);
            }
            return header == null ? "" : header.key();
        }
    }

    /**
     * Returns the first bytes of an encrypted data file as they are under the current key. Damaged records become
     * zeros.
     *
     * @param end the number of bytes, which must not end within a record
     */
    public static InputStream withCurrentKey(DataFile file, String name, long end, KeyProvider keys)
            throws IOException {
        return new Reencryption(file, Objects.requireNonNull(header(file, name)), end, new StoreEncryption(keys));
    }

    private static @Nullable FileHeader header(DataFile file, String name) throws IOException {
        return FileHeader.readCorrected(
                file, Objects.requireNonNull(kind(name)), Long.parseLong(name.substring(0, name.indexOf('.'))));
    }

    // ---- verification

    /**
     * Verifies every checksum of an immutable file of a store or a backup repository. Needs no keys.
     *
     * @return null if the file is intact, or of another kind
     */
    public static @Nullable Flaw verify(Folder folder, String name) throws IOException {
        FileHeader.Kind kind = kind(name);
        if (kind == null || kind == FileHeader.Kind.SEGMENT) {
            return null;
        }
        long number = Long.parseLong(name.substring(0, name.indexOf('.')));
        return SnapshotFile.read(folder, kind, number, SnapshotFile.Extent.ALL, RecordSelection.NOTHING)
                .flaw();
    }

    private static FileHeader.@Nullable Kind kind(String name) {
        Matcher parts = NUMBERED.matcher(name);
        if (parts.matches()) {
            for (FileHeader.Kind each : FileHeader.Kind.values()) {
                if (each.suffix.equals(parts.group(2))) {
                    return each;
                }
            }
        }
        return null;
    }
}
