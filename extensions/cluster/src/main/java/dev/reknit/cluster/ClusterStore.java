package dev.reknit.cluster;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.CallMemory;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/** The part that this process has in a cluster: a member of a Raft group, whose log has the calls on all objects of one store. */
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
    private final Reports reports;
    private final Protocol protocol;
    private final Membership membership;
    private final Admission admission;
    private final Comparison comparison;
    private final Cluster cluster;
    private final Chores chores;
    private final @Nullable BackupSchedule backups;

    /** The member goes on until the process is gone, since other hooks may call its objects; but it leads no more. */
    private volatile @Nullable ExitHook atEnd;

    private ClusterStore(ClusterSettings settings, MemberFolder folder) throws IOException {
        this.settings = settings;
        monitor = new Monitor(settings, environment);
        former = new FormerStore(settings, environment);
        PendingCalls pending = new PendingCalls(monitor);
        state = new ReplicatedState(pending, Stores.of(environment).givenUp(settings.name(), settings.loader()));
        Reception reception = new Reception(settings.name());
        node = new Node(settings, folder, state, reception, monitor);
        connections = new Connections(settings, node, reception);
        reads = new Reads(settings, node, connections, monitor);
        reports = new Reports(settings, node, state, connections, monitor, !former.isEmpty());
        calls = new Calls(settings, node, connections, pending, reads, reports, monitor);
        protocol = new Protocol(node, state, monitor);
        membership = new Membership(settings, node, state, connections, reports, former, protocol);
        admission = new Admission(settings, node, reports, membership, monitor);
        comparison = new Comparison(settings, node, state, connections, reads, monitor);
        backups = BackupSchedule.ofCopies(settings.name(), environment, settings.loader(), this::copy);
        cluster = new Cluster(settings, membership, reports, calls, monitor, backups);
        chores = new Chores(monitor);
        reception.on(Question.REPORT, from -> Wire.bytes(reports.own()::write));
        reception.on(Question.END, from -> Wire.bytes(LogEnd.of(node)::write));
        calls.answer(reception, state);
        membership.answer(reception);
        comparison.answer(reception);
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
            node.start();
        } catch (IOException | RuntimeException failure) {
            connections.close();
            close();
            throw failure;
        }
        settings.warnings().forEach(monitor::troubled);
        monitor.watch(state);
        environment.states().replaceNamed(settings.name(), Cluster.class, cluster);
        environment.shown(Cluster.class);
        chores.start("members", this::lookAtMembers);
        chores.start("objects", this::lookAtObjects);
        if (environment == Environment.system()) {
            atEnd = ExitHook.add("reknit-cluster-end", this::end);
        }
        return this;
    }

    private boolean lookAtMembers() throws IOException {
        List<Report> all = reports.all();
        all.stream()
                .filter(each -> each.answers() && !monitor.reaches(each.peer()))
                .forEach(each -> node.reconnect(each.peer()));
        boolean quorum = node.leader() != null
                && all.stream().filter(Report::votes).count() > node.peers().size() / 2;
        if (!connections.isClosed()) {
            monitor.saw(all, quorum);
            admission.goOn(all);
            protocol.negotiate(all);
        }
        return quorum;
    }

    private boolean lookAtObjects() throws IOException {
        if (node.leader() != null) {
            comparison.goOn();
            if (node.machine().isSaveDue() || !state.objects(ObjectState::isDue).isEmpty()) {
                node.save();
            }
            state.unknown().stream()
                    .filter(each -> former.needsClass(each.member()))
                    .forEach(each -> known(each, "The recovery of " + each));
        }
        return true;
    }

    private void end() {
        if (backups != null) {
            backups.end();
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
        if (former.needsClass(object) && state.find(object) == null) {
            former.with(recovery);
        }
    }

    @Override
    public void join(Replica replica) {
        state.join(replica);
    }

    @Override
    public @Nullable Object call(Replica replica, byte[] call, String method, CallMemory memory) throws Throwable {
        try {
            if (memory.content() == null) { // Else an attempt has sent it, and nobody may say that it was not made.
                checkGoesOn(replica, method);
            }
            Object result = calls.make(replica, call, method, memory);
            monitor.called(null);
            return result;
        } catch (Throwable failure) {
            monitor.called(failure);
            throw failure;
        }
    }

    @Override
    public void awaitNewest(Replica replica, String method) {
        reads.awaitRecent(method);
        if (replica.isSpoiled()) {
            state.with(replica.member(), ObjectState::sound);
        }
        checkGoesOn(replica, method);
    }

    private void checkGoesOn(Replica replica, String method) {
        CompletableFuture<Boolean> mended = known(replica, method).mended();
        if (mended != null
                && !mended.copy()
                        .completeOnTimeout(false, settings.patience().toNanos(), TimeUnit.NANOSECONDS)
                        .join()) {
            throw new NoQuorumException(
                    method + " was not called: " + replica + " has diverged in member " + settings.self()
                            + ", and has not got the state of another. " + monitor.advice(),
                    null);
        }
        if (known(replica, method).stuck() != null) {
            reads.awaitNewest(method); // The call may have been given up.
            ObjectState.Stuck stuck = known(replica, method).stuck();
            if (stuck != null) {
                throw new StateRecoveryException(method + " was not called: " + stuck, stuck.why());
            }
        }
    }

    /** What the constructor made is what all begin with, unless another member was faster, or had the object before. */
    private ObjectState known(Replica replica, String method) {
        ObjectState known = state.find(replica.member());
        if (known != null) {
            return known;
        }
        calls.awaitFormed(state, method);
        if (isNew(replica, method)) {
            try {
                former.bringIn(replica, command -> calls.append(command, method));
            } catch (OutcomeUnknownException ofItsState) {
                throw reads.noMajority(method);
            }
            reads.awaitNewest(method);
        }
        known = state.find(replica.member());
        if (known == null) {
            throw reads.noMajority(method);
        }
        return known;
    }

    private boolean isNew(Replica replica, String method) {
        Member object = replica.member();
        if (!former.needsClass(object)
                && !reads.await(() -> state.reservedFor(object) == null || state.find(object) != null)) {
            throw new StateRecoveryException(
                    method + " was not called: " + replica + " is still in the folder of member "
                            + state.reservedFor(object)
                            + ", with a journal that only its class can run. Construct the object there",
                    null);
        }
        if (state.find(object) != null) {
            return false;
        }
        for (String each : replica.formerNames()) {
            Member before = new Member(each, object.key());
            if (state.find(before) != null || state.reservedFor(before) != null) {
                throw new StateRecoveryException(
                        method + " was not called: the members know " + replica + " as " + each
                                + ", and older programs may use that name. Keep it: @Checkpointed(name = \"" + each
                                + "\")",
                        null);
            }
        }
        return true;
    }

    @Override
    public void save() {
        reads.awaitNewest("Checkpoints.checkpoint");
        try {
            node.save();
        } catch (IOException | Unanswered failure) {
            throw new StoreException("No snapshot was written: " + failure.getMessage(), failure);
        }
    }

    /** All objects at one moment, as the checkpoints of a new store, for a backup. Its folder is the same each time. */
    private Store copy() {
        calls.awaitFormed(state, "The backup");
        List<Member> all = state.objects();
        comparison.shorten(1);
        Map<Member, ReplicatedStore.Saved> saved = state.saved();
        for (Member each : all) {
            if (!saved.containsKey(each)) {
                throw new StoreException(
                        Calls.text(each) + " is still in the folder of member " + state.reservedFor(each)
                                + ", and would be missing. Construct the object there",
                        null);
            }
        }
        Path folder = settings.folder().resolveSibling(settings.folder().getFileName() + ".copy");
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
        state.leave(replica);
    }

    @Override
    public List<Member> objects() {
        calls.awaitFormed(state, "Checkpoints.keys");
        return state.objects();
    }

    @Override
    public void close() {
        ExitHook hook = atEnd;
        if (hook != null) {
            hook.remove();
        }
        environment.states().removeNamed(settings.name(), Cluster.class, cluster);
        if (backups != null) {
            backups.close();
        }
        chores.close();
        membership.resign();
        connections.close();
        monitor.close();
        try {
            node.close();
        } catch (IOException e) {
            throw new StoreException("The " + this + " did not end in good order; what was acknowledged is safe", e);
        }
    }

    /** {@code member a of store default}. */
    @Override
    public String toString() {
        return "member " + settings.self() + " of store " + settings.name();
    }
}
