package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/**
 * Has a system make the entries of a folder safe. Some file systems have no such operation, and say EINVAL or ENOTSUP: shared
 * folders of virtual machines, CIFS and FUSE in some versions. The store goes on there, with a weaker promise; any other failure counts.
 */
final class FolderSync {
    /** What cannot be forced on any system, by which the words for it are found out in the language of this one. */
    private static final Path UNFORCEABLE = Path.of("/dev/null");

    private FolderSync() {}

    /**
     * Forces a folder.
     *
     * @param force does it, and throws what the system said
     * @return false if the file system cannot do it
     */
    static boolean isDone(IoThread.Action force) throws IOException {
        try {
            force.run();
            return true;
        } catch (IOException e) {
            if (isUnsupported(e)) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isUnsupported(IOException failure) {
        String told = String.valueOf(failure.getMessage());
        String known = told.toLowerCase(Locale.ROOT);
        return known.contains("invalid argument")
                || known.contains("not supported")
                || known.contains("not implemented")
                || told.equals(localWords());
    }

    private static String localWords() {
        try (FileChannel channel = FileChannel.open(UNFORCEABLE, StandardOpenOption.WRITE)) {
            channel.force(true);
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
