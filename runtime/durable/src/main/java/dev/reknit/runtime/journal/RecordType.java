package dev.reknit.runtime.journal;

import dev.reknit.runtime.journal.records.JournalRecord;
import java.nio.ByteBuffer;

/**
 * The types of records in the log of a store; {@code docs/format.md} says what they hold.
 *
 * @hidden Internal; not part of the API.
 */
public final class RecordType {
    /** Who an object is, and what the numbers of its methods and classes mean from here on. */
    public static final int DECLARATION = 1;

    /** A call that had begun, as older stores have it. Whether it returned is told only by what stands behind it. */
    public static final int CALL = 2;

    /** A call that did not happen after all. */
    public static final int ABORT = 3;

    /** A run of the program began or ended. */
    public static final int RUN = 4;

    /** Objects that have checkpoints, or were given up. */
    public static final int OBJECTS = 5;

    /** A call that has returned. */
    public static final int RETURNED = 6;

    /** A part of a checkpoint of an object. */
    public static final int CHECKPOINT = 7;

    /** What became of an atomic unit, whose checkpoints stand before. */
    public static final int UNIT = 8;

    /** How often methods, pools and their instances have failed. */
    public static final int LIFETIMES = 9;

    // 10 is for the tokens of locks, which the store keeps to itself.

    /** A {@link CommitRecord}. */
    public static final int COMMIT = 11;

    /** The number of the newest pack, and the position up to which the packs replace the log. */
    public static final int PACKS = 12;

    /**
     * Set in the method number of a {@link #RETURNED} call that has a secret for its UUIDs. Older releases skip unknown
     * record types, but reject an unknown method, even in a store that has no format version.
     */
    public static final int SECRET_FLAG = 1 << 30;

    /** The length of that secret, which follows the hashes of the call. */
    public static final int SECRET_BYTES = 32;

    private RecordType() {}

    /** Whether a record is of a call. */
    public static boolean isCall(int type) {
        return type == CALL || type == RETURNED;
    }

    /** Returns the time of a call or transaction, in ms since 1970-01-01T00:00Z; 0 for other records. */
    public static long millis(int type, ByteBuffer data) {
        return JournalRecord.read(0, type, data).millis();
    }
}
