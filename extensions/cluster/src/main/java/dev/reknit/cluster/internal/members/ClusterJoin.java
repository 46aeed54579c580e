package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Joins this member to its cluster, and rejoins it after a failure. A member with an empty folder may be new, or may
 * have lost its acknowledgements and votes, so it does not vote until the leader admits it ({@link Membership}). A
 * member with damaged files is rebuilt the same way. A member that cannot write stops until its disk accepts writes
 * again.
 *
 * <p>If all members are running and none has a Raft group, one member founds the group. The founder is the first by
 * name among the members with existing data, or among all members if none has data. Not thread-safe.
 */
public final class ClusterJoin {
    private static final long MIN_RESTART_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RESTART_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterSettings settings;
    private final Node node;
    private final Reports reports;
    private final Membership membership;
    private final Monitor monitor;
    private long restartedNanos = System.nanoTime() - MAX_RESTART_NANOS;
    private long restartDelayNanos = MIN_RESTART_NANOS;
    private boolean awaitsDisk;

    public ClusterJoin(ClusterSettings settings, Node node, Reports reports, Membership membership, Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.reports = reports;
        this.membership = membership;
        this.monitor = monitor;
    }

    /** Takes the next step towards membership, if this member is out of service. */
    public void step(List<Report> all) throws IOException {
        String storageFailure = node.storageFailure();
        if (storageFailure == null) {
            reportRecovery();
        }
        if (node.isFenced()) {
            monitor.out(ClusterCode.CLUSTER_MEMBER_FENCED, Messages.FORMER_MEMBER);
        } else if (storageFailure != null) {
            awaitDisk(storageFailure);
        } else if (settings.isListener()) {
            listen(all);
        } else if (isReplaced(all)) {
            node.fence();
        } else {
            vote(all);
        }
    }

    private void awaitDisk(String failure) throws IOException {
        awaitsDisk = true;
        monitor.storageFailed(failure);
        node.suspend(failure);
        if (isRestartDue() && node.probeDisk() == null) {
            node.start();
            reportRecovery();
        }
    }

    /**
     * Reports that the storage has recovered, once the server is running again. The first start after the disk has
     * recovered may fail for another reason, so any later start counts too.
     */
    private void reportRecovery() {
        if (awaitsDisk && !node.hasStopped()) {
            awaitsDisk = false;
            monitor.storageRecovered();
        }
    }

    private boolean isReplaced(List<Report> all) {
        long own = node.generation();
        return own != Report.NO_GENERATION && all.stream().anyMatch(each -> each.generation() > own);
    }

    /**
     * Takes the next step towards membership for a non-voting member (listener). A listener's votes and
     * acknowledgements never count, so it can safely restart with an empty log after any failure.
     */
    private void listen(List<Report> all) throws IOException {
        Report own = reports.own();
        Report leader = leader(all, own);
        if (node.hasStopped()) {
            restart();
        } else if (isReplaced(all) || node.hasMissedMembers()) {
            node.start();
        } else if (leader != null && !leader.knows(own.peer())) {
            apply(leader);
        } else if (node.member() != null) {
            monitor.admitted();
        } else if (leader == null) {
            monitor.waiting("the voting members have no leader that could admit it");
        }
    }

    private void vote(List<Report> all) throws IOException {
        Report own = reports.own();
        Report leader = leader(all, own);
        String damage = node.damage();
        if (damage != null) {
            rebuild(leader, "its files are damaged (" + damage + ")");
        } else if (leader != null && !leader.knows(own.peer()) && isCommitted(leader, own)) {
            if (own.knows(own.peer()) || node.hasStopped()) {
                monitor.rebuilt("it was removed from the cluster", node.startAsNewMember());
            }
            apply(leader);
        } else if (node.hasStopped()) {
            restart();
        } else if (node.hasMissedMembers()) {
            node.start();
        } else if (own.votes()) {
            monitor.admitted();
        } else if (all.stream().allMatch(each -> each.peers().isEmpty() && !each.stopped())
                && own.peers().isEmpty()) {
            found(all, own);
        } else if (leader == null) {
            monitor.waiting("the others have no leader that could admit it"
                    + (own.hasFormerStore()
                            ? ". To found a new cluster from its data, start them with empty folders"
                            : ""));
        } else if (own.peers().isEmpty() && leader.knows(own.peer())) {
            rebuild(leader, "its log is missing");
        }
    }

    /**
     * Returns the leader's report, or null. If the known members include no leader, also asks the members of a newer
     * configuration, since this member may not know the leader yet.
     */
    private @Nullable Report leader(List<Report> all, Report own) {
        Report newest =
                all.stream().max(Comparator.comparing(Report::peersIndex)).orElse(own);
        return leader(all)
                .or(() ->
                        newest.peersIndex() > own.peersIndex() ? leader(reports.of(newest.peers())) : Optional.empty())
                .orElse(null);
    }

    private static Optional<Report> leader(List<Report> all) {
        return all.stream()
                .filter(each -> each.role() == MemberStatus.Role.LEADER)
                .max(Comparator.comparing(Report::term));
    }

    /** Returns whether the leader's membership is committed, and at least as new as this member's. */
    private static boolean isCommitted(Report leader, Report own) {
        return leader.applied() >= leader.peersIndex() && leader.peersIndex() >= own.peersIndex();
    }

    private void rebuild(@Nullable Report leader, String why) throws IOException {
        if (leader != null && reports.haveMajority(leader.peers())) {
            monitor.rebuilt(why, node.startAsNewMember());
        } else {
            monitor.out(
                    ClusterCode.CLUSTER_REBUILD_BLOCKED,
                    why
                            + ". It is rebuilt when the others have a majority without it; if they are lost, see reknit recover --help");
        }
    }

    /** Returns whether a restart is due. The delay grows while the server keeps failing soon after each restart. */
    private boolean isRestartDue() {
        long elapsed = System.nanoTime() - restartedNanos;
        if (elapsed < restartDelayNanos) {
            return false;
        }
        restartedNanos += elapsed;
        restartDelayNanos = elapsed > 2 * MAX_RESTART_NANOS
                ? MIN_RESTART_NANOS
                : Math.min(restartDelayNanos + MIN_RESTART_NANOS, MAX_RESTART_NANOS);
        return true;
    }

    private void restart() throws IOException {
        if (isRestartDue()) {
            monitor.out(
                    ClusterCode.CLUSTER_SERVER_RESTARTING, "its Raft server stopped; see the log of org.apache.ratis");
            node.start();
        }
    }

    private void apply(Report leader) throws IOException {
        node.enter(false, leader.generation());
        try {
            membership.apply(leader.peer());
        } catch (RequestException no) {
            if (no.isFinal()) {
                monitor.out(ClusterCode.CLUSTER_ADMISSION_REJECTED, no.why());
            } else {
                monitor.waiting(no.why());
            }
        }
    }

    private void found(List<Report> all, Report own) throws IOException {
        for (Report each : all) {
            if (!each.answers()) {
                monitor.waiting("the first start needs all members");
                return;
            } else if (!each.configured().equals(own.configured())) {
                monitor.out(
                        ClusterCode.CLUSTER_MEMBER_LISTS_DIFFER,
                        "it has the members " + own.configured() + ", and "
                                + each.peer().name() + " has " + each.configured()
                                + ". Give all the same list for the first start");
                return;
            }
        }
        List<String> conflicting = reports.conflictingStores(all);
        if (!conflicting.isEmpty()) {
            monitor.out(
                    ClusterCode.CLUSTER_STORES_CONFLICT,
                    "the folders of members " + conflicting + " hold different stores, and a cluster starts from one."
                            + " Keep the right one, move the others away, and restart those members");
        } else if (all.stream()
                .filter(Report::hasFormerStore)
                .findFirst()
                .orElse(all.get(0))
                .peer()
                .equals(own.peer())) {
            membership.checkAddress(own.peer());
            // Existing data may come from an earlier cluster. A new generation number keeps the members of that cluster
            // out of the new cluster.
            boolean succeeds =
                    own.hasFormerStore() && all.stream().allMatch(each -> each.protocol() >= Protocol.REMOVAL);
            node.enter(true, succeeds ? System.currentTimeMillis() : 0);
        }
    }
}
