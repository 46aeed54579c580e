package dev.reknit.runtime.event;

import static dev.reknit.runtime.event.Severity.ERROR;
import static dev.reknit.runtime.event.Severity.INFO;
import static dev.reknit.runtime.event.Severity.WARN;

import org.jspecify.annotations.Nullable;

/** The codes of {@link StoreEvent.Noticed}: conditions of stores, backups, shipping and durable objects. */
public enum StoreCode implements Condition {
    BACKUP_FAILED(ERROR, "backup failed", "store target failure", ""),
    BACKUP_FOUND_DAMAGE(WARN, "backup found damage or a loss of data", "store target reason", ""),
    BACKUP_AHEAD_OF_STORE(
            WARN,
            "latest backup is ahead of the store",
            "store target backup keptAs",
            "if the store was lost, stop the application and restore this backup"),
    RESTORE_COMPLETED(INFO, "point-in-time restore completed", "store time objects undo", ""),
    FILE_ROLLBACK_FAILED(ERROR, "files could not be rolled back", "failure", ""),
    FILE_ROLLBACK_MISSED(WARN, "files of an interrupted call were not rolled back", "file fix", ""),
    FILE_BACKUP_CLOSE_FAILED(WARN, "backup repository could not be closed", "failure", ""),
    SHIPPING_INTERRUPTED(WARN, "shipping to the standby site interrupted, retrying", "store site reason", ""),
    SHIPPING_RESUMED(INFO, "shipping to the standby site resumed", "store site", ""),
    SHIPPING_INCOMPLETE(WARN, "latest calls not shipped before shutdown", "store site reason", ""),
    SHIPPING_FAILED(ERROR, "shipping stopped, the store rejects writes", "store site reason", ""),
    SHIPPING_LEASE_RENEWAL_FAILED(WARN, "lease of the primary site not renewed, retrying", "store site reason", ""),
    SHIPPING_CLEANUP_FAILED(WARN, "obsolete files at the standby site not deleted, retrying", "store site reason", ""),
    SHIPPING_BACKUPS_FAILED(WARN, "backups not shipped to the standby site, retrying", "store site reason", ""),
    SHIPPING_LOCAL_DAMAGE(
            ERROR, "local file damaged or missing, the standby site keeps its good state", "store site reason", ""),
    SHIPPING_SITE_DAMAGE(
            WARN, "object at the standby site damaged or missing, shipping it again", "store site reason", ""),
    SHIPPING_HISTORY_ABANDONED(
            WARN, "restored store continues at a standby site that has later calls", "store site reason", ""),
    STORE_RESTORED_ON_START(WARN, "empty store restored from the standby site", "store site position asOf", ""),
    STANDBY_UPDATE_FAILED(WARN, "standby copy not updated, reads may be stale", "reason", ""),
    QUORUM_MEMBER_UNAVAILABLE(WARN, "quorum member unavailable", "reason", ""),
    QUORUM_MEMBER_AVAILABLE(INFO, "quorum member available again", "", ""),
    DATABASE_RETRYING(WARN, "database operation failed, retrying", "reason failure", ""),
    DATABASE_TRANSACTIONS_LOST(
            ERROR,
            "database has lost committed transactions of atomic calls",
            "transactions methods",
            "restart, reconcile rows and objects, and fail over only to synchronous standbys"),
    DATABASE_DECISION_TABLE_MISSING(
            ERROR,
            "transaction decision table could not be created",
            "table failure",
            "create the table; @Atomic methods need it to commit this database with durable objects"),
    DATABASE_COMMITTED_EARLY(
            ERROR,
            "SQL statement committed rows without their objects",
            "method",
            "call Connection.commit() instead; a rollback or crash now leaves the rows without the objects"),
    DATABASE_UNAVAILABLE(ERROR, "database unavailable, calls are rejected", "reason", ""),
    DATABASE_AVAILABLE(INFO, "database available again, store resumed", "", ""),
    DATABASE_WRITES_LOST(ERROR, "database has lost acknowledged writes, store stopped", "", ""),
    DATABASE_LEASE_LOST(ERROR, "store taken over by another process", "holder", ""),
    DATABASE_LEASE_RENEWAL_FAILED(WARN, "store lease not renewed, another process may take over", "failure", ""),
    SHARED_EDIT_DISCARDED(ERROR, "part changed without a lock, edit discarded", "object part", "edit it in a call"),
    SHARED_OBJECT_OWNED(
            WARN,
            "object of a shared store constructed with new, other processes cannot use it, and it can change"
                    + " together with other objects only in a transaction that changes rows",
            "object",
            "obtain it by Checkpoints.get or Checkpoints.singleton"),
    STORE_SETTINGS_UNUSED(
            WARN,
            "settings for a store that nothing has used",
            "settings stores",
            "correct the name in the settings, or in @Checkpointed(store)"),
    STORE_CLOSE_FAILED(WARN, "store could not be closed cleanly", "failure", ""),
    STORE_SHUTDOWN_TASK_FAILED(ERROR, "shutdown task of a store failed", "failure", ""),
    COMPACTION_FAILED(ERROR, "compaction failed, the journal keeps growing", "store failure", ""),
    PACK_INDEX_REBUILT(WARN, "damaged index of a pack rebuilt", "store failure", ""),
    PACK_BLOCK_DAMAGED(ERROR, "damaged block of a pack, its objects cannot be loaded or listed", "store failure", ""),
    JOURNAL_DAMAGE_SKIPPED(WARN, "damaged part of the journal skipped, recovery does not need it", "file", ""),
    OUTBOX_NOT_LOADED(ERROR, "object with pending outbox messages could not be loaded", "object failure", ""),
    STORE_PURGE_FAILED(WARN, "records of deleted objects not purged from the journal", "store failure", ""),
    DIRECTORY_FSYNC_UNSUPPORTED(
            WARN,
            "file system cannot fsync directories, a power failure may lose new files",
            "",
            "keep the store on a local disk"),
    JOURNAL_PRUNED_FOR_SPACE(WARN, "disk nearly full, retained journal segments deleted", "store segments", ""),
    JOURNAL_TAIL_TRUNCATED(WARN, "torn write at the end of the journal discarded", "file offset reason", ""),
    JOURNAL_PREALLOCATION_FAILED(
            WARN,
            "next journal segment could not be allocated",
            "segment reason failure",
            "remove the cause before the current segment is full, or the store fails"),
    JOURNAL_CLOSE_FAILED(WARN, "journal segment could not be closed", "segment failure", ""),
    SNAPSHOT_HEADER_DAMAGED(ERROR, "snapshot with a damaged header skipped", "snapshot reason", ""),
    SNAPSHOT_CLEANUP_FAILED(WARN, "incomplete snapshot file not deleted", "file failure", ""),
    REPAIR_JOURNAL_TRUNCATED(WARN, "repair truncated the journal", "file lastPosition", ""),
    REPAIR_FILE_QUARANTINED(WARN, "repair quarantined a file", "file renamedTo", ""),
    RECOVERY_ENTRIES_DROPPED(
            ERROR,
            "recovery dropped entries with equal keys, as acceptLoss allows",
            "object collections",
            "remove the name from acceptLoss once the objects have been saved again"),
    RECOVERY_FINAL_OBJECT_REPLACED(
            WARN,
            "final object replaced, its views and listeners are stale",
            "object field",
            "let the constructor create an object that can take the saved contents, or make the field not final and bind views and"
                    + " listeners in an @AfterRecovery method"),
    RECOVERY_STATIC_OVERWRITTEN(
            WARN,
            "recovery has overwritten an object that a static field holds",
            "object field",
            "mark the final field that refers to it @Ephemeral if it is a service, or create the object in the"
                    + " constructor if it is state"),
    RECOVERY_CLASS_NOT_WOVEN(
            ERROR, "stored class is not woven, its objects start empty and save nothing", "storedClass fix", ""),
    OUTBOX_DEAD_LETTER(
            ERROR,
            "outbox message moved to the dead letters",
            "object outbox id attempts failure",
            "fix the cause, then call retry(id) or drop(id) on the Outbox"),
    OUTBOX_NOT_DRAINED(WARN, "object released with undelivered outbox messages", "object outbox messages", ""),
    CHANGE_AFTER_CLOSE(
            ERROR,
            "change to a closed durable object not saved",
            "object closedBy",
            "let callers finish before the object or its store is closed"),
    CHANGE_AFTER_COLLECTION(
            WARN,
            "change not saved, its durable owner was garbage collected or reloaded",
            "",
            "keep a reference to the durable object while you use objects reachable from it, and change them through its methods"),
    CHANGE_DETECTED_LATE(
            WARN,
            "change outside of journaled calls found only by a checkpoint",
            "object class",
            "make the change in a @Journaled method; a crash before the checkpoint loses it"),
    LARGE_OBJECT_UNTRACKED(
            WARN,
            "outside changes to a large object are saved only by checkpoints",
            "object class maxElements",
            "change it in a @Journaled method, or call Checkpoints.checkpoint"),
    STATE_SHARED(
            WARN,
            "object shared by two durable objects is recovered as two copies",
            "class object other",
            "keep it in one and its key in the other, or make it durable itself"),
    VERIFICATION_FAILED(
            ERROR,
            "verification found a change that was not saved or rolled back",
            "path failure",
            "follow the advice in the failure"),
    LARGE_PART_COPIED(
            WARN,
            "call copies a large part of the state for code that is not woven",
            "place size",
            "pass only the objects or values that the code needs"),
    REFLECTIVE_WRITE_POSSIBLE(
            WARN,
            "class writes by reflection, so checkpoints compare its whole state",
            "class",
            "call setters instead"),
    REFLECTIVE_WRITE_DETECTED(
            WARN,
            "write bypassed woven code, so checkpoints compare the whole state",
            "class changedClass",
            "call setters instead of using reflection; a crash can lose such a write until it is detected"),
    READ_BEFORE_DURABLE(
            WARN,
            "method read state that was not yet durable",
            "method object",
            "annotate the reading method with @Checkpointed to make it wait"),
    READ_UNCOMMITTED(
            WARN,
            "method read state during a call of another thread",
            "method object",
            "annotate the reading method with @Checkpointed, unless it is part of that call, as in a parallel stream"),
    CHECKPOINT_DELAYED(
            WARN,
            "checkpoint waits for a running call",
            "object method seconds",
            "give the call a time limit, as by @Timeout, or wait outside of checkpointed methods");

    @SuppressWarnings(
            "ImmutableEnumChecker") // The warning is suppressed because the list in the definition is unmodifiable.
    private final Definition definition;

    /** Creates a code. {@code fields} has the names of its values, separated by spaces; {@code fix} may be empty. */
    StoreCode(Severity severity, String message, String fields, String fix) {
        definition = new Definition("store", severity, message, fields, fix);
    }

    @Override
    public Definition definition() {
        return definition;
    }

    /**
     * Creates an event with this code.
     *
     * @param where the location of the store
     * @param values as for {@link #with}; a {@code Throwable} among them also becomes the failure of the event
     */
    public StoreEvent.Noticed at(Object where, @Nullable Object... values) {
        Throwable failure = null;
        for (Object each : values) {
            if (each instanceof Throwable thrown) {
                failure = thrown;
            }
        }
        return new StoreEvent.Noticed(where.toString(), with(values).text(), failure);
    }
}
