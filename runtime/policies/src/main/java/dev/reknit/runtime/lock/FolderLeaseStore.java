package dev.reknit.runtime.lock;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Leases for the processes of one machine. Each is a {@link LockFile} that the operating system locks, so it needs no
 * renewal and ends with its process.
 *
 * <p>A lock's file keeps its last fencing token after the release. When {@link #deleteIdle} deletes such files, it
 * first records their highest token in the <i>floor</i> file, from which a new file continues. A lock is <i>keyed</i>
 * if its name includes the key of a call, so that the number of such locks is unbounded.
 *
 * @hidden Internal; not part of the API.
 */
public final class FolderLeaseStore implements LeaseStore {
    /** The token of a refusal, and of a file that has recorded none. */
    private static final long NO_TOKEN = 0;

    private static final int LONGEST_NAME = 150;
    private static final String SUFFIX = ".lock";

    /** The name of the file that holds a token at least as high as the token of every deleted lock. */
    private static final String FLOOR = "floor";

    /**
     * The maximum number of idle unkeyed locks whose files are kept. They are kept because their names come from
     * annotations, and will be used again.
     */
    private static final int KEPT_NAMES = 64;

    /**
     * Matches capital letters outside of escapes, because some file systems ignore case, and the asterisk, which some
     * file systems reject.
     */
    private static final Pattern UNPORTABLE = Pattern.compile("(?<!%.?)[A-Z*]");

    /** The holder that an answer names if it is this process. */
    private static final String SELF = "this program";

    private static final long PID = ProcessHandle.current().pid();

    private final Path folder;
    private final Map<String, LockFile> held = new ConcurrentHashMap<>();
    private final IdleSweep sweep = new IdleSweep(() -> deleteIdle(System.currentTimeMillis() - IdleSweep.IDLE_MILLIS));

    FolderLeaseStore(Path folder) {
        this.folder = folder.toAbsolutePath().normalize();
    }

    @Override
    public Duration length() {
        return Duration.ZERO; // A lease lasts as long as the process.
    }

    @Override
    public Answer take(String name) {
        return take(name, /* above= */ 0);
    }

    /**
     * Acquires a lease with a token that exceeds both {@code above} and the lock's last token, and is at least the
     * current time in milliseconds.
     */
    @Override
    public Answer take(String name, long above) {
        try {
            createFolder();
            LockFile file = LockFile.open(path(name));
            // The result is null if this process already has the file open, as it does while it holds the lock.
            if (file == null) {
                return new Answer(NO_TOKEN, SELF);
            }
            try {
                Answer answer = lockAndIssue(file, above);
                if (answer.token() != NO_TOKEN) {
                    held.put(name, file);
                }
                return answer;
            } finally {
                if (!held.containsKey(name)) {
                    file.close();
                }
            }
        } catch (IOException e) {
            throw unwritable(name, e);
        }
    }

    private Answer lockAndIssue(LockFile file, long above) throws IOException {
        boolean locked = file.tryLock();
        LockFile.Content before = file.content();
        if (!locked) {
            return new Answer(NO_TOKEN, before.process() == 0 ? "another process" : "process " + before.process());
        }
        if (before.isOnHold()) {
            return new Answer(
                    NO_TOKEN, "the minHold of an earlier call, until " + Instant.ofEpochMilli(before.untilMillis()));
        }
        long last = before.token() != NO_TOKEN ? before.token() : floor();
        long token = LeaseStore.nextToken(last, above, System.currentTimeMillis());
        file.write(new LockFile.Content(token, PID, /* untilMillis= */ 0), /* durably= */ true);
        return new Answer(token, SELF);
    }

    private void createFolder() throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
        }
    }

    /** Creates the folder if needed, and returns whether locks can be taken in it. */
    boolean isUsable() {
        try {
            createFolder();
            return Files.isWritable(folder);
        } catch (IOException e) {
            return false;
        }
    }

    private IllegalStateException unwritable(String name, IOException cause) {
        return new IllegalStateException(
                "the lock file " + path(name) + " cannot be written: " + cause
                        + ". Give this user access to the folder, or set reknit.locks.folder to another one",
                cause);
    }

    @Override
    public boolean renew(String name, long token) {
        return true;
    }

    @Override
    public boolean renew(String name, long token, Duration minHold) {
        LockFile file = held.get(name);
        try {
            if (file != null) {
                file.write(
                        new LockFile.Content(
                                token, PID, /* untilMillis= */ System.currentTimeMillis() + minHold.toMillis()),
                        /* durably= */ true);
            }
            return file != null;
        } catch (IOException e) {
            throw unwritable(name, e);
        }
    }

    @Override
    public void release(String name, long token) {
        LockFile file = held.remove(name);
        if (file != null) {
            try (file) {
                // Clear the holder, but keep the token and the minimum hold time.
                file.write(
                        new LockFile.Content(
                                file.content().token(),
                                /* process= */ 0,
                                file.content().untilMillis()),
                        /* durably= */ false);
            } catch (IOException e) {
                throw unwritable(name, e);
            }
            sweep.nameReleased();
        }
    }

    /**
     * Deletes the files of free locks that were last used before a time: all keyed ones, but the unkeyed ones only if
     * there are more than {@link #KEPT_NAMES}.
     */
    void deleteIdle(long beforeMillis) throws IOException {
        List<Path> toDelete = new ArrayList<>();
        List<Path> idleUnkeyed = new ArrayList<>();
        long highest = 0;
        // The names of locks, unlike those of leaderships, start with "lock ", whose space is encoded as "+".
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "lock+*" + SUFFIX)) {
            for (Path each : files) {
                if (each.toFile().lastModified() < beforeMillis) {
                    long token = LockFile.peek(each).token();
                    boolean keyed = KeyedLockNames.isKeyed(leaseName(each));
                    // Earlier versions use only unkeyed locks. They ignore the floor file and derive the next token
                    // from the clock, so an unkeyed lock is deleted only if its token is behind the clock.
                    if (keyed || token < beforeMillis) {
                        (keyed ? toDelete : idleUnkeyed).add(each);
                        highest = Math.max(highest, token);
                    }
                }
            }
        }
        if (idleUnkeyed.size() > KEPT_NAMES) {
            toDelete.addAll(idleUnkeyed);
        }
        if (!toDelete.isEmpty()) {
            raiseFloorAndDelete(highest, toDelete);
        }
    }

    private long floor() throws IOException {
        return LockFile.peek(folder.resolve(FLOOR)).token();
    }

    /** Raises the lower bound of future tokens, and deletes the free files, unless another sweep is running. */
    private void raiseFloorAndDelete(long token, List<Path> toDelete) throws IOException {
        try (LockFile sweepLock = LockFile.open(folder.resolve(FLOOR + SUFFIX))) {
            if (sweepLock == null || !sweepLock.tryLock()) {
                return;
            }
            Path next = folder.resolve(FLOOR + ".tmp");
            Files.writeString(
                    next,
                    Math.max(token, floor()) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            FileOperations.rename(next, folder.resolve(FLOOR));
            for (Path each : toDelete) {
                LockFile.deleteIfFree(each, token);
            }
        }
    }

    /** Lists the leases in a folder that other processes hold, by name, without taking any lock. */
    public static Map<String, Answer> holders(Path folder) throws IOException {
        Map<String, Answer> found = new TreeMap<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Locations.path(folder).toAbsolutePath().normalize(), "*" + SUFFIX)) {
            for (Path each : files) {
                LockFile.Content content = LockFile.peek(each);
                if (content.process() != 0
                        && ProcessHandle.of(content.process()).isPresent()) {
                    found.put(leaseName(each), new Answer(content.token(), "process " + content.process()));
                }
            }
        }
        return found;
    }

    private Path path(String name) {
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
        // Two names must not share a file, because closing the file for one name would release the other's lock. Only
        // keyed names get the extra escaping, because earlier versions do not use keyed locks.
        boolean keyed = KeyedLockNames.isKeyed(name);
        if (keyed) {
            encoded = UNPORTABLE
                    .matcher(encoded)
                    .replaceAll(each -> "%" + Integer.toHexString(each.group().charAt(0)));
        }
        if (encoded.length() <= LONGEST_NAME) {
            return folder.resolve(encoded + SUFFIX);
        }
        String hash = keyed
                ? UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString()
                : Integer.toHexString(name.hashCode());
        return folder.resolve(encoded.substring(0, LONGEST_NAME) + "-" + hash + SUFFIX);
    }

    /** Reverses {@link #path}. A name that was shortened is returned as it is in the file name. */
    private static String leaseName(Path file) {
        String fileName = "" + file.getFileName();
        String encoded = fileName.substring(0, fileName.length() - SUFFIX.length());
        return encoded.length() > LONGEST_NAME ? encoded : URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    }

    /**
     * Stops the deletion of idle lock files, but releases no lease. A holder cannot detect the loss of its lease, so it
     * must keep the lease until its call ends.
     */
    @Override
    public void close() {
        sweep.close();
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
