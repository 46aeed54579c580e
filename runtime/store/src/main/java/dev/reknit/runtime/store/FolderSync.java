package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/**
 * Fsyncs a folder. Some file systems do not support that, and return EINVAL or ENOTSUP: shared folders of virtual
 * machines, and some versions of CIFS and FUSE. The store continues there, with a weaker guarantee; any other failure
 * is an error.
 */
final class FolderSync {
    /** A file that no system can fsync. The attempt reveals the localized message for an unsupported operation. */
    private static final Path UNFORCEABLE = Path.of("/dev/null");

    private FolderSync() {}

    /**
     * Fsyncs a folder.
     *
     * @param force performs the fsync, and throws the system's error
     * @return false if the file system does not support it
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
        String message = String.valueOf(failure.getMessage());
        String known = message.toLowerCase(Locale.ROOT);
        return known.contains("invalid argument")
                || known.contains("not supported")
                || known.contains("not implemented")
                || message.equals(localMessage());
    }

    private static String localMessage() {
        try (FileChannel channel = FileChannel.open(UNFORCEABLE, StandardOpenOption.WRITE)) {
            channel.force(true);
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
