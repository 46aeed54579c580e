package dev.reknit.cluster;

import java.util.List;
import java.util.stream.Stream;

/**
 * Negotiates the protocol version. Each member announces the newest one it supports in its {@link Report}. Once all
 * support {@link #NEWEST}, the leader appends a {@link Command.Upgrade}. The version is part of the replicated state, so
 * it never falls back when a member restarts or is unreachable. Thread-safe.
 */
final class Protocol {
    /** The version of a log without an upgrade, and of members that announce none. */
    static final int INITIAL = 0;

    /** Each call carries a secret from which its UUIDs are derived. */
    static final int UUID_SECRETS = 1;

    /** Objects can be removed, imports are recorded, and comparisons include passive objects. */
    static final int REMOVAL = 2;

    /** Calls carry the variant of their caller, and their {@link Outcomes} are recorded while variants differ. */
    static final int OUTCOMES = 3;

    static final int NEWEST = OUTCOMES;

    private final Node node;
    private final ReplicatedState state;
    private final Monitor monitor;

    Protocol(Node node, ReplicatedState state, Monitor monitor) {
        this.node = node;
        this.state = state;
        this.monitor = monitor;
    }

    /** Appends the upgrade if this member leads and all reports allow it. Does not wait for the commit. */
    void negotiate(List<Report> all) {
        if (!node.leads() || state.protocol() >= NEWEST) {
            return;
        }
        // The members may have changed since the reports were requested.
        List<String> behind = Stream.concat(node.peers().stream(), all.stream().map(Report::peer))
                .map(Peer::name)
                .distinct()
                .filter(name ->
                        all.stream().noneMatch(each -> each.peer().name().equals(name) && each.protocol() >= NEWEST))
                .sorted()
                .toList();
        if (behind.isEmpty()) {
            var unused = node.append(new Command.Upgrade(NEWEST).encoded());
        } else if (state.hasCalls()) {
            monitor.troubled(ClusterCode.CLUSTER_UPGRADE_PENDING.with(behind));
        }
    }

    /** Throws {@link Unanswered} if an applicant could not read the log. */
    void checkSupportedBy(Report applicant) {
        if (applicant.answers() && applicant.protocol() < state.protocol()) {
            throw Unanswered.refused("member " + applicant.peer() + " supports protocol version " + applicant.protocol()
                    + ", but the cluster uses version " + state.protocol() + ". Update Reknit on that member");
        }
    }

    /** Rejects a version in the log or a snapshot that only a later release knows. */
    static int checkKnown(int version) {
        if (version > NEWEST) {
            throw new UnsupportedOperationException("The cluster uses protocol version " + version
                    + ", and this version of Reknit supports up to " + NEWEST + ". Update this member");
        }
        return version;
    }
}
