package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Committed;
import dev.reknit.cluster.internal.protocol.LogEnd;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Roster;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * This member's Ratis server. It can be restarted, also as a new member, while the application keeps its objects.
 * Thread-safe.
 */
public final class Node implements AutoCloseable {
    private final ClientId client = ClientId.randomId();
    private final AtomicLong numbers = new AtomicLong();
    private final ClusterSettings settings;
    private final RaftGroupId group;
    private final MemberFolder folder;
    private final RaftMetadata metadata;
    private final ReplicatedState state;
    private final PeerService service;
    private final Monitor monitor;

    /**
     * A separate lock for snapshots. A failing snapshot waits for its timeout, and must not delay stopping the server.
     */
    private final Object saving = new Object();

    private volatile Peer self;
    private volatile RatisStateMachine machine;
    private volatile @Nullable RaftServer server;
    private volatile @Nullable FollowerCommits commits;

    /** Describes the damage to this member's files; null if there is none. */
    private volatile @Nullable String damage;

    /** Why the server is stopped until its disk accepts writes; otherwise null. */
    private volatile @Nullable String storageFailure;

    private volatile long generation = Report.NO_GENERATION;
    private volatile boolean fenced;
    private boolean closed;

    public Node(
            ClusterSettings settings,
            MemberFolder folder,
            ReplicatedState state,
            PeerService service,
            Monitor monitor) {
        this.settings = settings;
        this.group = RaftGroupId.valueOf(settings.group());
        this.folder = folder;
        this.metadata = new RaftMetadata(settings.logFolder());
        this.state = state;
        this.service = service;
        this.monitor = monitor;
        this.self = new Peer(settings.self(), settings.address());
        this.machine = new RatisStateMachine(state, metadata, monitor, settings.snapshotEvery());
    }

    // ---- life cycle

    /** Starts or restarts the server. It stays stopped if it is fenced, or has damaged files or a storage failure. */
    public synchronized void start() throws IOException {
        try {
            commits = new FollowerCommits(RaftServer.class.getClassLoader());
        } catch (ReflectiveOperationException reportedByRatisCheck) {
            throw new IOException(reportedByRatisCheck);
        }
        tryStart();
        if (damage != null) {
            // Try again: a full disk looks like damage if space was freed before the disk was probed.
            tryStart();
        }
    }

    private void tryStart() throws IOException {
        stop();
        if (closed) {
            return;
        }
        checkPort();
        self = new Peer(folder.id(), self.address());
        generation = folder.generation();
        fenced = folder.isFenced();
        if (fenced) {
            return;
        }
        machine = new RatisStateMachine(state, metadata, monitor, settings.snapshotEvery());
        state.clear();
        LogFiles files = LogFiles.of(settings);
        Path headless = files.headless();
        if (headless != null) {
            damage = headless + " has entries, but no header";
            storageFailure = null;
            return;
        }
        damage = null;
        RaftServer built = build(self, machine);
        try {
            files.syncLastSegment();
            metadata.restoreTerm(self.id());
            built.start();
            server = built;
            storageFailure = null;
        } catch (IOException | RuntimeException failure) {
            built.close();
            Throwable root = RequestException.rootOf(failure);
            if (!folder.hasLog()
                    || root instanceof UnsupportedOperationException
                    || root instanceof AccessDeniedException
                    || root instanceof VirtualMachineError) {
                throw new IOException(root.toString(), failure);
            }
            storageFailure = folder.probe();
            damage = storageFailure == null ? String.valueOf(root.getMessage()) : null;
        }
    }

    /** Stops the server because it cannot write, so that it neither leads nor counts towards a majority. */
    public synchronized void suspend(String failure) throws IOException {
        storageFailure = failure;
        stop();
    }

    /** Stops the server permanently, because its cluster has been replaced. */
    public synchronized void fence() throws IOException {
        fenced = true;
        stop();
        folder.fence();
    }

    /** Fails if the port is taken. Ratis would exit the JVM instead. */
    private void checkPort() throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(settings.bind());
        } catch (IOException taken) {
            throw new IOException(
                    "it cannot listen at " + settings.bind().getHostString() + ":"
                            + settings.bind().getPort() + " (" + taken.getMessage()
                            + "). Check that the port is free and the address is local, or set reknit.store."
                            + settings.name() + ".bind",
                    taken);
        }
    }

    private RaftServer build(Peer as, RatisStateMachine with) throws IOException {
        AppendReplies replies =
                new AppendReplies(new Backtracking(this::division), new DurableAcknowledgements(this::isDurable));
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) ->
                        service.serve(as, builder).intercept(replies).intercept(new NewcomerVotes(this::division)));
        if (settings.tls() != null) {
            GrpcConfigKeys.TLS.setConf(parameters, settings.tls().config());
        }
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(as.id()))
                .setStateMachineRegistry(_ -> with)
                .setProperties(RatisSettings.of(settings.folder(), settings.bind(), settings.electionTimeout()))
                .setParameters(parameters)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }

    /** Restarts the server as a new member. Returns the folder to which its old files were moved. */
    public synchronized Path startAsNewMember() throws IOException {
        if (closed) {
            throw new IOException("it was closed");
        }
        stop();
        Path aside = folder.setAside();
        start();
        return aside;
    }

    /** Creates the Raft group locally: with this member as its only voter, or empty until the leader admits it. */
    public synchronized void enter(boolean alone, long clusterGeneration) throws IOException {
        if (alone && division() != null) {
            // This member created a group earlier, but crashed before writing its first entry.
            Path _ = startAsNewMember();
        }
        if (division() == null) {
            folder.join(clusterGeneration);
            generation = clusterGeneration;
            // Ratis takes a server's role from its initial group. A listener that started as a follower would start an
            // election.
            RaftGroup members =
                    alone || self.isListener() ? RaftGroup.valueOf(group, self.forRatis()) : RaftGroup.valueOf(group);
            var _ = check(
                    server().groupManagement(GroupManagementRequest.newAdd(client, id(), number(), members, false)));
        }
    }

    private void stop() throws IOException {
        RaftServer.Division last = division();
        RaftServer running = server;
        server = null;
        if (running != null) {
            running.close();
        }
        if (last != null) {
            metadata.saveTerm(last.getInfo().getCurrentTerm());
        }
        if (!closed) {
            folder.clean();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try (folder) {
            stop();
        } finally {
            closed = true;
        }
    }

    // ---- status

    public Peer self() {
        return self;
    }

    public RatisStateMachine machine() {
        return machine;
    }

    @Nullable
    public String damage() {
        return damage;
    }

    /** Returns why the log or the term cannot be written, or null. */
    @Nullable
    public String storageFailure() {
        if (server == null) {
            return storageFailure;
        }
        String ofLog = machine.logFailure();
        return ofLog == null && metadata.hasLostTerm() ? "writing the Raft term has failed" : ofLog;
    }

    /** See {@link MemberFolder#probe}. */
    @Nullable
    public String probeDisk() {
        return folder.probe();
    }

    public long generation() {
        return generation;
    }

    public boolean isFenced() {
        return fenced;
    }

    /** Whether the server has stopped, for instance after a failure or its removal from the cluster. */
    public boolean hasStopped() {
        RaftServer.Division any = division();
        return server == null
                || (any != null && any.getInfo().getLifeCycleState().isClosingOrClosed());
    }

    /**
     * Returns whether Ratis has missed a membership change. Ratis 3.3.0 ignores a change that arrives together with a
     * log truncation, until the server is restarted.
     */
    public boolean hasMissedMembers() {
        Roster applied = machine.roster();
        RaftServer.Division member = member();
        return member != null && applied.replaces(Roster.of(member.getRaftConf()));
    }

    /** Returns the server's instance of the Raft group; null if it has none. */
    public RaftServer.@Nullable Division division() {
        RaftServer running = server;
        try {
            return running == null ? null : running.getDivision(group);
        } catch (IOException none) {
            return null;
        }
    }

    /** Like {@link #division}, but returns null unless this member is admitted and running. */
    public RaftServer.@Nullable Division member() {
        RaftServer.Division member = division();
        return member != null
                        && member.getInfo().getLifeCycleState().isRunning()
                        && (!self.isListener() || isAdmittedListener(member.getRaftConf()))
                ? member
                : null;
    }

    private boolean isAdmittedListener(RaftConfiguration members) {
        return members.getLogEntryIndex() >= 0
                && members.getPeer(RaftPeerId.valueOf(self.id()), RaftPeerRole.LISTENER) != null;
    }

    /** Returns the non-voting members, as far as this member knows. */
    public List<Peer> listeners() {
        RaftServer.Division any = division();
        return any == null
                ? List.of()
                : any.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                        .map(Peer::of)
                        .toList();
    }

    /**
     * Returns the time since the last reply of each member that this member replicates to. The map is empty unless this
     * member is the leader.
     */
    public Map<Peer, Duration> silences() {
        Map<Peer, Duration> all = new HashMap<>();
        RaftServer.Division member = member();
        if (member != null) {
            member.getInfo()
                    .getRoleInfoProto()
                    .getLeaderInfo()
                    .getFollowerInfoList()
                    .forEach(each -> all.put(
                            Peer.of(ProtoUtils.toRaftPeer(each.getId())),
                            Duration.ofMillis(each.getLastRpcElapsedTimeMs())));
        }
        return all;
    }

    /** Returns the index of the last entry that this member knows to be committed. */
    public long committed() {
        RaftServer.Division member = member();
        return member == null ? -1 : member.getRaftLog().getLastCommittedIndex();
    }

    /**
     * Returns whether an entry is on disk. The order of the checks matters: until a truncation is done, the flush index
     * counts the entries that a later term has replaced.
     */
    private boolean isDurable(long index, long term) {
        RaftServer.Division any = division();
        return any != null
                && machine.logFailure() == null
                && !machine.awaitsTruncation(index)
                && index <= any.getRaftLog().getFlushIndex()
                && any.getInfo().getCurrentTerm() <= term;
    }

    /**
     * Returns whether this member has applied all entries on its disk, while further entries are waiting to be written.
     */
    public boolean waitsForDisk() {
        RaftServer.Division member = member();
        if (member == null) {
            return false;
        }
        RaftLog log = member.getRaftLog();
        long last = log.getNextIndex() - 1;
        long flushed = log.getFlushIndex();
        return flushed < last && flushed <= machine.applied().getIndex();
    }

    /** Returns the end of the log, for a quorum read. */
    public LogEnd logEnd() {
        RaftServer.Division member = member();
        TermIndex logged = member == null ? null : member.getRaftLog().getLastEntryTermIndex();
        // While a snapshot is replacing the log, neither the log nor the snapshot contains the entries.
        if (member == null || !machine().getLifeCycleState().isRunning()) {
            throw RequestException.retryable("it has no log now");
        }
        TermIndex applied = machine().applied();
        return new LogEnd(
                logged == null || logged.compareTo(applied) < 0 ? applied : logged, Roster.of(member.getRaftConf()));
    }

    /** Returns the voting members, as far as this member knows. */
    public List<Peer> peers() {
        RaftServer.Division any = division();
        return any == null
                ? List.of()
                : any.getRaftConf().getCurrentPeers().stream().map(Peer::of).toList();
    }

    /** Returns the leader; null if none is known. */
    @Nullable
    public Peer leader() {
        RaftServer.Division member = member();
        RaftPeer leader = member == null
                ? null
                : member.getRaftConf().getPeer(member.getInfo().getLeaderId());
        return leader == null ? null : Peer.of(leader);
    }

    public boolean leads() {
        RaftServer.Division member = member();
        return member != null && member.getInfo().isLeaderReady();
    }

    /** Throws {@link RequestException} unless this member is the leader. */
    public void checkLeads() {
        if (!leads()) {
            throw RequestException.retryable("member " + self.name() + " is not the leader");
        }
    }

    // ---- operations

    /**
     * Appends an entry, and completes with its encoded answer. If the future fails, the entry may still be in the log.
     */
    public CompletableFuture<byte[]> append(byte[] command) {
        checkLeads();
        return submit(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .thenApply(reply -> check(reply).getMessage().getContent().toByteArray());
    }

    /** Returns this member's commit index, for a follower. */
    public Committed commitIndex() {
        RaftServer.Division member = member();
        return member == null
                ? Committed.NONE
                : new Committed(
                        member.getRaftLog().getLastCommittedIndex(),
                        member.getInfo().getCurrentTerm());
    }

    /** Lets this follower apply the entries that the leader has reported as committed, as far as it has them. */
    public void commit(Committed leader) {
        RaftServer.Division member = member();
        FollowerCommits current = commits;
        if (member != null
                && current != null
                && !member.getInfo().isLeader()
                && machine.getLifeCycleState().isRunning()
                && !machine.awaitsTruncation(leader.index())) {
            current.advance(member, leader);
        }
    }

    private CompletableFuture<RaftClientReply> submit(Message message) {
        try {
            return server().submitClientRequestAsync(RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(id())
                    .setGroupId(group)
                    .setCallId(number())
                    .setMessage(message)
                    .setType(RaftClientRequest.writeRequestType())
                    .build());
        } catch (IOException | RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /** Replaces the voting members, unless they have changed meanwhile. Returns when the new members have caught up. */
    public void changeMembers(List<Peer> before, List<Peer> after) throws IOException {
        List<Peer> listeners = listeners();
        reconfigure(before, after, listeners, listeners);
    }

    /** Like {@link #changeMembers}, for the non-voting members. */
    public void changeListeners(List<Peer> before, List<Peer> after) throws IOException {
        List<Peer> voters = peers();
        reconfigure(voters, voters, before, after);
    }

    private void reconfigure(List<Peer> before, List<Peer> after, List<Peer> listenersBefore, List<Peer> listenersAfter)
            throws IOException {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(before.stream().map(Peer::forRatis).toList())
                .setServersInNewConf(after.stream().map(Peer::forRatis).toList())
                .setListenersInCurrentConf(
                        listenersBefore.stream().map(Peer::forRatis).toList())
                .setListenersInNewConf(
                        listenersAfter.stream().map(Peer::forRatis).toList())
                .build();
        CompletableFuture<RaftClientReply> reply =
                server().setConfigurationAsync(new SetConfigurationRequest(client, id(), group, number(), change));
        // Ratis learns a new member's progress only from entries that the member accepts. After a failed attempt, the
        // member may already have all entries, and an idle cluster would wait for it forever. So append empty entries.
        while (Futures.join(reply.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS)) == null) {
            var _ = append(Command.nothing().encoded());
        }
        var _ = check(Futures.join(reply));
    }

    public void handOver(Peer to) throws IOException {
        var _ = check(server().transferLeadership(new TransferLeadershipRequest(
                client,
                id(),
                group,
                number(),
                RaftPeerId.valueOf(to.id()),
                settings.answerTimeout().toMillis())));
    }

    /**
     * Writes a snapshot, unless the last snapshot covers all applied entries. Works around two problems of Ratis 3.3.0.
     * It never cancels the timer of a request, so the timer fails any later request that is pending when it fires. It
     * may also complete a request with a snapshot that was started before the request.
     */
    public void save() throws IOException {
        synchronized (saving) {
            RatisStateMachine current = machine;
            long applied = current.applied().getIndex();
            long deadline = System.nanoTime() + settings.timeout().toNanos();
            do {
                try {
                    var _ = check(server().snapshotManagement(SnapshotManagementRequest.newCreate(
                            client, id(), group, number(), settings.timeout().toMillis())));
                } catch (TimeoutIOException timeout) {
                    if (deadline - System.nanoTime() <= 0) {
                        throw timeout;
                    }
                }
            } while (current == machine && Math.max(0, current.snapshotIndex()) < applied);
        }
    }

    /**
     * Replaces Ratis's connections to a member at once. Ratis would give each old connection three seconds to finish
     * its streams, and keep using it meanwhile. This method skips that wait by interrupting the thread that closes the
     * connections.
     */
    public void reconnect(Peer back) {
        RaftServer running = server;
        if (running == null) {
            return;
        }
        Thread closing = new Thread(
                () -> running.getServerRpc()
                        .handleException(RaftPeerId.valueOf(back.id()), new IOException("reconnecting"), true),
                "reknit-cluster-reconnect");
        closing.setDaemon(true);
        closing.start();
        try {
            while (closing.isAlive()) {
                if (closing.getState() == Thread.State.TIMED_WAITING) { // Interrupting earlier could close a log file.
                    closing.interrupt();
                }
                closing.join(10);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static RaftClientReply check(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw RequestException.of(new IOException("the Raft server rejected the request", reply.getException()));
        }
        return reply;
    }

    private RaftServer server() {
        RaftServer running = server;
        if (running == null) {
            throw RequestException.retryable("member " + self.name() + " is not running");
        }
        return running;
    }

    private RaftPeerId id() {
        return server().getId();
    }

    private long number() {
        return numbers.incrementAndGet();
    }
}
