package dev.reknit.cluster;

import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How this member comes into its group, and back into it. One whose folder is empty may be new, or have lost what it has acknowledged and whom it has voted for; nobody can tell. So it
 * has no vote until the leader has admitted it ({@link Membership}). One whose files are damaged becomes such a one.
 *
 * <p>If all members are there and none has a group, one begins it: the first by name of those that have a former store, or else of all. For one thread.
 */
final class Admission {
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterSettings settings;
    private final Node node;
    private final Reports reports;
    private final Membership membership;
    private final Monitor monitor;
    private long restartedNanos = System.nanoTime() - RESTART_NANOS;

    Admission(ClusterSettings settings, Node node, Reports reports, Membership membership, Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.reports = reports;
        this.membership = membership;
        this.monitor = monitor;
    }

    /** Takes the next step, if this member is not in the group. */
    void goOn(List<Report> all) throws IOException {
        Report own = reports.own();
        Report leader = leader(all, own);
        String damage = node.damage();
        if (damage != null) {
            mend(leader, "its files are damaged (" + damage + ")");
        } else if (leader != null && !leader.knows(own.peer()) && isCertain(leader, own)) {
            if (own.knows(own.peer()) || node.hasEnded()) {
                monitor.renewed("the others have taken it out", node.startAnew());
            }
            apply(leader);
        } else if (node.hasEnded()) {
            restart();
        } else if (node.hasMissedMembers()) {
            node.start();
        } else if (own.votes()) {
            monitor.admitted();
        } else if (all.stream().allMatch(each -> each.peers().isEmpty())
                && own.peers().isEmpty()) {
            found(all, own);
        } else if (leader == null) {
            monitor.waiting("the others have no leader that could admit it");
        } else if (own.peers().isEmpty() && leader.knows(own.peer())) {
            mend(leader, "its log is gone");
        }
    }

    /** The leader may be one that this member has not heard of. */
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

    /** Whether the members that a leader names are agreed on, and not of before what this one knows. */
    private static boolean isCertain(Report leader, Report own) {
        return leader.applied() >= leader.peersIndex() && leader.peersIndex() >= own.peersIndex();
    }

    private void mend(@Nullable Report leader, String why) throws IOException {
        if (leader != null && reports.haveMajority(leader.peers())) {
            monitor.renewed(why, node.startAnew());
        } else {
            monitor.out(
                    ClusterCode.CLUSTER_REBUILD_BLOCKED,
                    why
                            + ". It is rebuilt when the others have a majority without it; if they never will, restore a backup");
        }
    }

    private void restart() throws IOException {
        if (System.nanoTime() - restartedNanos >= RESTART_NANOS) {
            restartedNanos = System.nanoTime();
            monitor.out(
                    ClusterCode.CLUSTER_SERVER_RESTARTING, "its Raft server stopped; see the log of org.apache.ratis");
            node.start();
        }
    }

    private void apply(Report leader) throws IOException {
        node.enter(false);
        try {
            membership.apply(leader.peer());
        } catch (Unanswered no) {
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
                .filter(Report::inherits)
                .findFirst()
                .orElse(all.get(0))
                .peer()
                .equals(own.peer())) {
            membership.checkAddress(own.peer());
            node.enter(true);
        }
    }
}
