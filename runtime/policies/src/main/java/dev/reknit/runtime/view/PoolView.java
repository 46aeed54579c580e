package dev.reknit.runtime.view;

import java.util.List;

/**
 * The instances behind a redundant field of one object.
 *
 * @param field the class and the field
 * @param strategy such as {@code ROUND_ROBIN}
 * @param members in their order; empty if the program cannot name them now
 */
public record PoolView(String field, String strategy, List<Member> members) {
    /** The health of an instance. */
    public enum State {
        /** It gets calls. */
        IN_USE,
        /** It gets none for a while. */
        EJECTED,
        /** Its probes say that it is down. */
        DOWN,
        /** The next or current call decides whether it returns to service. */
        ON_TRIAL,
        /** It waits for its first successful probe. */
        STARTING,
        /** An operator has taken it out of service. */
        DRAINED
    }

    /**
     * An instance.
     *
     * @param failures how many calls failed since the last that succeeded
     * @param ejections how often it was ejected since then
     * @param leftMillis the remaining ejection time; 0 if it is in service
     */
    public record Member(String name, State state, int failures, int ejections, long leftMillis) {
        /** Returns a copy in the state {@code DOWN}. */
        public Member asDown() {
            return new Member(name, State.DOWN, failures, ejections, 0);
        }
    }
}
