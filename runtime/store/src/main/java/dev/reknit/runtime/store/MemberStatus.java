package dev.reknit.runtime.store;

/**
 * The status of a cluster member.
 *
 * @param address {@code HOST:PORT}
 * @param term its Raft term; -1 if it is unreachable
 * @param applied the last log entry that it has applied; -1 if it is unreachable
 * @param lag the number of entries by which it trails the most advanced member; -1 if it is unreachable
 * @param problem its fault, with the remedy; empty if it has none
 */
public record MemberStatus(String name, String address, Role role, long term, long applied, long lag, String problem) {
    /** The role of a member. */
    public enum Role {
        /** Orders the calls. */
        LEADER,
        /** Receives calls from the leader, and votes. */
        FOLLOWER,
        /** Has no leader. */
        CANDIDATE,
        /** Is out of service: not admitted yet, or stopped by a failure. */
        WAITING,
        /** Does not respond. */
        UNREACHABLE,
        /** Receives calls from the leader, but never votes. Keeps this role while it is unreachable. */
        LISTENER
    }
}
