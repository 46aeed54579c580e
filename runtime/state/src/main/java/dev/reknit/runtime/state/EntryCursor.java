package dev.reknit.runtime.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Iterates over the entries of an undo log, from the newest down to a position. */
final class EntryCursor {
    private final UndoLog log;
    private final int from;
    private int end;
    private int endOfNumbers;
    private int position;
    private int firstNumber;

    EntryCursor(UndoLog log, int from) {
        this.log = log;
        this.from = from;
        position = log.mark();
        firstNumber = log.numbersDone();
    }

    /** Moves to the next older entry, and returns whether there is one. */
    boolean next() {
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
    int position() {
        return position;
    }

    Undo undo() {
        return (Undo) Objects.requireNonNull(log.references[end - 1]);
    }

    @Nullable
    Object firstValue() {
        return log.references[position];
    }

    private @Nullable Object lastValue() {
        return log.references[end - 2];
    }

    /** Returns the {@linkplain Undo#changed changed object}; null if the entry is not about state. */
    @Nullable
    Object changed() {
        return undo().isAboutState && position < end - 1 ? undo().changed(firstValue(), lastValue()) : null;
    }

    /** Like {@link #changed}, but also returns the map of a key set that has not changed it so far. */
    @Nullable
    Object target() {
        return undo().commutes() && lastValue() instanceof TrackedCollection map ? map : changed();
    }

    /** Returns the {@linkplain Undo#location location} within that object. */
    @Nullable
    Object key() {
        int offset = undo().key;
        return offset == 0 ? select().location(log) : log.references[(offset > 0 ? position : end - 1) + offset];
    }

    /** Positions the log so that the entry's values can be taken. */
    Undo select() {
        log.read(end, endOfNumbers);
        return log.takeUndo();
    }

    /** Returns the {@linkplain Births birth} of the changed object. Of the entries for fields, only the oldest shows it. */
    long birth() {
        if (undo() == FieldsUndo.FIELDS) {
            return log.numbers[endOfNumbers - 2];
        }
        return target() instanceof Marked marked && marked instanceof TrackedCollection ? marked.reknit$birth() : 0;
    }

    long turn() {
        return undo().turn(firstValue(), lastValue());
    }

    void drop() {
        log.lastWrites.dropping(log);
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
