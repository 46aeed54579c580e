package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about stores. */
public sealed interface StoreEvent extends Event {
    @Override
    default @Nullable ClassLoader loader() {
        return null;
    }

    /**
     * A store has failed, and rejects writes.
     *
     * @param store its name
     * @param where its location
     * @param inMemory whether its objects continue in memory; otherwise calls that need the store fail
     * @param failure the cause
     */
    record Ended(String store, String where, boolean inMemory, Throwable failure) implements StoreEvent {
        @Override
        public Kind kind() {
            return Kind.STORE_ENDED;
        }

        @Override
        public void fields(Fields to) {
            to.put("store", store);
            to.put("where", where);
            to.put(
                    "then",
                    inMemory
                            ? "objects continue in memory, and their changes are not saved"
                            : "calls that need it fail");
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * A condition of a store, its backups, its shipping or its objects. The {@link StoreCode} identifies it and
     * determines the level.
     *
     * @param where the location of the store
     * @param what the headline, code and values on one line; or free text, which has the code {@code STORE_NOTICED}
     * @param failure the exception, or null if there was none
     */
    record Noticed(String where, String what, @Nullable Throwable failure) implements StoreEvent {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(what, StoreCode.values(), kind());
        }

        @Override
        public Kind kind() {
            return Kind.STORE_NOTICED;
        }

        @Override
        public void fields(Fields to) {
            Notice.fieldsIn(what, StoreCode.values(), "what", to);
            to.put("where", where);
            if (failure != null
                    && !(eventCode() instanceof StoreCode code
                            && code.definition().fields().contains("failure"))) {
                to.put("failure", LogFormat.failure(failure));
            }
        }
    }

    /**
     * The handler of an outbox threw, and will be given the message again.
     *
     * @param object the identity of the outbox's owner
     * @param outbox the field that the outbox is in
     * @param attempt how often this message was tried by this process
     * @param delayNanos the wait before the next attempt, in nanoseconds
     */
    record Undelivered(String object, String store, String outbox, int attempt, long delayNanos, Throwable failure)
            implements StoreEvent {
        @Override
        public Kind kind() {
            return Kind.STORE_UNDELIVERED;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("outbox", outbox);
            to.put("attempt", attempt);
            to.put("delayMs", delayNanos / 1_000_000);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * A store was opened for its first durable object.
     *
     * @param store its name
     * @param where its location
     * @param checkpointed how many objects have checkpoints
     * @param entries how many calls are in the journal
     * @param tookNanos how long it took, in nanoseconds
     */
    record Opened(String store, String where, int checkpointed, long entries, long tookNanos) implements StoreEvent {
        @Override
        public Kind kind() {
            return Kind.STORE_OPENED;
        }

        @Override
        public void fields(Fields to) {
            to.put("store", store);
            to.put("where", where);
            to.put("checkpointed", checkpointed);
            to.put("entries", entries);
            to.put("tookMs", tookNanos / 1_000_000);
        }
    }
}
