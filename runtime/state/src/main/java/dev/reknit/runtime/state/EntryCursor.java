package dev.reknit.runtime.state;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of an undo log, from the newest down to a position.
 *
 * @hidden Internal; not part of the API.
 */
public final class EntryCursor {
    /** The position from which the log may drop the entries of repeated writes. */
    public static final int REPEATS_DROPPED_FROM = RepeatedWrites.MIN_REFERENCES;

    private final UndoLog log;
    private final int from;
    private int end;
    private int endOfNumbers;
    private int position;
    private int firstNumber;

    public EntryCursor(UndoLog log, int from) {
        this.log = log;
        this.from = from;
        position = log.endPosition();
        firstNumber = log.numbersDone();
    }

    /** Returns the object that the newest entry changes, without allocating a cursor. */
    public static @Nullable Object changedByLast(UndoLog log) {
        Object first = log.references[EntryStack.firstReference(log.read(log.endPosition(), log.numbersDone()))];
        return log.takeUndo().changed(first, log.peekReference());
    }

    /** Returns the {@linkplain Undo#currentValue current value} at the location of the newest entry. */
    public static @Nullable Object currentValueOfLast(UndoLog log) {
        return log.undoOfLast().currentValue(log);
    }

    /** Moves to the next older entry, and returns whether there is one. */
    public boolean next() {
        if (position <= from) {
            return false;
        }
        end = position;
        endOfNumbers = firstNumber;
        position = EntryStack.firstReference(log.numbers[endOfNumbers - 1]);
        firstNumber = EntryStack.firstNumber(log.numbers[endOfNumbers - 1]);
        return true;
    }

    /** Returns the position at which the entry begins. */
    public int position() {
        return position;
    }

    public Undo undo() {
        return (Undo) Objects.requireNonNull(log.references[end - 1]);
    }

    public @Nullable Object firstValue() {
        return log.references[position];
    }

    /** Returns a view of the entry's references. */
    List<@Nullable Object> values() {
        return Arrays.<@Nullable Object>asList(log.references).subList(position, end - 1);
    }

    private @Nullable Object lastValue() {
        return log.references[end - 2];
    }

    /** Returns the {@linkplain Undo#changed changed object}; null if the entry is not about state. */
    public @Nullable Object changed() {
        return undo().isAboutState && position < end - 1 ? undo().changed(firstValue(), lastValue()) : null;
    }

    /** Like {@link #changed}, but also returns the map of a key set that has not changed it so far. */
    public @Nullable Object target() {
        return undo().commutes() && lastValue() instanceof TrackedCollection map ? map : changed();
    }

    /** Returns the {@linkplain Undo#location location} within that object. */
    public @Nullable Object key() {
        int offset = undo().key;
        return offset == 0 ? select().location(log) : log.references[(offset > 0 ? position : end - 1) + offset];
    }

    /** Positions the log so that the entry's values can be taken. */
    public Undo select() {
        log.read(end, endOfNumbers);
        return log.takeUndo();
    }

    /**
     * Returns the {@linkplain NewObjects creation} of the changed object. Of the entries for fields, only the oldest shows
     * it.
     */
    public long creation() {
        if (isOfFields()) {
            return log.numbers[endOfNumbers - 2];
        }
        return target() instanceof Marked marked && marked instanceof TrackedCollection ? marked.reknit$birth() : 0;
    }

    public boolean isOfFields() {
        return undo() == FieldsUndo.FIELDS;
    }

    /** Returns whether the entry covers a transient field, or a collection that was created for one. */
    boolean isOfTransient() {
        return undo() == TransientLog.FIELD || TransientLog.isUnsaved(target());
    }

    /** See {@link Undo#commutes}. */
    public boolean commutes() {
        return undo().commutes();
    }

    public long turn() {
        return undo().turn(firstValue(), lastValue());
    }

    void drop() {
        log.threads.dropping();
        log.drop(log.numbers[endOfNumbers - 1], end);
    }

    /** Returns a cursor that stays on this entry. */
    EntryCursor copy() {
        EntryCursor copy = new EntryCursor(log, from);
        copy.position = end;
        copy.firstNumber = endOfNumbers;
        copy.next();
        return copy;
    }
}
