package dev.reknit.cluster;

import dev.reknit.cluster.internal.calls.Appends;
import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.ClockExchange;
import dev.reknit.cluster.internal.calls.ClusterLeaseStore;
import dev.reknit.cluster.internal.calls.PendingCalls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.config.Tls;
import dev.reknit.cluster.internal.members.ClusterJoin;
import dev.reknit.cluster.internal.members.FormerStore;
import dev.reknit.cluster.internal.members.Health;
import dev.reknit.cluster.internal.members.Membership;
import dev.reknit.cluster.internal.members.NonVotingMembers;
import dev.reknit.cluster.internal.members.ProtocolNegotiation;
import dev.reknit.cluster.internal.members.Reports;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.objects.ClusterObjects;
import dev.reknit.cluster.internal.objects.Compaction;
import dev.reknit.cluster.internal.objects.DivergenceRepair;
import dev.reknit.cluster.internal.objects.Erasure;
import dev.reknit.cluster.internal.objects.Outcomes;
import dev.reknit.cluster.internal.objects.Snapshots;
import dev.reknit.cluster.internal.objects.StateTransfers;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Addresses;
import dev.reknit.cluster.internal.raft.MemberFolder;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.raft.RatisCheck;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.durable.ReplicaStandIns;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * This process as a member of a Raft group, whose log contains the calls on all objects of one store. This class
 * assembles the member, and runs its periodic tasks.
 */
final class ClusterStore implements ReplicatedStore {
    private final Environment environment = Environment.current();
    private final ClusterSettings settings;
    private final Monitor monitor;
    private final FormerStore former;
    private final ReplicatedState state;
    private final Node node;
    private final Connections connections;
    private final Reads reads;
    private final Calls calls;
    private final Health health;
    private final Reports reports;
    private final ProtocolNegotiation protocol;
    private final Membership membership;
    private final ClusterJoin clusterJoin;
    private final ClockExchange clock;
    private final ReplicaStandIns standIns;
    private final Compaction compaction;
    private final DivergenceRepair divergenceRepair;
    private final Outcomes outcomes;
    private final PendingCalls pending;
    private final Snapshots snapshots;
    private final Erasure erasure;
    private final ClusterObjects objects;
    private final Cluster cluster;
    private final PeriodicTasks tasks;
    private final @Nullable BackupSchedule backups;

    /**
     * The hook that gives up this member's leadership at exit. The member keeps running, since other shutdown hooks may
     * call its objects.
     */
    private volatile @Nullable ExitHook exitHook;

    private boolean memberListChecked;

    private ClusterStore(ClusterSettings settings, MemberFolder folder) throws IOException {
        this.settings = settings;
        monitor = new Monitor(settings, environment);
        pending = new PendingCalls(monitor);
        state = new ReplicatedState(pending, Stores.of(environment).givenUp(settings.name(), settings.loader()));
        former = new FormerStore(settings, environment, state, monitor);
        PeerService service = new PeerService(settings.name());
        node = new Node(settings, folder, state, service, monitor);
        connections = new Connections(settings, node::self, service);
        reads = new Reads(settings, node, connections, monitor);
        health = new Health(settings, node, state, monitor);
        reports = new Reports(settings, node, state, connections, health, !former.isEmpty());
        clock = new ClockExchange(settings, node, state, connections, monitor);
        calls = new Calls(settings, node, connections, pending, reads, monitor, clock);
        protocol = new ProtocolNegotiation(node, state, monitor);
        membership = new Membership(
                settings,
                node,
                state,
                connections,
                reports,
                former,
                protocol,
                new NonVotingMembers(settings, node, reports, monitor));
        clusterJoin = new ClusterJoin(settings, node, reports, membership, monitor);
        standIns = new ReplicaStandIns(settings.name(), this, settings.loader(), environment);
        StateTransfers transfers = new StateTransfers(node, state, connections, reads, monitor);
        compaction = new Compaction(settings, state, transfers, standIns);
        divergenceRepair = new DivergenceRepair(settings, node, state, connections, compaction, transfers, monitor);
        outcomes = new Outcomes(settings, node, state, connections, calls, reads, compaction, transfers, monitor);
        snapshots = new Snapshots(settings, node, state, compaction, calls, reads);
        erasure = new Erasure(settings, node, state, snapshots, former, calls, reads, reports);
        objects = new ClusterObjects(settings, state, calls, reads, former, compaction, outcomes, monitor);
        backups = BackupSchedule.ofCopies(settings.name(), environment, settings.loader(), this::copy);
        cluster = new Cluster(settings, membership, reports, calls, monitor, health, backups);
        tasks = new PeriodicTasks(monitor);
        service.on(Request.REPORT, from -> Wire.bytes(reports.own()::write));
        service.on(Request.END, from -> Wire.bytes(node.logEnd()::write));
        new Appends(settings, node, state, pending, clock).answer(service);
        calls.answer(service, state);
        membership.answer(service);
        divergenceRepair.answer(service);
        outcomes.answer(service);
        transfers.answer(service, compaction::compact);
        pending.proposeBy(outcomes::propose);
        clock.answer(service);
        former.answer(service);
        erasure.answer(service);
    }

    /**
     * Starts this member.
     *
     * @throws StoreException if that is not possible
     */
    static ClusterStore open(ClusterSettings settings) {
        try {
            MemberFolder folder = new MemberFolder(settings);
            try {
                return new ClusterStore(settings, folder).start();
            } catch (IOException | RuntimeException failure) {
                folder.close();
                throw failure;
            }
        } catch (IOException | RuntimeException failure) {
            throw new StoreException(
                    "Member " + settings.self() + " of store " + settings.name() + " cannot start in "
                            + settings.folder() + ": "
                            + (failure instanceof FileSystemException ? failure : failure.getMessage()),
                    failure);
        }
    }

    private ClusterStore start() throws IOException {
        try {
            RatisCheck.run().forEach(monitor::reportProblem);
            node.start();
        } catch (IOException | RuntimeException failure) {
            connections.close();
            close();
            throw failure;
        }
        monitor.watch(state, health::isHealthy, health::isReady);
        environment.states().replaceNamed(settings.name(), Cluster.class, cluster);
        environment.shown(Cluster.class);
        Tls tls = settings.tls();
        if (tls != null) {
            tasks.startRoutine("tls", () -> reloadCredentials(tls));
        }
        tasks.startRoutine("addresses", new Addresses(settings, node, connections)::refresh);
        tasks.startRoutine("listeners", membership::evictListeners);
        tasks.start("members", this::maintainMembers);
        tasks.start("objects", this::maintainObjects);
        tasks.startRoutine("outcomes", () -> {
            if (node.leader() != null) {
                outcomes.maintain();
            }
        });
        tasks.start("snapshots", this::maintainFiles);
        tasks.start("clock", clock::exchange);
        if (environment == Environment.system()) {
            exitHook = ExitHook.add("reknit-cluster-end", this::end);
        }
        return this;
    }

    private void reloadCredentials(Tls tls) {
        try {
            boolean changed = tls.reload();
            monitor.resolved(ClusterCode.CLUSTER_CREDENTIALS_INVALID);
            if (changed) {
                monitor.inform(ClusterCode.CLUSTER_CREDENTIALS_RELOADED);
            }
        } catch (IllegalArgumentException invalid) {
            monitor.reportProblem(ClusterCode.CLUSTER_CREDENTIALS_INVALID.with(invalid.getMessage()));
        }
        tls.expiring(Instant.now())
                .ifPresent(each -> monitor.reportProblem(ClusterCode.CLUSTER_CERTIFICATE_EXPIRING.with(
                        each.getSubjectX500Principal(), each.getNotAfter().toInstant())));
    }

    private boolean maintainMembers() throws IOException {
        List<Report> all = reports.all();
        // Reconnect to members that answer again. After packet loss, TCP and gRPC back off for up to two minutes, and
        // Ratis sets no keepalive.
        all.stream()
                .filter(each -> each.answers() && !monitor.reaches(each.peer()))
                .forEach(each -> node.reconnect(each.peer()));
        boolean quorum = node.leader() != null
                && all.stream().filter(Report::votes).count() > node.peers().size() / 2;
        if (!connections.isClosed()) {
            monitor.recordPoll(all, quorum);
            health.update(all, membership::resign);
            checkMemberList();
            clusterJoin.step(all);
            protocol.negotiate(node.leads() && state.protocol() < Protocol.NEWEST ? reports.withListeners(all) : all);
        }
        return health.isReady();
    }

    /**
     * Compares the configured member list with the actual membership. The check is deferred until this member has
     * caught up or has an outage, because a lagging member may not know the current membership yet.
     */
    private void checkMemberList() {
        if (!memberListChecked
                && node.member() != null
                && (health.isReady() || (monitor.hasOutage() && !isForming()))) {
            memberListChecked = true;
            monitor.compareMembers(node.peers());
        }
    }

    private boolean isForming() {
        return !state.isFormed(settings)
                && node.peers().stream()
                        .allMatch(
                                each -> each.address().equals(settings.members().get(each.name())));
    }

    private boolean maintainObjects() {
        state.instances().forgetCollected();
        if (node.leader() != null && state.isFormed(settings)) {
            divergenceRepair.step();
            objects.importRecovered();
            if (former.needsReconciling()) {
                reads.awaitNewest("The import");
                former.reconcile(each -> calls.append(each, "The import"));
            }
        }
        return true;
    }

    private boolean maintainFiles() throws IOException {
        if (node.leader() != null) {
            snapshots.maintain();
            erasure.resume();
        }
        return true;
    }

    private void end() {
        if (backups != null) {
            backups.end();
        }
        prepareShutdown();
        try {
            if (node.member() != null) {
                node.save();
            }
        } catch (IOException | RequestException failure) {
            monitor.reportProblem(ClusterCode.CLUSTER_MAINTENANCE_FAILED.with(failure));
        }
    }

    private void prepareShutdown() {
        pending.stopProposingForOthers();
        snapshots.prepareShutdown();
        if (pending.mayHaveDecided()) {
            outcomes.handOver();
        }
        membership.resign();
    }

    Cluster cluster() {
        return cluster;
    }

    ReplicatedState state() {
        return state;
    }

    LeaseStore leases(Duration length) {
        return new ClusterLeaseStore(settings.self(), length, state.leases(), calls, reads);
    }

    @Override
    public void before(Member object, Consumer<Store> recovery) {
        former.recover(object, recovery);
    }

    @Override
    public void join(Replica replica) {
        standIns.learn(replica);
        objects.join(replica);
    }

    @Override
    public @Nullable Object call(Replica replica, byte[] call, String method, CallMemory memory) throws Throwable {
        try {
            Object result = objects.call(replica, call, method, memory);
            monitor.called(null);
            return result;
        } catch (Throwable failure) {
            monitor.called(failure);
            throw failure;
        }
    }

    @Override
    public void awaitNewest(Replica replica, String method) {
        objects.awaitNewest(replica, method);
    }

    @Override
    public boolean exists(Member object) {
        calls.awaitFormed(state, "Checkpoints.find");
        return state.exists(object);
    }

    @Override
    public List<String> keys(String name, @Nullable String after, int limit) {
        calls.awaitFormed(state, "Checkpoints.keys");
        return state.keys(name, after, limit);
    }

    @Override
    public @Nullable Replica replica(Member object) {
        return state.replica(object);
    }

    @Override
    public void vacate(Member object) {
        reads.awaitNewest("The constructor of " + Messages.text(object));
        state.with(state.find(object), ObjectState::save);
    }

    @Override
    public boolean remove(List<Member> removed, boolean erase) {
        boolean existed = objects.remove(removed, erase);
        if (erase) {
            erasure.everywhere(connections);
        }
        return existed;
    }

    @Override
    public void save() {
        reads.awaitNewest("Checkpoints.checkpoint");
        try {
            snapshots.write();
        } catch (IOException | RequestException failure) {
            throw new StoreException("No snapshot was written: " + failure.getMessage(), failure);
        }
    }

    /** Copies all objects at one log entry into a new store, for a backup. The copy always uses the same folder. */
    private Store copy() {
        calls.awaitFormed(state, "The backup");
        compaction.compactAll();
        synchronized (erasure) {
            return copy(erasure.backupCopy());
        }
    }

    private Store copy(Path folder) {
        List<Member> all = state.objects();
        Map<Member, ReplicatedStore.Saved> saved = state.saved();
        for (Member each : all) {
            if (!saved.containsKey(each) && state.exists(each)) {
                throw new StoreException(
                        Messages.text(each) + " is still in the folder of member " + state.reservedFor(each)
                                + ", and would be missing. Construct the object there",
                        null);
            }
        }
        try {
            FileUtils.deleteFully(folder);
        } catch (IOException failure) {
            throw StoreException.on("Cannot delete the last copy in " + folder, failure);
        }
        Store copy = FolderStore.open(folder, settings.files());
        try {
            saved.forEach((object, each) -> ReplicaCheckpoints.write(object, each, copy));
            return copy;
        } catch (RuntimeException failure) {
            copy.close();
            throw failure;
        }
    }

    @Override
    public void leave(Replica replica) {
        objects.leave(replica);
    }

    @Override
    public List<Member> objects() {
        calls.awaitFormed(state, "Checkpoints.keys");
        return state.objects();
    }

    @Override
    public void close() {
        ExitHook hook = exitHook;
        if (hook != null) {
            hook.remove();
        }
        environment.states().removeNamed(settings.name(), Cluster.class, cluster);
        if (backups != null) {
            backups.close();
        }
        tasks.close();
        prepareShutdown();
        connections.close();
        monitor.close();
        try {
            node.close();
        } catch (IOException e) {
            throw new StoreException("The " + this + " did not shut down cleanly; acknowledged calls are durable", e);
        }
    }

    /** Returns a description such as {@code member a of store default}. */
    @Override
    public String toString() {
        return "member " + settings.self() + " of store " + settings.name();
    }
}
