package dev.reknit.runtime.store;

import dev.reknit.runtime.Description;
import java.util.List;
import java.util.Map;

/**
 * Manages a cluster through one of its members: {@code dev.reknit:type=Cluster,name="STORE"}. Operations return when
 * they are complete, or throw an {@link IllegalStateException} with the reason.
 */
@Description("Manages a cluster through one of its members")
public interface ClusterMXBean {
    @Description("The name of this member")
    String getMember();

    @Description("Queries the status of all members, sorted by name. Needs no quorum")
    List<MemberStatus> getMembers();

    /**
     * Returns whether this member applies log entries: it has joined, has a leader and a quorum, can write its log, has
     * not stalled, and has no stopped object.
     */
    @Description("Whether this member applies log entries")
    default boolean isHealthy() {
        return getProblem().isEmpty();
    }

    /**
     * Returns whether this member has caught up with the leader, and is {@linkplain #isHealthy healthy} apart from
     * stopped objects.
     */
    @Description("Whether this member has caught up with the leader and can serve calls")
    default boolean isReady() {
        return isHealthy();
    }

    @Description("Why this member is unhealthy or not ready; empty otherwise")
    default String getProblem() {
        return getMembers().stream()
                .filter(each -> each.name().equals(getMember()))
                .map(MemberStatus::problem)
                .findFirst()
                .orElse("");
    }

    @Description("The meters ft.cluster.* of this member, by name and tags")
    Map<String, Long> getMeters();

    /**
     * Adds a running process as a voting member, and returns when it has caught up. It replaces an unreachable member
     * of the same name.
     *
     * @param address {@code HOST:PORT}
     */
    @Description("Adds a running process as a voting member")
    void add(String name, String address);

    @Description("Removes a voting member, running or not. Rejected if the others would have no quorum")
    void remove(String name);

    @Description("Transfers the leadership to a voting member")
    void lead(String name);

    /**
     * Skips a call that no member can apply, so that its object resumes. Rejected unless all voting members respond and
     * none has applied the call. If the call has a recorded outcome that no member reproduces, only that outcome and the
     * later ones of its object are dropped, and their calls are executed again.
     *
     * @param index the log entry, as {@link MemberStatus#problem} names it
     */
    @Description("Skips a call that no member can apply, so that its object resumes")
    void skip(long index);

    @Description("Backs up all objects to reknit.store.<name>.backup.to; returns the number of the backup")
    long backUp();
}
