package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.internal.OperatingSystem;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a member, which also holds the member's id. A process with a different folder is a different member,
 * because it has lost its acknowledgements and votes.
 */
public final class MemberFolder implements AutoCloseable {
    static final String ID_FILE = "member";
    static final String LOCK = "lock";
    private static final String GENERATION = "generation";
    private static final String FENCED = "fenced";

    /** The size of a disk probe: the largest log entry, plus the space that Ratis preallocates after that entry. */
    private static final int PROBE_BYTES = RatisSettings.MAX_BYTES + (1 << 20);

    private final ClusterSettings settings;
    private final Path folder;
    private final Path log;
    private final FileChannel lock;

    public MemberFolder(ClusterSettings settings) throws IOException {
        this.settings = settings;
        this.folder = Files.createDirectories(settings.folder());
        this.log = settings.logFolder();
        this.lock = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = lock.tryLock() != null;
        } catch (OverlappingFileLockException inThisProcess) {
            // This process already holds the lock, which is treated like a lock of another process.
        }
        if (!locked) {
            lock.close();
            throw new IOException("another process runs as this member. Give each its own reknit.store."
                    + settings.name() + ".member");
        }
    }

    /** Returns the id of the member. Generates a new id if there is no log. */
    String id() throws IOException {
        Path idFile = folder.resolve(ID_FILE);
        if (!hasLog()) {
            write(
                    ID_FILE,
                    settings.self()
                            + Peer.SEPARATOR
                            + UUID.randomUUID()
                            + (settings.isListener() ? Peer.LISTENER : ""));
        } else if (!Files.exists(idFile)) {
            throw new IOException(
                    "the file " + idFile + " is missing. Restore it, or delete the folder to rejoin as a new member");
        }
        String id = Files.readString(idFile);
        if (!Peer.name(id).equals(settings.self())) {
            throw new IOException("the folder belongs to member " + Peer.name(id)
                    + ". Delete it: a new member receives all data from the others");
        } else if (settings.isListener() && !id.endsWith(Peer.LISTENER)) {
            throw new IOException("the folder belongs to a voting member. Remove that member from the cluster,"
                    + " and give the listener an empty folder");
        }
        return id;
    }

    /** Deletes what a stopped server no longer needs: partly received snapshots, and all data of a listener. */
    void clean() throws IOException {
        Path idFile = folder.resolve(ID_FILE);
        boolean ofListener = Files.exists(idFile) && Files.readString(idFile).endsWith(Peer.LISTENER);
        FileUtils.deleteFully(ofListener ? log : log.resolve("tmp"));
    }

    /** Returns the {@linkplain Report#generation generation} of the cluster that the log belongs to. */
    long generation() throws IOException {
        Path file = folder.resolve(GENERATION);
        if (!hasLog()) {
            return Report.NO_GENERATION;
        }
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
        } catch (NumberFormatException damaged) {
            throw new IOException("the file " + file + " is damaged. Copy it from another member", damaged);
        }
    }

    /** Records the generation of a log that is about to be created. */
    void join(long generation) throws IOException {
        FileOperations.deleteIfExists(folder.resolve(FENCED));
        write(GENERATION, Long.toString(generation));
    }

    /** Records that the cluster of this log has been replaced. */
    void fence() throws IOException {
        write(FENCED, "");
    }

    boolean isFenced() {
        return hasLog() && Files.exists(folder.resolve(FENCED));
    }

    /** Tests whether the disk accepts the largest log entry. Returns the failure, or null if the write succeeds. */
    @Nullable
    String probe() {
        try {
            long free = folder.toFile().getUsableSpace();
            if (free < PROBE_BYTES && folder.toFile().getTotalSpace() > 0) {
                return "the disk is full: less than " + (PROBE_BYTES >> 20) + " MB are free";
            }
            Files.write(
                    folder.resolve("probe.tmp"),
                    new byte[PROBE_BYTES],
                    StandardOpenOption.CREATE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            return null;
        } catch (IOException failure) {
            return failure.toString();
        }
    }

    private void write(String name, String text) throws IOException {
        replace(folder.resolve(name), to -> to.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    boolean hasLog() {
        return Files.exists(log);
    }

    /** Moves the log and the snapshots aside, replacing any that were moved before. Returns their new folder. */
    Path setAside() throws IOException {
        Path aside = folder.resolveSibling(folder.getFileName() + ".aside");
        if (hasLog()) {
            FileUtils.deleteFully(aside);
            FileOperations.retryWhileInUse(aside, () -> Files.move(log, aside));
        }
        return aside;
    }

    /** Writes a file atomically and durably. */
    static void replace(Path file, Wire.Writer content) throws IOException {
        Path unfinished = file.resolveSibling("unfinished.tmp");
        try (FileOutputStream bytes = new FileOutputStream(unfinished.toFile());
                DataOutputStream to = new DataOutputStream(new BufferedOutputStream(bytes))) {
            content.write(to);
            to.flush();
            bytes.getFD().sync();
        } catch (IOException | RuntimeException failure) {
            FileOperations.deleteIfExists(unfinished); // The partial file may have used up the free space.
            throw failure;
        }
        FileOperations.rename(unfinished, file);
        fsyncFolderOf(file);
    }

    /** Fsyncs the folder that contains a file. Fails if that is unsupported, since a member could forget its vote. */
    public static void fsyncFolderOf(Path file) throws IOException {
        if (OperatingSystem.IS_WINDOWS) {
            return; // Windows cannot open folders; its file systems journal the entries.
        }
        try (FileChannel parent = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {
            parent.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
