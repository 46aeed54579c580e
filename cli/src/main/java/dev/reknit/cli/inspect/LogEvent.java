package dev.reknit.cli.inspect;

import dev.reknit.cli.state.State;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.encoding.StateChanges;
import dev.reknit.runtime.journal.UnitRecord;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the log says happened. */
public sealed interface LogEvent {
    /** Where it stands in the log. */
    long position();

    /** Whose it is; null for none, or if nothing that is left tells. */
    @Nullable
    Identity object();

    /**
     * A journaled call that was logged as a command.
     *
     * @param method its name in the log; null if nothing that is left tells
     * @param arguments as the parts of something, until the next call is read; null if they cannot be read
     * @param unreadable why not; empty if they can
     * @param mark where the mark is which says that it did not happen; null if it did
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
     * @param changes null if the object was not selected, or they cannot be read
     * @param unreadable why they cannot; otherwise empty
     */
    record Changed(Identity identity, @Nullable List<Change> changes, String unreadable) {}

    /**
     * One change.
     *
     * @param path empty for the whole state
     * @param value null for a removal; it has the new objects, and the paths of the others
     */
    record Change(
            StateChanges.Operation operation,
            String path,
            @Nullable State value) {}

    /**
     * A mark which says that a call did not happen.
     *
     * @param call where that is
     */
    record Abort(long position, @Nullable Identity object, long call) implements LogEvent {}

    /** The tombstone of an object. */
    record Removal(long position, Identity object) implements LogEvent {}

    /**
     * What became of an atomic unit.
     *
     * @param unit with its method and time, and the stores that take part
     * @param objects those that it changed in this store, as far as anything that is left tells
     */
    record Unit(long position, UnitRecord unit, List<Changed> objects) implements LogEvent {
        @Override
        public @Nullable Identity object() {
            return null;
        }
    }

    /**
     * A run of the program began, or ended in good order.
     *
     * @param failures how many runs had not ended so by then
     * @param millis how long all runs took up to then
     * @param afterFailure whether the run before has no end in the log
     */
    record Run(long position, boolean began, long failures, long millis, boolean afterFailure) implements LogEvent {
        @Override
        public @Nullable Identity object() {
            return null;
        }
    }
}
