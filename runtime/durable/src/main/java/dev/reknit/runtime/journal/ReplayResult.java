package dev.reknit.runtime.journal;

/**
 * The counts of a replay.
 *
 * @param entries the number of replayed calls
 * @param diverged the number of those that differed from the original
 * @hidden Internal; not part of the API.
 */
public record ReplayResult(long entries, long diverged) {
    public static final ReplayResult NONE = new ReplayResult(0, 0);
}
