package dev.reknit.sftp;

import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.shipping.SiteAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.sshd.sftp.client.SftpClient;
import org.apache.sshd.sftp.client.SftpClient.OpenMode;
import org.apache.sshd.sftp.client.extensions.openssh.OpenSSHFsyncExtension;
import org.apache.sshd.sftp.client.extensions.openssh.OpenSSHPosixRenameExtension;
import org.apache.sshd.sftp.common.SftpConstants;
import org.apache.sshd.sftp.common.SftpException;
import org.jspecify.annotations.Nullable;

/**
 * A site in a folder of an SFTP server. An object is written under a temporary name and then renamed; the protocol
 * makes the rename fail if the name exists. The file is fsynced if the server supports that, as OpenSSH does. Each
 * active thread has its own connection, so that large files do not delay the journal.
 */
final class SftpSite implements Site {
    private static final int OWNER_ONLY = 0700;

    /**
     * The maximum number of bytes per read request, which is below the client's packet limit. Servers may return fewer
     * bytes.
     */
    private static final int LARGEST_READ = 128 << 10;

    private final SiteAddress address;
    private final String folder;
    private final Deque<SftpConnection> idle = new ArrayDeque<>();
    private boolean closed;

    @FunctionalInterface
    private interface Work<T> {
        T run(SftpClient sftp) throws IOException;
    }

    SftpSite(SiteAddress address) {
        SftpConnection.check(address);
        this.address = address;
        folder = address.uri().getPath().replaceFirst("/*$", "/");
    }

    @Override
    public void prepare() throws IOException {
        for (int end = folder.indexOf('/', 1); end > 0; end = folder.indexOf('/', end + 1)) {
            String path = folder.substring(0, end);
            if (!exists(path)) {
                run(sftp -> {
                    sftp.mkdir(path);
                    try {
                        sftp.setStat(path, new SftpClient.Attributes().perms(OWNER_ONLY));
                    } catch (SftpException refused) {
                        // A server that forbids SETSTAT, or has no file modes, decides about access itself.
                    }
                    return true;
                });
            }
        }
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        String unfinished = Site.unfinished(name);
        try {
            run(sftp -> {
                write(sftp, folder + unfinished, bytes);
                sftp.rename(folder + unfinished, folder + name);
                return true;
            });
        } catch (SftpException refused) {
            delete(unfinished);
            if (exists(folder + name)) {
                return false;
            }
            throw exists(folder) ? refused : Site.folderIsGone(refused);
        }
        // SFTP cannot fsync a folder; journaling file systems make the new name durable when the file is fsynced.
        return run(sftp -> {
            force(sftp, folder + name);
            return true;
        });
    }

    /**
     * Replaces an object, atomically if the server has OpenSSH's POSIX rename extension. On other servers, the old
     * object is deleted only after the new one has been written.
     */
    @Override
    public void replace(String name, byte[] bytes) throws IOException {
        String unfinished = Site.unfinished(name);
        try {
            run(sftp -> {
                write(sftp, folder + unfinished, bytes);
                return true;
            });
        } catch (SftpException refused) {
            delete(unfinished);
            throw refused;
        }
        run(sftp -> {
            OpenSSHPosixRenameExtension rename = sftp.getExtension(OpenSSHPosixRenameExtension.class);
            if (rename.isSupported()) {
                rename.posixRename(folder + unfinished, folder + name);
            } else {
                delete(name);
                sftp.rename(folder + unfinished, folder + name);
            }
            force(sftp, folder + name);
            return true;
        });
    }

    private static void write(SftpClient sftp, String path, byte[] bytes) throws IOException {
        try (OutputStream out = sftp.write(path)) {
            out.write(bytes);
        }
        force(sftp, path);
    }

    private static void force(SftpClient sftp, String path) throws IOException {
        OpenSSHFsyncExtension fsync = sftp.getExtension(OpenSSHFsyncExtension.class);
        if (fsync.isSupported()) {
            try (SftpClient.CloseableHandle file = sftp.open(path, OpenMode.Write)) {
                fsync.fsync(file);
            }
        }
    }

    private boolean exists(String path) throws IOException {
        return ifThere(sftp -> sftp.stat(path)).isPresent();
    }

    @Override
    public byte @Nullable [] read(String name) throws IOException {
        return ifThere(sftp -> {
                    try (InputStream in = sftp.read(folder + name)) {
                        return in.readAllBytes();
                    }
                })
                .orElse(null);
    }

    @Override
    public byte @Nullable [] readRange(String name, long offset, int length) throws IOException {
        return ifThere(sftp -> {
                    try (SftpClient.CloseableHandle file = sftp.open(folder + name, OpenMode.Read)) {
                        byte[] bytes = new byte[length];
                        int filled = 0;
                        while (filled < length) {
                            int read = sftp.read(
                                    file, offset + filled, bytes, filled, Math.min(length - filled, LARGEST_READ));
                            if (read <= 0) {
                                return Arrays.copyOf(bytes, filled);
                            }
                            filled += read;
                        }
                        return bytes;
                    }
                })
                .orElse(null);
    }

    @Override
    public List<String> list() throws IOException {
        return List.copyOf(sizes().keySet());
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return ifThere(sftp -> sftp.readEntries(folder)).orElse(List.of()).stream()
                .filter(each -> !each.getFilename().startsWith("."))
                .collect(Collectors.toMap(
                        SftpClient.DirEntry::getFilename,
                        each -> each.getAttributes().getSize(),
                        (one, again) -> again));
    }

    @Override
    public void delete(String name) throws IOException {
        var _ = ifThere(sftp -> {
            sftp.remove(folder + name);
            return true;
        });
    }

    private <T> Optional<T> ifThere(Work<T> work) throws IOException {
        try {
            return Optional.of(run(work));
        } catch (SftpException e) {
            if (e.getStatus() == SftpConstants.SSH_FX_NO_SUCH_FILE
                    || e.getStatus() == SftpConstants.SSH_FX_NO_SUCH_PATH) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private <T> T run(Work<T> work) throws IOException {
        SftpConnection connection = take();
        boolean answered = false;
        try {
            T result = work.run(connection.sftp());
            answered = true;
            return result;
        } catch (IOException | UncheckedIOException e) {
            IOException failure = (IOException) (e instanceof IOException ? e : Objects.requireNonNull(e.getCause()));
            answered = failure instanceof SftpException;
            throw failure;
        } finally {
            if (!answered || !keep(connection)) {
                connection.close();
            }
        }
    }

    private SftpConnection take() throws IOException {
        for (SftpConnection each = poll(); each != null; each = poll()) {
            if (each.sftp().isOpen()) {
                return each;
            }
            each.close();
        }
        return SftpConnection.open(address);
    }

    private synchronized @Nullable SftpConnection poll() {
        return idle.poll();
    }

    private synchronized boolean keep(SftpConnection connection) {
        return !closed && idle.add(connection);
    }

    @Override
    public synchronized void close() {
        closed = true;
        idle.forEach(SftpConnection::close);
        idle.clear();
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
