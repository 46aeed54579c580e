package dev.reknit.cli.inspect;

import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.compare.StateChanges;
import dev.reknit.runtime.journal.records.TransactionRecord;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event in the journal. */
public sealed interface LogEvent {
    /** Returns its position in the journal. */
    long position();

    /** Returns the object that it concerns; null if there is none, or no remaining record names it. */
    @Nullable
    Identity object();

    /**
     * A journaled call that was logged as a command.
     *
     * @param method its name in the journal; null if no remaining record declares it
     * @param arguments the arguments as fields, valid until the next call is read; null if they cannot be read
     * @param unreadable why the arguments cannot be read; otherwise empty
     * @param mark the position of its abort record; null if it was not aborted
     */
    record Call(
            long position,
            @Nullable Identity object,
            Instant time,
            @Nullable String method,
            int version,
            @Nullable State arguments,
            String unreadable,
            @Nullable Long mark)
            implements LogEvent {}

    /**
     * A redo record.
     *
     * @param method null for changes outside of journaled calls, and for those of a rollback
     * @param arguments null unless they were stored
     */
    record Commit(
            long position,
            Instant time,
            @Nullable String method,
            @Nullable State arguments,
            List<Changed> objects) implements LogEvent {
        @Override
        public @Nullable Identity object() {
            return objects.size() == 1 ? objects.get(0).identity() : null;
        }
    }

    /**
     * The changes of one object.
     *
     * @param changes null if the object was not selected, or if the changes cannot be read
     * @param unreadable why the changes cannot be read; otherwise empty
     */
    record Changed(Identity identity, @Nullable List<Change> changes, String unreadable) {}

    /**
     * One change.
     *
     * @param path empty for the whole state
     * @param value the new value, which contains new objects in full and refers to other objects by their paths; null
     *     for a removal
     */
    record Change(
            StateChanges.Operation operation,
            String path,
            @Nullable State value) {}

    /**
     * A record that aborts an earlier call.
     *
     * @param call the position of that call
     */
    record Abort(long position, @Nullable Identity object, long call) implements LogEvent {}

    /** The tombstone of an object. */
    record Removal(long position, Identity object) implements LogEvent {}

    /**
     * A step or the outcome of a transaction.
     *
     * @param transaction the record, with the method, the time and the participating stores
     * @param objects the objects that it changed in this store, as far as the remaining records show
     */
    record Transaction(long position, TransactionRecord transaction, List<Changed> objects) implements LogEvent {
        @Override
        public @Nullable Identity object() {
            return null;
        }
    }

    /**
     * The start or the clean shutdown of a run of the application.
     *
     * @param failures the number of runs so far that ended without a clean shutdown
     * @param millis the total duration of all runs so far
     * @param afterFailure whether the previous run has no shutdown record
     */
    record Run(long position, boolean began, long failures, long millis, boolean afterFailure) implements LogEvent {
        @Override
        public @Nullable Identity object() {
            return null;
        }
    }
}
