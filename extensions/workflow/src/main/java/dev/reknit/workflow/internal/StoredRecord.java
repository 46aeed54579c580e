package dev.reknit.workflow.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * One entry in the history of a run.
 *
 * @param index its place in the history, from 0 without gaps
 * @param position which step or wait of the run it belongs to, from 1; -n for the compensation of step n; otherwise 0
 * @param name of the step
 * @param time epoch milliseconds by the store's clock
 * @param attempt the number of the attempt, from 1; 0 if none applies; -1 if the run was blocked between two steps
 * @param error the class of the exception, or an empty string
 * @param payload application data, opaque to stores
 * @hidden Internal; not part of the API.
 */
public record StoredRecord(
        int index, int position, Kind kind, String name, long time, int attempt, String error, byte[] payload) {
    /** The length of the fingerprint of a step's arguments, with which the payloads of its records begin. */
    public static final int FINGERPRINT_BYTES = 16;

    /** Begins the name of a record in its {@linkplain #toShared shared form}. The kind and the own name follow. */
    private static final String NEWER = "newer record ";

    /**
     * The kinds of record. Stores save the name. Add a kind at the end, since 0.1.0-M11 knows only those up to {@link
     * #RETRY}; see {@link StoredRecord#toShared}.
     */
    public enum Kind {
        /** The arguments of the run. */
        START,
        /** A step has returned. */
        RESULT,
        /** An atomic step with an undo method has rolled back its transaction, and returned. */
        ROLLBACK,
        /** A step has thrown. */
        FAILURE,
        /** An attempt has failed, and another is due. */
        ATTEMPT,
        /** A step has returned a value that cannot be saved. */
        UNSAVED,
        /** A sleep has begun. */
        SLEEP,
        /** The body was cancelled at this position. */
        CANCEL,
        /** The body has thrown, and compensation begins. */
        UNDO,
        /** The outcome of the run. */
        END,
        /** The clock time that the body has read after the step or wait at this position. */
        CLOCK,
        /** A wait for a message has begun. */
        AWAIT,
        /** A message was received. */
        MESSAGE,
        /** No message was sent in time. */
        TIMEOUT,
        /** The run was blocked; the record's name is the reason. A replay skips this record. It has the position of the
         * step whose programming error has ended the body, if any.
         */
        BLOCK,
        /**
         * {@code Workflows.patched} has returned true. Links to a parent, retries of children, continuations and
         * published values use this kind too, and differ in the record's name.
         */
        PATCH,
        /** An operator has retried the step at this position. A replay skips the earlier records from that step on. */
        RETRY,
        /** A step is about to make a call that must not be repeated. The step's next record ends the doubt. */
        BEGIN,
        /** The body has replied to a message. The payload has the id of that message, and the value. */
        REPLY,
        /** A map has begun. The attempt is its number of items, which have the positions just below its own. */
        MAP,
        /** Some records of the items of a map, and its progress. */
        ITEMS
    }

    /**
     * Inserts the changes of a step's arguments into its attempt or outcome. They follow the fingerprint, after their
     * negated length. Without changes, no payload has a negative number there.
     */
    public StoredRecord withChanges(byte[] changes) {
        if (changes.length == 0) {
            return this;
        }
        ByteBuffer whole = ByteBuffer.allocate(payload.length + Integer.BYTES + changes.length)
                .put(payload, 0, FINGERPRINT_BYTES)
                .putInt(-changes.length)
                .put(changes)
                .put(payload, FINGERPRINT_BYTES, payload.length - FINGERPRINT_BYTES);
        return new StoredRecord(index, position, kind, name, time, attempt, error, whole.array());
    }

    /** Returns the changes that a step has made to its arguments; empty if there are none. */
    public byte[] changes() {
        int length = lengthOfChanges();
        return length == 0 ? new byte[0] : Arrays.copyOfRange(payload, valueOffset() - length, valueOffset());
    }

    /** Returns where the payload of a step's record continues after the fingerprint and the changes. */
    public int valueOffset() {
        int length = lengthOfChanges();
        return FINGERPRINT_BYTES + (length == 0 ? 0 : Integer.BYTES + length);
    }

    private int lengthOfChanges() {
        boolean isOfStep = kind == Kind.RESULT || kind == Kind.ROLLBACK || kind == Kind.FAILURE || kind == Kind.ATTEMPT;
        return isOfStep && payload.length >= FINGERPRINT_BYTES + Integer.BYTES
                ? Math.max(0, -ByteBuffer.wrap(payload).getInt(FINGERPRINT_BYTES))
                : 0;
    }

    /**
     * Returns the form in which a shared store saves this record. A record that 0.1.0-M11 does not understand gets the
     * kind {@link Kind#PATCH}. A process that does not know a patch stops its replay there, and hands the run over.
     *
     * <p>A failure with {@link #changes} keeps its kind, so that a retry gives its step the same key in any release.
     * 0.1.0-M11 cannot read its payload, and blocks the run until a later release replays it.
     */
    public StoredRecord toShared() {
        boolean isNewer = kind.compareTo(Kind.RETRY) > 0 || (kind != Kind.FAILURE && lengthOfChanges() > 0);
        return isNewer ? as(Kind.PATCH, NEWER + kind + " " + name) : this;
    }

    /** Reverses {@link #toShared}. A kind of a later release stays a patch, so this process hands its run over too. */
    public StoredRecord fromShared() {
        if (kind == Kind.PATCH && name.startsWith(NEWER)) {
            for (Kind each : Kind.values()) {
                String prefix = NEWER + each + " ";
                if (name.startsWith(prefix)) {
                    return as(each, name.substring(prefix.length()));
                }
            }
        }
        return this;
    }

    private StoredRecord as(Kind otherKind, String otherName) {
        return new StoredRecord(index, position, otherKind, otherName, time, attempt, error, payload);
    }
}
