package dev.reknit.cluster.internal.objects;

import dev.reknit.FaultToleranceException;
import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.members.FormerStore;
import dev.reknit.cluster.internal.members.Reports;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.LogFiles;
import dev.reknit.cluster.internal.raft.MemberFolder;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.raft.RatisSettings;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.ratis.util.FileUtils;

/**
 * Deletes every file of this member that may hold data of an erased object. The replicated state records only the index
 * of the last erasure, so a member that was absent, or crashed during an erasure, inspects its files to find what
 * remains to be deleted. Thread-safe; backups hold the monitor while they write their copy.
 */
public final class Erasure {
    private static final String OPERATION = "Checkpoints.delete";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Snapshots snapshots;
    private final FormerStore former;
    private final Calls calls;
    private final Reads reads;
    private final Reports reports;
    private long erased;
    private long noticed;

    public Erasure(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Snapshots snapshots,
            FormerStore former,
            Calls calls,
            Reads reads,
            Reports reports) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.snapshots = snapshots;
        this.former = former;
        this.calls = calls;
        this.reads = reads;
        this.reports = reports;
    }

    public void answer(PeerService service) {
        service.on(Request.ERASE, from -> {
            reads.awaitNewest(OPERATION);
            erase();
            return Wire.NOTHING;
        });
    }

    /**
     * Deletes the data of erased objects on this member, and waits until the other reachable members have done so too.
     */
    public void everywhere(Connections connections) {
        String member = settings.self();
        try {
            erase();
            for (Report each : reports.withListeners(reports.all())) {
                member = each.peer().name();
                if (each.isInService()) {
                    var _ = Futures.join(connections.ask(each.peer(), Request.ERASE, to -> {}, LIMIT));
                }
            }
        } catch (IOException | RequestException | FaultToleranceException failure) {
            throw new StoreException(
                    "The objects are removed, but member " + member + " has not erased them from its files yet ("
                            + failure.getMessage() + "). It keeps trying; call " + OPERATION + " again to wait for it",
                    failure);
        }
    }

    /**
     * Completes a pending erasure. An erasure is completed only by the second call that sees it, so that the member
     * that started the erasure has time to complete it.
     */
    public synchronized void resume() throws IOException {
        if (noticed == state.erasedAt()) {
            erase();
        }
        noticed = state.erasedAt();
    }

    private synchronized void erase() throws IOException {
        long index = state.erasedAt();
        if (index <= erased) {
            return;
        }
        if (LogFiles.of(settings).predate(index)) {
            eraseLog(index);
        }
        Path aside = sibling(".aside");
        if (LogFiles.in(aside).predate(index)) {
            FileUtils.deleteFully(aside);
        }
        if (Files.exists(backupCopy())) {
            FolderStore.open(backupCopy(), settings.files()).close(); // Throws while a backup is reading the copy.
            FileUtils.deleteFully(backupCopy());
        }
        MemberFolder.fsyncFolderOf(aside.toAbsolutePath());
        former.eraseRemoved();
        erased = index;
    }

    private void eraseLog(long index) throws IOException {
        long next = startSegmentAfter(index);
        reads.await(next, OPERATION);
        if (snapshots.index() < next) {
            snapshots.write();
        }
        // Wait before purging: a follower that still needs these entries would be sent the whole snapshot.
        if (node.leads()) {
            long deadline = System.nanoTime() + settings.answerTimeout().toNanos();
            boolean _ = reads.await(() -> !reads.mayWait(deadline)
                    || reports.all().stream().noneMatch(each -> each.votes() && each.applied() < next - 1));
        }
        LogFiles before = LogFiles.of(settings);
        snapshots.purge(next - 1);
        for (Map.Entry<Path, Long> each : before.snapshots().entrySet()) {
            if (each.getValue() < index && snapshots.index() >= index && FileOperations.deleteIfExists(each.getKey())) {
                MemberFolder.fsyncFolderOf(each.getKey());
            }
        }
        if (!before.segments().isEmpty()) {
            MemberFolder.fsyncFolderOf(before.segments().firstEntry().getValue());
        }
        if (LogFiles.of(settings).predate(index)) {
            throw new IOException("files from before entry " + index + " remain in " + settings.folder());
        }
    }

    /**
     * Fills the open log segment, and returns the first index of the next segment. Ratis deletes only closed segments,
     * and closes a segment when it is full.
     */
    private long startSegmentAfter(long index) {
        while (true) {
            Long next = LogFiles.of(settings).segments().higherKey(index);
            if (next != null) {
                return next;
            }
            long _ = calls.append(new Command.Padding(RatisSettings.SEGMENT_BYTES), OPERATION);
            reads.await(calls.append(Command.nothing(), OPERATION), OPERATION);
        }
    }

    /** Returns the folder in which a backup assembles its copy of all objects. */
    public Path backupCopy() {
        return sibling(".copy");
    }

    private Path sibling(String suffix) {
        return settings.folder().resolveSibling(settings.folder().getFileName() + suffix);
    }
}
