package dev.reknit.runtime.store;

/**
 * How a member of a cluster stands.
 *
 * @param address {@code HOST:PORT}
 * @param term the number of the last election that it knows of; -1 if it does not answer
 * @param applied the last entry of the log that its objects have; -1 likewise
 * @param lag by how many entries it is behind the member that is furthest; -1 likewise
 * @param problem what needs attention, with the cure; empty if nothing does
 */
public record MemberStatus(String name, String address, Role role, long term, long applied, long lag, String problem) {
    /** What a member does. */
    public enum Role {
        /** It puts calls in their order. */
        LEADER,
        /** It takes them from the leader, and votes. */
        FOLLOWER,
        /** It knows no leader. */
        CANDIDATE,
        /** It is not admitted, and has no vote. */
        WAITING,
        /** It does not answer. */
        UNREACHABLE
    }
}
