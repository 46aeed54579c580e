package dev.reknit.runtime.encoding.write;

/**
 * The numbered versions (<i>revisions</i>) of one large object, which allow a commit to write only its changes instead
 * of the whole object. Guarded by the graph's lock.
 *
 * <p>Each encoding that finds a change adds a revision, <em>whether or not it is committed</em>; a rollback is just a
 * later change. So the history never branches, and every state that a reader can have is one of its revisions. An
 * encoding carries all changes since the revision that its readers are known to have. Discarding a history is always
 * correct, because the object is then written whole.
 */
abstract sealed class History permits EditHistory, FieldHistory {
    static final long NONE = -1;

    /** The number of the object. */
    public final long number;

    /** The id of the encoding that last wrote all changes of the object. */
    long encoding;

    /** The newest revision, counted from 0. */
    long count;

    /** The revision that was encoded last for the journal. */
    private long encodedForJournal = NONE;

    private long encodedForFile = NONE;

    /** The revision that readers already have when they read the next encoding for the journal. */
    private long journalBase = NONE;

    private long fileBase = NONE;

    History(long number) {
        this.number = number;
    }

    /** Returns the revision that an encoding builds on, or {@link #NONE}. */
    final long base(boolean forFile) {
        return forFile ? fileBase : journalBase;
    }

    /** Notes that the newest revision has been encoded, for a checkpoint file or for the journal. */
    final void encoded(boolean forFile) {
        if (forFile) {
            encodedForFile = count;
        } else {
            encodedForJournal = count;
        }
    }

    /** Notes that the last encoding for the journal is committed. */
    final void logged() {
        journalBase = Math.max(journalBase, encodedForJournal);
    }

    /** Notes that the last encoding for a checkpoint file is durable; see {@link ObjectTable#fileWritten}. */
    final void fileWritten(boolean logBuildsOnIt) {
        fileBase = encodedForFile;
        if (logBuildsOnIt) {
            journalBase = Math.max(journalBase, encodedForFile);
        }
    }

    /** Declares the revision that all readers have, or {@link #NONE}. */
    final void reset(long revision) {
        encodedForJournal = revision;
        encodedForFile = revision;
        journalBase = revision;
        fileBase = revision;
    }
}
