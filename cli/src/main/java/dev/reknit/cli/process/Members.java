package dev.reknit.cli.process;

import dev.reknit.runtime.store.MemberStatus;

/** Evaluates the status of the cluster members that an application reports. */
public final class Members {
    private Members() {}

    public static boolean isHealthy(MemberStatus member) {
        return switch (member.role()) {
            case LEADER, FOLLOWER -> member.problem().isEmpty();
            case LISTENER -> true;
            default -> false;
        };
    }
}
