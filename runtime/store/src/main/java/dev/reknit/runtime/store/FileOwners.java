package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Gives the files that a command creates under {@code sudo} to the owner of their folder, so that the service can
 * still open them.
 *
 * @hidden Internal; not part of the API.
 */
public final class FileOwners {
    private static final Integer ROOT = 0;
    private static volatile boolean enabled;

    private FileOwners() {}

    /** Enables this behaviour for the process. */
    public static void inheritFromFolders() {
        enabled = FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
    }

    /** Changes the owner of a file or folder that root has just created. */
    static void handOver(Path created) throws IOException {
        if (!enabled || !ROOT.equals(Files.getAttribute(created, "unix:uid", LinkOption.NOFOLLOW_LINKS))) {
            return;
        }
        Path model = Objects.requireNonNull(created.toAbsolutePath().getParent());
        // A volume may belong to root and be writable for the service's group. The owner of its lock file is then the
        // service's user.
        if (ROOT.equals(Files.getAttribute(model, "unix:uid")) && isServiceVolume(model)) {
            model = model.resolve(FolderLock.NAME);
        }
        Object user = Files.getAttribute(model, "unix:uid");
        if (!ROOT.equals(user)) {
            Files.setAttribute(created, "unix:gid", Files.getAttribute(model, "unix:gid"), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(created, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
        }
    }

    /**
     * Returns whether a folder has a lock file whose owner can be trusted. A folder with the sticky bit, such as /tmp,
     * does not qualify, because any user may have created the lock file there.
     */
    private static boolean isServiceVolume(Path folder) throws IOException {
        int sticky = 01000;
        return ((Integer) Files.getAttribute(folder, "unix:mode") & sticky) == 0
                && Files.isRegularFile(folder.resolve(FolderLock.NAME), LinkOption.NOFOLLOW_LINKS);
    }
}
