package dev.reknit.cluster;

import static dev.reknit.runtime.event.Severity.ERROR;
import static dev.reknit.runtime.event.Severity.INFO;
import static dev.reknit.runtime.event.Severity.WARN;

import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Severity;

/** The codes of {@link ClusterEvent}. */
public enum ClusterCode implements Condition {
    CLUSTER_AWAITING_ADMISSION(INFO, "new member waiting for admission", "", ""),
    CLUSTER_LEADER_ELECTED(INFO, "leader elected", "", ""),
    CLUSTER_NO_LEADER(WARN, "no majority reachable, calls are rejected", "", ""),
    CLUSTER_SNAPSHOT_INSTALLED(INFO, "snapshot installed from the leader", "", ""),
    CLUSTER_OBJECT_STUCK(ERROR, "object stopped, this application version cannot apply a call", "", ""),
    CLUSTER_CALL_SKIPPED(WARN, "replicated call skipped", "", ""),
    CLUSTER_OBJECT_DIVERGED(ERROR, "object diverged from other members, stopped until repaired", "", ""),
    CLUSTER_OBJECT_REPAIRED(INFO, "object repaired from another member", "object from", ""),
    CLUSTER_MEMBER_REBUILT(WARN, "member is rebuilt from the others", "reason oldFiles", ""),
    CLUSTER_DIVERGENCE_UNRESOLVED(
            WARN,
            "object differs between members, no majority yet",
            "object groups",
            "construct the object on all members, with the same application version"),
    CLUSTER_OBJECT_NOT_SAVED(ERROR, "object cannot be saved, all its calls are retained", "object failure", ""),
    CLUSTER_UPGRADE_PENDING(WARN, "the new protocol version needs all members upgraded", "waitingFor", ""),
    CLUSTER_CLOCK_SKEWED(
            WARN,
            "clock differs from the other members, their time is used",
            "aheadMillis",
            "synchronize the clock of this machine"),
    CLUSTER_STORES_CONFLICT(ERROR, "cluster not started, members have different stores to import", "reason", ""),
    CLUSTER_DATA_NOT_IMPORTED(
            ERROR,
            "member's folder has data that the cluster has not imported",
            "folder objects examples",
            "inspect it with reknit show, and move the store's files out of the folder"),
    CLUSTER_IMPORT_UNVERIFIED(
            WARN,
            "cluster predates import records, member's data is assumed imported",
            "folder objects examples",
            "if several members ran alone before, compare with reknit show"),
    CLUSTER_MAINTENANCE_FAILED(WARN, "cluster maintenance failed, retrying", "reason", ""),
    CLUSTER_REBUILD_BLOCKED(ERROR, "member cannot be rebuilt without a majority of the others", "reason", ""),
    CLUSTER_SERVER_RESTARTING(WARN, "Raft server stopped, restarting", "reason", ""),
    CLUSTER_ADMISSION_REJECTED(ERROR, "member not admitted to the cluster", "reason", ""),
    CLUSTER_MEMBER_LISTS_DIFFER(ERROR, "members are configured with different member lists", "reason", ""),
    CLUSTER_STORAGE_FAILED(ERROR, "member cannot write its Raft log, out of service", "folder failure", ""),
    CLUSTER_STORAGE_RECOVERED(INFO, "member can write again, rejoining", "folder", ""),
    CLUSTER_SNAPSHOT_FAILED(ERROR, "snapshot cannot be written, the Raft log keeps growing", "folder failure", ""),
    CLUSTER_MEMBER_STALLED(ERROR, "member does not apply committed entries", "applied", ""),
    CLUSTER_MEMBER_FENCED(ERROR, "member stopped, its cluster was replaced", "reason", ""),
    CLUSTER_LISTENER_JOINED(INFO, "non-voting member joined", "listener", ""),
    CLUSTER_LISTENER_LEFT(INFO, "non-voting member removed", "listener", ""),
    CLUSTER_CREDENTIALS_RELOADED(INFO, "TLS credentials reloaded", "", ""),
    CLUSTER_CREDENTIALS_INVALID(WARN, "TLS credentials cannot be reloaded, keeping the previous ones", "reason", ""),
    CLUSTER_CERTIFICATE_EXPIRING(WARN, "TLS certificate expires soon or has expired", "subject expires", ""),
    CLUSTER_MEMBER_LIST_IGNORED(
            WARN,
            "configured members differ from the recorded ones, which apply",
            "configured recorded",
            "update the list, or change the membership with reknit cluster; if all addresses have changed, use reknit recover"),
    CLUSTER_OUTCOME_DIFFERS(
            WARN,
            "member computes another outcome than the recorded one, which applies",
            "class",
            "give all members the same code and settings"),
    CLUSTER_OUTCOME_UNAVAILABLE(
            ERROR,
            "object stopped, no reachable member has the recorded outcome of a call",
            "object entry",
            "start the members that are down, or one with the former code and settings"),
    CLUSTER_RATIS_UNTESTED(
            WARN,
            "Apache Ratis has a version that Reknit was not tested with",
            "found tested",
            "use the tested version of all Ratis artifacts");

    @SuppressWarnings("ImmutableEnumChecker") // The list in the definition is unmodifiable.
    private final Definition definition;

    ClusterCode(Severity severity, String message, String fields, String fix) {
        definition = new Definition("cluster", severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
