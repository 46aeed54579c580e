package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the runs of a store to an operator, without arguments and results. Times are epoch milliseconds.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunReader {
    /** Returns runs sorted by name and key, after the given pair; two empty strings select the first page. */
    List<Run> list(@Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit);

    /** Returns a run with its records; null if there is none. */
    @Nullable
    History find(String name, String key);

    /** Returns whether runs are kept from resuming. */
    boolean isPaused();

    /** The visible part of a {@link StoredRun}. */
    record Run(
            String name,
            String key,
            int version,
            RunState state,
            long created,
            long due,
            boolean cancelled,
            String reason) {}

    /** The visible part of a {@link StoredRecord}. */
    record Entry(int position, String kind, String name, long time, int attempt, String error) {}

    /** A run and its records, oldest first. */
    record History(Run run, List<Entry> records) {}
}
