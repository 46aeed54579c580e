package dev.reknit.runtime.view;

import java.util.List;

/**
 * The instances behind a redundant field of one object.
 *
 * @param field the class and the field
 * @param strategy the strategy, such as {@code ROUND_ROBIN}
 * @param members the instances in order; empty if their source cannot currently be read
 * @param settings the attributes of {@code @Redundant}, with their origins
 */
public record PoolView(String field, String strategy, List<Member> members, PolicyView settings) {
    /** Creates a view without settings. */
    public PoolView(String field, String strategy, List<Member> members) {
        this(field, strategy, members, new PolicyView("Redundant", List.of()));
    }

    /** The health of an instance. */
    public enum State {
        /** The instance receives calls. */
        IN_USE,
        /** The instance temporarily receives no calls. */
        EJECTED,
        /** Probes have found the instance down. */
        DOWN,
        /** The instance was ejected or demoted, and its next or current call decides whether it returns to service. */
        ON_TRIAL,
        /** The instance is waiting for its first successful probe. */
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
