package dev.reknit.runtime.journal.records;

import java.nio.ByteBuffer;

/** The types of records in the journal of a store. {@code docs/reference/format.md} has their layouts. */
public final class RecordType {
    /** Declares the identity of an object, and the numbers by which later records refer to its methods and classes. */
    public static final int DECLARATION = 1;

    /** A call that has begun, in older stores. Only the following records show whether it returned. */
    public static final int CALL = 2;

    /** Cancels an earlier call or logged checkpoint. */
    public static final int ABORT = 3;

    /** A run of the application began or ended. */
    public static final int RUN = 4;

    /** Lists objects, each with its checkpoint files or with a note that it was deleted. */
    public static final int OBJECTS = 5;

    /** A call that has returned. */
    public static final int RETURNED = 6;

    /** A part of a checkpoint of an object. */
    public static final int CHECKPOINT = 7;

    /** The outcome of a transaction, whose checkpoints precede this record. */
    public static final int TRANSACTION = 8;

    /** How often methods, pools and their instances have failed. */
    public static final int LIFETIMES = 9;

    // Type 10 is for the fencing tokens of locks, which the store handles itself.

    /** A {@link CommitRecord}. */
    public static final int COMMIT = 11;

    /** The number of the newest pack, and the position up to which the packs replace the journal. */
    public static final int PACKS = 12;

    /**
     * Set in the method number of a {@link #RETURNED} call that has a secret for its UUIDs. It is a flag and not a
     * record type, so that older releases fail: they skip unknown record types, but reject an unknown method, even in a
     * store that has no format version.
     */
    public static final int SECRET_FLAG = 1 << 30;

    /** The length of a call's UUID secret, which follows the hashes of the call. */
    public static final int SECRET_BYTES = 32;

    private RecordType() {}

    /** Returns whether a record is a command. */
    public static boolean isCall(int type) {
        return type == CALL || type == RETURNED;
    }

    /** Returns the time of a call or transaction, in ms since 1970-01-01T00:00Z; 0 for other records. */
    public static long millis(int type, ByteBuffer data) {
        return JournalRecord.read(0, type, data).millis();
    }
}
