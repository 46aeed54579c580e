package dev.reknit.cluster.internal.raft;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The Ratis settings that Reknit's guarantees require. The defaults of Ratis do not provide these guarantees. */
public final class RatisSettings {
    /** The size of the largest log entry, including the overhead of Ratis. */
    public static final int MAX_BYTES = 4 << 20;

    /** The size of a log segment. The log is purged and erased in whole segments. */
    public static final int SEGMENT_BYTES = 1 << 20;

    /**
     * The timeout of the first election. It is short, since a cluster that has just started has no leader to wait for.
     */
    private static final long FIRST_MILLIS = 1_000;

    private static final long NEWCOMER_MILLIS = 10_000;

    private RatisSettings() {}

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    public static RaftProperties of(Path folder, InetSocketAddress bind, Duration electionTimeout) {
        RaftProperties to = new RaftProperties();
        RaftConfigKeys.Rpc.setType(to, SupportedRpcType.GRPC);
        RaftServerConfigKeys.setStorageDir(to, List.of(folder.toFile()));
        GrpcConfigKeys.Server.setHost(to, bind.getHostString());
        GrpcConfigKeys.Server.setPort(to, bind.getPort());
        // Lets one change add a majority of members, because the founding member starts alone and then admits the
        // others. Calls wait until the others are admitted.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(to, true);
        log(to);
        snapshots(to);
        times(to, electionTimeout.toMillis());
        return to;
    }

    private static void log(RaftProperties to) {
        // Disabling the log metadata halves the number of fsyncs. After a restart, the next leader determines the
        // commit index.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(to, false);
        RaftServerConfigKeys.Log.setCorruptionPolicy(to, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // With composed appends, a follower that receives entries again while it is still writing them would
        // acknowledge the subsequent entries too, but drop them.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(to, false);
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(to, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(to, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(to, SizeInBytes.valueOf(SEGMENT_BYTES));
        RaftServerConfigKeys.Log.setPreallocatedSize(to, SizeInBytes.valueOf("1MB"));
    }

    private static void snapshots(RaftProperties to) {
        // The class Snapshots decides when a snapshot is due. Ratis writes a snapshot by itself only when it stops.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(to, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(to, Long.MAX_VALUE);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(to, 2);
        // With the default gap, Ratis would skip a requested snapshot within a thousand entries of the previous
        // snapshot.
        RaftServerConfigKeys.Snapshot.setCreationGap(to, 1);
        RaftServerConfigKeys.Log.setPurgeGap(to, 1);
    }

    private static void times(RaftProperties to, long leaderMillis) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(to, millis(leaderMillis / 2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(to, millis(leaderMillis));
        // A newcomer may be slow to answer while its JVM starts. The default is three election timeouts.
        RaftServerConfigKeys.setStagingTimeout(to, millis(3 * leaderMillis + NEWCOMER_MILLIS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(to, millis(Math.min(leaderMillis, FIRST_MILLIS) / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(to, millis(Math.min(leaderMillis, FIRST_MILLIS)));
        // Shortens the wait after stepping down, because a leader that has lost its majority may be the only member
        // that can be elected when the majority returns.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(to, millis(leaderMillis));
        // Retries quickly. By default, a member that comes back waits up to five seconds for its entries.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(to, "10ms,5, 250ms," + (Integer.MAX_VALUE - 5));
        // The class Sessions deduplicates calls, so this cache would only use memory.
        RaftServerConfigKeys.RetryCache.setExpiryTime(to, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        // By default, a server that was paused for a minute closes permanently.
        RaftServerConfigKeys.setCloseThreshold(to, TimeDuration.valueOf(1, TimeUnit.DAYS));
        // Reknit uses the reads of Ratis only to trigger a heartbeat; see QuorumReads. A leader lease would depend on
        // clocks.
        RaftServerConfigKeys.Read.setOption(to, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(to, false);
    }
}
