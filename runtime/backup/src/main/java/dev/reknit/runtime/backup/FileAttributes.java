package dev.reknit.runtime.backup;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads and restores the metadata of files. */
final class FileAttributes {
    private static final boolean UNIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

    /** The attributes to read. The names of the owner and group are omitted, because each would need a lookup. */
    private static final String UNIX_ATTRIBUTES = "unix:mode,ino,dev,nlink,uid,gid,ctime,size,lastModifiedTime";

    // The masks and file types of a POSIX file mode.
    private static final int PERMISSIONS = 07777;
    private static final int OWNER_PERMISSIONS = 0700;
    private static final int TYPE_MASK = 0170000;
    private static final int FOLDER = 0040000;
    private static final int FILE = 0100000;
    private static final int LINK = 0120000;

    static final FileAttribute<?>[] PRIVATE_FILE = permissions("rw-------");
    static final FileAttribute<?>[] PRIVATE_FOLDER = permissions("rwx------");

    private FileAttributes() {}

    private static FileAttribute<?>[] permissions(String text) {
        return UNIX
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))}
                : new FileAttribute<?>[0];
    }

    /**
     * The metadata of a file.
     *
     * @param entry the entry, without content
     * @param names the number of hard links
     * @param device the id of its device
     */
    record Found(Entry entry, int names, long device) {}

    /** Reads the metadata of a file, without following links. Returns null for a special file, such as a socket. */
    static @Nullable Found read(Path path, String name) throws IOException {
        return UNIX ? unix(path, name) : basic(path, name);
    }

    private static @Nullable Found unix(Path path, String name) throws IOException {
        Map<String, Object> all = Files.readAttributes(path, UNIX_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
        int mode = value(all, "mode", Integer.class);
        Entry.Kind kind = kind((mode & TYPE_MASK) == FOLDER, (mode & TYPE_MASK) == FILE, (mode & TYPE_MASK) == LINK);
        if (kind == null) {
            return null;
        }
        Entry entry = new Entry(
                name,
                kind,
                mode & PERMISSIONS,
                value(all, "uid", Integer.class),
                value(all, "gid", Integer.class),
                nanos(value(all, "lastModifiedTime", FileTime.class)),
                nanos(value(all, "ctime", FileTime.class)),
                value(all, "ino", Long.class),
                kind == Entry.Kind.FILE ? value(all, "size", Long.class) : 0,
                target(kind, path),
                List.of());
        return new Found(entry, value(all, "nlink", Integer.class), value(all, "dev", Long.class));
    }

    private static <T> T value(Map<String, Object> all, String name, Class<T> type) {
        return type.cast(Objects.requireNonNull(all.get(name)));
    }

    private static @Nullable Found basic(Path path, String name) throws IOException {
        BasicFileAttributes all = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        Entry.Kind kind = kind(all.isDirectory(), all.isRegularFile(), all.isSymbolicLink());
        if (kind == null) {
            return null;
        }
        long modified = nanos(all.lastModifiedTime());
        long size = kind == Entry.Kind.FILE ? all.size() : 0;
        return new Found(
                new Entry(name, kind, Entry.NO_MODE, 0, 0, modified, modified, 0, size, target(kind, path), List.of()),
                1,
                0);
    }

    private static Entry.@Nullable Kind kind(boolean isFolder, boolean isFile, boolean isLink) {
        if (isFolder) {
            return Entry.Kind.FOLDER;
        }
        if (isFile) {
            return Entry.Kind.FILE;
        }
        return isLink ? Entry.Kind.LINK : null;
    }

    private static String target(Entry.Kind kind, Path path) throws IOException {
        return kind == Entry.Kind.LINK ? FileNames.text(Files.readSymbolicLink(path)) : "";
    }

    private static long nanos(FileTime time) {
        return time.to(TimeUnit.NANOSECONDS);
    }

    /** Restores the permissions and modification time of a file, and its owners if this process may change them. */
    static void restore(Path path, Entry entry) throws IOException {
        restoreOwners(path, entry);
        restoreModeAndTime(path, entry);
    }

    static void restoreModeAndTime(Path path, Entry entry) throws IOException {
        if (UNIX && entry.hasMode() && entry.kind() != Entry.Kind.LINK) {
            Files.setAttribute(path, "unix:mode", entry.mode());
        }
        Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(entry.modified(), TimeUnit.NANOSECONDS), null, null);
    }

    /** Makes a folder writable for its owner, until the folder's attributes are {@linkplain #restore restored}. */
    static void makeWritable(Path folder) throws IOException {
        if (UNIX) {
            Files.setAttribute(folder, "unix:mode", OWNER_PERMISSIONS);
        }
    }

    static void restoreOwners(Path path, Entry entry) throws IOException {
        if (!UNIX || !entry.hasMode()) {
            return;
        }
        Map<String, Object> now = Files.readAttributes(path, "unix:uid,gid", LinkOption.NOFOLLOW_LINKS);
        if (value(now, "uid", Integer.class) == entry.user() && value(now, "gid", Integer.class) == entry.group()) {
            return;
        }
        try {
            Files.setAttribute(path, "unix:uid", entry.user(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", entry.group(), LinkOption.NOFOLLOW_LINKS);
        } catch (IOException onlyRootMay) {
            // The files keep the restoring user as their owner.
        }
    }

    /** Removes from an existing file or folder the permissions that other users will not have once it is restored. */
    static void restrict(Path path, Entry entry) throws IOException {
        Found now = read(path, "");
        if (UNIX && entry.hasMode() && now != null) {
            int allowed = now.entry().mode()
                    & (OWNER_PERMISSIONS | (now.entry().group() == entry.group() ? entry.mode() : 0));
            if (allowed != now.entry().mode()) {
                Files.setAttribute(path, "unix:mode", allowed);
            }
        }
    }

    /** Returns the real path of a file, or the one that it will have once it is created. */
    static Path real(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        return parent == null || Files.exists(absolute)
                ? absolute.toRealPath()
                : real(parent).resolve(absolute.getFileName()).normalize();
    }
}
