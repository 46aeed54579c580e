package dev.reknit;

/** Determines how closely the standby replicas of a {@link Redundant} class follow the primary. */
public enum Standby {
    /** Each standby executes every call, with the same time and random values. A failover has nothing to load. */
    HOT,
    /** Each standby loads every checkpoint that is written. A failover replays the journal since the last one. */
    WARM,
    /** Standbys are only constructed. A failover loads the last checkpoint from the store, and replays the journal. */
    COLD
}
