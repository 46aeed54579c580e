package dev.reknit.workflow.internal.store;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import javax.management.ConstructorParameters;
import org.jspecify.annotations.Nullable;

/**
 * Describes the runs of a store to an operator. Times are epoch milliseconds.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunReader {
    /** Returns runs sorted by name and key, after the given pair; two empty strings select the first page. */
    List<Run> list(@Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit);

    /** Returns a run with its records; null if there is none. */
    @Nullable
    History find(String name, String key);

    /** Returns the first runs that match a query. */
    List<Summary> search(Query query, int limit);

    /** Returns a run with its records and their exceptions; null if there is no such run. */
    @Nullable
    Report report(String name, String key);

    /** Returns the unread messages for a key, which may have no run, oldest first. */
    List<Unread> unread(String name, String key);

    /** Returns the names and keys that may have unread messages, sorted. */
    List<RunStore.Address> recipients();

    /** Like {@link #unread}, with ids. Payloads need the key of an encrypted store. */
    List<Pending> pending(String name, String key, boolean withPayloads);

    /** Returns the arguments, results and received payloads of a run. Needs the key of an encrypted store. */
    List<Recorded> values(String name, String key);

    /** Counts the runs by workflow version and state. */
    List<RunStore.Count> counts();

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
            String reason,
            String tenant) {
        /** Creates a run without a tenant. */
        @ConstructorParameters({"name", "key", "version", "state", "created", "due", "cancelled", "reason"})
        public Run(
                String name,
                String key,
                int version,
                RunState state,
                long created,
                long due,
                boolean cancelled,
                String reason) {
            this(name, key, version, state, created, due, cancelled, reason, /* tenant= */ "");
        }
    }

    /** The visible part of a {@link StoredRecord}. */
    record Entry(int position, String kind, String name, long time, int attempt, String error) {}

    /** A message that no run has received, without its payload. */
    record Unread(String name, long sent) {}

    /** An unread message, which is queued if {@code sendOrStart} has sent it. Its encoded payload may be omitted. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Pending(String id, String name, long sent, boolean queued, byte[] value) {}

    /** A record with its encoded value. That of a start or continuation is an array with the arguments at index 1. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Recorded(Entry entry, byte[] value) {}

    /** A child for which its parent waits. */
    record Awaited(String name, String key) {}

    /** A run and its records, oldest first. */
    record History(Run run, List<Entry> records) {}

    /**
     * Conditions on runs, and a position in their order.
     *
     * @param name of the workflow; empty for all
     * @param keyPart a string that the key contains
     * @param since the earliest time of the latest record
     * @param retrying whether to select only waiting runs whose latest attempt has failed
     * @param newestFirst whether to sort by descending start, name and key, instead of by name and key
     * @param after the last run of the previous page
     * @param until the latest time of the latest record
     * @param ignoresCase whether the key may contain {@code keyPart} in another case
     * @param tenant of the runs; empty for all
     */
    record Query(
            String name,
            @Nullable RunState state,
            String keyPart,
            long since,
            boolean retrying,
            boolean newestFirst,
            @Nullable Run after,
            long until,
            boolean ignoresCase,
            String tenant) {
        /** Creates a query for all tenants. */
        @ConstructorParameters({
            "name",
            "state",
            "keyPart",
            "since",
            "retrying",
            "newestFirst",
            "after",
            "until",
            "ignoresCase"
        })
        public Query(
                String name,
                @Nullable RunState state,
                String keyPart,
                long since,
                boolean retrying,
                boolean newestFirst,
                @Nullable Run after,
                long until,
                boolean ignoresCase) {
            this(name, state, keyPart, since, retrying, newestFirst, after, until, ignoresCase, /* tenant= */ "");
        }

        /** Creates a query without an upper limit of time, which distinguishes upper and lower case. */
        @ConstructorParameters({"name", "state", "keyPart", "since", "retrying", "newestFirst", "after"})
        public Query(
                String name,
                @Nullable RunState state,
                String keyPart,
                long since,
                boolean retrying,
                boolean newestFirst,
                @Nullable Run after) {
            this(name, state, keyPart, since, retrying, newestFirst, after, Long.MAX_VALUE, false);
        }

        /** Returns the query for the page after a run. */
        public Query following(Run last) {
            return new Query(name, state, keyPart, since, retrying, newestFirst, last, until, ignoresCase, tenant);
        }

        public Query ofTenant(String other) {
            return new Query(name, state, keyPart, since, retrying, newestFirst, after, until, ignoresCase, other);
        }

        /** Returns whether a key contains a string, in the case that this query requires. */
        public boolean contains(String key, String part) {
            return ignoresCase
                    ? key.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT))
                    : key.contains(part);
        }

        /** Returns the order of the results. */
        public Comparator<Run> order() {
            Comparator<Run> byKey = Comparator.comparing(Run::name).thenComparing(Run::key);
            return newestFirst
                    ? Comparator.comparingLong(Run::created)
                            .thenComparing(byKey)
                            .reversed()
                    : byKey;
        }

        /** Returns whether a run belongs to the results. */
        public boolean matches(Summary summary) {
            return matches(summary.run(), summary.changed());
        }

        public boolean matches(Run run, long changed) {
            return (name.isEmpty() || name.equals(run.name()))
                    && (state == null || state == run.state())
                    && (tenant.isEmpty() || tenant.equals(run.tenant()))
                    && contains(run.key(), keyPart)
                    && changed >= since
                    && changed <= until
                    && (!retrying || new RunReason(run.reason()).awaitsAttempt())
                    && (after == null || order().compare(run, after) > 0);
        }
    }

    /** The current activity of a run. */
    enum Activity {
        /** The run is blocked or has ended, or its records are not known. */
        NONE,
        /** The run waits for a free thread, or for a process that serves its workflow. */
        QUEUED,
        /** The run's body or one of its steps is executing. */
        EXECUTING,
        /** The run is sleeping. */
        SLEEPING,
        /** The run waits for a message. */
        RECEIVING,
        /** The latest attempt of a step has failed, and another follows. */
        RETRYING,
        /** The run was executing, and has no live owner. */
        STRANDED
    }

    /**
     * The present situation of a run.
     *
     * @param changed the time of its latest record
     * @param step the slow, retried or failed step, or the awaited message; otherwise empty
     * @param stepSince when a slow step began; otherwise 0
     * @param attempt the number of the attempt that has failed; otherwise 0
     * @param error the class of the exception in the latest record; otherwise empty
     * @param message the message of that exception; without one, the progress of a map
     * @param owner the live process that executes it; otherwise empty
     * @param until when its wait ends, or has ended; 0 if it does not wait, or has no known limit
     */
    record Summary(
            Run run,
            Activity activity,
            long changed,
            String step,
            long stepSince,
            int attempt,
            String error,
            String message,
            String owner,
            long until) {
        /** Creates a summary that knows the end of a wait only if the run has freed its thread. */
        @ConstructorParameters({
            "run",
            "activity",
            "changed",
            "step",
            "stepSince",
            "attempt",
            "error",
            "message",
            "owner"
        })
        public Summary(
                Run run,
                Activity activity,
                long changed,
                String step,
                long stepSince,
                int attempt,
                String error,
                String message,
                String owner) {
            boolean isParked = run.state() == RunState.WAITING && !run.reason().equals(StoredRun.KEEPS_THREAD);
            this(run, activity, changed, step, stepSince, attempt, error, message, owner, isParked ? run.due() : 0);
        }
    }

    /**
     * A record with the message and stack trace of its exception. The message may instead be the text of a published
     * value, or name the awaited children. Both strings may be empty.
     */
    record Detail(Entry entry, String message, String trace) {}

    /**
     * A command of {@code reknit runs} that applies to a run.
     *
     * @param label its precondition and its consequence
     * @param action the action with its options
     * @param valueOption the option for the result that the operator must add; {@code VALUE} if no option has its
     *     type, and empty if the command takes none
     * @param arguments the name and key of the run, and any step or message
     */
    record Remedy(String label, String action, String valueOption, List<String> arguments) {}

    /** A run, the details of its records, oldest first, and the commands that apply to it, the harmless one first. */
    record Report(Summary summary, List<Detail> records, List<Remedy> remedies) {}
}
