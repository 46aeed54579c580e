package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.MemberContents;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads a stopped member's newest intact snapshot and the log entries after it, without the application's classes. The
 * commit index is not stored, so every entry is applied: any of them may have been acknowledged.
 */
public final class OfflineMember {
    private final Path storage;
    private final ReplicatedState state;
    private final List<String> losses = new ArrayList<>();
    private List<String> voters = List.of();
    private TermIndex last = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);
    private Instant written = Instant.EPOCH;

    /** The highest index that any file shows to have existed. */
    private long highest = RaftLog.INVALID_LOG_INDEX;

    private OfflineMember(Path storage, Set<Long> skipped) {
        this.storage = storage;
        this.state = new ReplicatedState((call, outcome, replica) -> false, skipped);
    }

    public static MemberContents read(Path folder, Set<Long> skipped) {
        Path lock = folder.resolve(MemberFolder.LOCK);
        try (FileChannel channel = Files.exists(lock) ? FileChannel.open(lock) : null) {
            if (channel != null && channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new OverlappingFileLockException();
            }
            List<Path> groups = list(folder).stream()
                    .filter(each -> Files.isDirectory(each.resolve("current")))
                    .toList();
            if (groups.size() != 1) {
                throw new IOException("it has " + groups.size() + " Raft logs instead of one");
            }
            return new OfflineMember(groups.get(0), skipped)
                    .contents(Peer.name(Files.readString(folder.resolve(MemberFolder.ID_FILE))));
        } catch (OverlappingFileLockException running) {
            throw new StoreException("The member in " + folder + " is running. Stop it first.", null);
        } catch (IOException | UnsupportedOperationException | IllegalStateException failure) {
            throw new StoreException("Cannot recover from " + folder + ": " + failure.getMessage() + ".", failure);
        }
    }

    private MemberContents contents(String member) throws IOException {
        readSnapshot();
        long snapshotEntry = place();
        readLog();
        if (last.getIndex() < 0) {
            throw new IOException(
                    "it has neither an intact snapshot nor the beginning of the log. Use another member's folder, or restore a backup");
        } else if (highest > last.getIndex()) {
            losses.add("At least " + (highest - last.getIndex()) + " entries after entry " + place()
                    + " are lost, because a file is damaged or missing.");
        }
        Map<Member, ReplicatedStore.Saved> objects = state.saved();
        state.objects().stream()
                .filter(each -> !objects.containsKey(each))
                .forEach(each -> losses.add(
                        Messages.text(each) + " was never imported. It is still in the standalone store of member "
                                + state.reservedFor(each) + "."));
        return new MemberContents(member, voters, last.getTerm(), place(), snapshotEntry, written, objects, losses);
    }

    private void readSnapshot() throws IOException {
        List<Path> newestFirst = list(storage.resolve("sm")).stream()
                .filter(each -> SimpleStateMachineStorage.SNAPSHOT_REGEX
                        .matcher(each.getFileName().toString())
                        .matches())
                .sorted(Comparator.comparing(OfflineMember::endOf).reversed())
                .toList();
        for (Path each : newestFirst) {
            highest = Math.max(highest, endOf(each).getIndex());
            if (isIntact(each.toFile())) {
                try (DataInputStream from = new DataInputStream(new BufferedInputStream(Files.newInputStream(each)))) {
                    state.read(from);
                }
                last = endOf(each);
                written = Files.getLastModifiedTime(each).toInstant();
                return;
            }
        }
    }

    private static TermIndex endOf(Path snapshot) {
        return SimpleStateMachineStorage.getTermIndexFromSnapshotFile(snapshot.toFile());
    }

    private static boolean isIntact(File snapshot) {
        try {
            MD5Hash stored = MD5FileUtil.readStoredMd5ForFile(snapshot);
            return stored == null || stored.equals(MD5FileUtil.computeMd5ForFile(snapshot));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private void readLog() throws IOException {
        List<LogSegmentPath> segments = list(storage.resolve("current")).stream()
                .map(LogSegmentPath::matchLogSegment)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                .toList();
        String damage = null;
        for (LogSegmentPath each : segments) {
            List<LogEntryProto> entries = new ArrayList<>();
            try {
                int count = LogSegment.readSegmentFile(
                        each.getPath().toFile(),
                        each.getStartEnd(),
                        SizeInBytes.valueOf(2L * RatisSettings.MAX_BYTES),
                        RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                        null,
                        entries::add);
                checkFullyRead(each.getPath(), entries);
                damage = count > 0 ? null : damage; // Later entries show whether earlier damage has left a gap.
            } catch (IOException | IllegalStateException unreadable) {
                damage = each.getPath().getFileName() + " is damaged (" + unreadable.getMessage() + ")";
            }
            entries.forEach(this::apply);
            written = Collections.max(
                    List.of(written, Files.getLastModifiedTime(each.getPath()).toInstant()));
        }
        LogFiles.in(storage).segments().keySet().forEach(first -> highest = Math.max(highest, first - 1));
        if (damage != null) {
            losses.add("Any entries after entry " + place() + " are lost: " + damage + ".");
        }
    }

    /**
     * Checks that a segment was read completely. Ratis treats a zeroed header, or an entry that extends beyond the
     * file, as the end of the segment.
     */
    private static void checkFullyRead(Path segment, List<LogEntryProto> entries) throws IOException {
        long end = SegmentedRaftLogFormat.getHeaderLength();
        for (LogEntryProto each : entries) {
            // Adds the entry's length and checksum.
            end += CodedOutputStream.computeMessageSizeNoTag(each) + Integer.BYTES;
        }
        if (LogFiles.hasDataFrom(segment, end)) {
            throw new IOException("unreadable data after byte " + end);
        }
    }

    private void apply(LogEntryProto entry) {
        if (entry.hasConfigurationEntry()) {
            voters = ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList()).stream()
                    .map(each -> Peer.of(each).name())
                    .sorted()
                    .toList();
        }
        if (entry.getTerm() < last.getTerm()) {
            return; // The snapshot includes or supersedes this entry.
        }
        highest = Math.max(highest, entry.getIndex());
        if (entry.getIndex() == last.getIndex() + 1) {
            if (entry.hasStateMachineLogEntry()) {
                var _ = state.apply(
                        entry.getIndex(),
                        Command.read(
                                entry.getStateMachineLogEntry().getLogData().toByteArray()),
                        false);
            }
            last = TermIndex.valueOf(entry);
        }
    }

    private long place() {
        return state.place(last.getIndex());
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return files.toList();
        }
    }
}
