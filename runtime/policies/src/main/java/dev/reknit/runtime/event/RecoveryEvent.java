package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about the recovery of durable objects. */
public sealed interface RecoveryEvent extends Event {
    @Override
    default @Nullable ClassLoader loader() {
        return null;
    }

    /**
     * An object has been recovered.
     *
     * @param object its identity
     * @param checkpoint the number of the checkpoint that it began with; 0 for none
     * @param entries how many journaled calls were applied or replayed
     * @param diverged the number of replayed calls that diverged
     * @param tookNanos how long it took, in nanoseconds
     */
    record Done(String object, String store, long checkpoint, long entries, long diverged, long tookNanos)
            implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_DONE;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("checkpoint", checkpoint);
            to.put("entries", entries);
            to.put("diverged", diverged);
            to.put("tookMs", tookNanos / 1_000_000);
        }
    }

    /**
     * Recovering an object takes long.
     *
     * @param done how many journaled calls were replayed so far
     * @param entries the object's number of journal entries
     */
    record GoesOn(String object, String store, long done, long entries) implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_GOES_ON;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("done", done);
            to.put("entries", entries);
        }
    }

    /**
     * The saved state contains fields that its classes no longer declare. The values of these fields are retained, and
     * saved again with the objects.
     *
     * @param fields the fields, each as {@code Class.field}, separated by commas
     */
    record UnknownFields(String object, String store, String fields) implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_UNKNOWN_FIELDS;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("fields", fields);
        }
    }

    /**
     * A replayed call had different effects than the original.
     *
     * @param position its journal position; 0 if the state already differed before the first call
     */
    record Diverged(String object, String store, long position, String method) implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_DIVERGED;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("position", position);
            to.put("method", method);
        }
    }

    /**
     * A replayed call did not diverge, but some of its effects could not be compared. Reported once per method and
     * store.
     *
     * @param position its journal position
     */
    record Uncompared(String object, String store, long position, String method) implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_UNCOMPARED;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("position", position);
            to.put("method", method);
        }
    }

    /**
     * A call could not be replayed and was skipped, because {@code reknit.store.<name>.skipEntries} lists it.
     *
     * @param position its journal position
     * @param failure what it threw, or why it could not be run
     */
    record GaveUp(String object, String store, long position, String method, Throwable failure)
            implements RecoveryEvent {
        @Override
        public Kind kind() {
            return Kind.RECOVERY_GAVE_UP;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("position", position);
            to.put("method", method);
            to.put("failure", LogFormat.failure(failure));
        }
    }
}
