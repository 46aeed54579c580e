package dev.reknit.runtime.quorum;

import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores cells in a folder. It uses no file locks, because a paused process would hold the locks of all members at
 * once.
 *
 * <p>Each cell is a folder with a content file, whose name is never reused, and an empty marker file of the same name
 * plus {@code .head}. A writer creates a new content file and then renames the marker. Among concurrent writers, only
 * one rename finds the old name, which makes this a compare-and-set.
 */
final class FolderMemberStore implements MemberStore {
    private static final String HEAD = ".head";
    private static final Pattern CONTENT = Pattern.compile("(\\d+)-\\p{XDigit}+");

    /** The maximum number of times to list a cell: a listing may miss a file that is being renamed. */
    private static final int MAX_LISTINGS = 100;

    private final Path folder;
    private final SecureRandom random = new SecureRandom();

    /** For each cell, the last version known to be durable. */
    private final Map<Long, String> synced = new ConcurrentHashMap<>();

    private record Version(String name, byte[] bytes) {}

    FolderMemberStore(Path folder) {
        this.folder = folder;
    }

    @Override
    public void prepare() throws IOException {
        SharedFiles.createFolder(folder);
    }

    @Override
    public byte @Nullable [] read(long cell) throws IOException {
        Version version = current(path(cell));
        if (version == null) {
            return null;
        }
        if (!version.name.equals(synced.get(cell))) {
            // The process that wrote this version may not have fsynced it yet.
            SharedFiles.sync(number(version.name) == 1 ? folder : path(cell));
            synced.put(cell, version.name);
        }
        return version.bytes;
    }

    private static @Nullable Version current(Path cell) throws IOException {
        for (int listing = 0; listing < MAX_LISTINGS; listing++) {
            List<String> names = SharedFiles.list(cell);
            if (names.isEmpty()) {
                return null;
            }
            for (String each : names) {
                byte[] bytes = names.contains(each + HEAD) ? SharedFiles.read(cell.resolve(each)) : null;
                if (bytes != null) {
                    return new Version(each, bytes);
                }
            }
        }
        throw new IOException(cell + " is damaged; empty the member, and admit it again");
    }

    @Override
    public boolean replace(long number, byte @Nullable [] expected, byte[] next) throws IOException {
        Path cell = path(number);
        if (expected == null) {
            return create(cell, next);
        }
        Version before = current(cell);
        if (before == null || !Arrays.equals(before.bytes, expected)) {
            return false;
        }
        String name = name(number(before.name) + 1);
        SharedFiles.create(cell.resolve(name), next);
        SharedFiles.sync(cell);
        try {
            FileOperations.rename(cell.resolve(before.name + HEAD), cell.resolve(name + HEAD));
        } catch (NoSuchFileException overtaken) {
            // Leave the new version's file for the next writer to delete: NFS can throw this even if the rename has
            // succeeded.
            return false;
        }
        SharedFiles.sync(cell);
        synced.put(number, name);
        for (String each : SharedFiles.list(cell)) {
            if (number(each) < number(name)) {
                FileOperations.deleteIfExists(cell.resolve(each));
            }
        }
        return true;
    }

    /** Creates a cell unless it exists. This is atomic, because renaming onto a non-empty folder fails. */
    private boolean create(Path cell, byte[] bytes) throws IOException {
        String name = name(1);
        Path temporary = Files.createDirectory(folder.resolve(name + ".tmp"));
        try {
            SharedFiles.create(temporary.resolve(name), bytes);
            Files.createFile(temporary.resolve(name + HEAD));
            SharedFiles.sync(temporary);
            FileOperations.rename(temporary, cell);
        } catch (IOException e) {
            FileOperations.deleteIfExists(temporary.resolve(name));
            FileOperations.deleteIfExists(temporary.resolve(name + HEAD));
            FileOperations.deleteIfExists(temporary);
            if (current(cell) == null) {
                throw e;
            }
            return false;
        }
        SharedFiles.sync(folder);
        return true;
    }

    private Path path(long cell) {
        return folder.resolve("cell-" + Long.toHexString(cell));
    }

    private String name(long number) {
        return number + "-" + Long.toHexString(random.nextLong());
    }

    /** Returns the version number in the name of a content file, or the highest long for any other name. */
    private static long number(String name) {
        Matcher content = CONTENT.matcher(name);
        return content.matches() ? Long.parseLong(content.group(1)) : Long.MAX_VALUE;
    }

    /** Returns the time of the file system, which for a network mount is the server's. */
    @Override
    public long millis() throws IOException {
        Path clock =
                Files.write(folder.resolve("clock"), new byte[1], StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return Files.getLastModifiedTime(clock).toMillis();
    }

    @Override
    public void close() {}
}
