package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about the checkpoints of durable objects. */
public sealed interface CheckpointEvent extends Event {
    @Override
    default @Nullable ClassLoader loader() {
        return null;
    }

    /**
     * A checkpoint is durable.
     *
     * @param reason the trigger
     * @param full whether it is full rather than incremental
     * @param bytes its size
     * @param pauseNanos how long calls on the object had to wait for it, in nanoseconds
     * @param tookNanos how long it took to write, in nanoseconds
     * @param longestPauseNanos the longest pause for a checkpoint of the object so far, in nanoseconds
     */
    record Written(
            String object,
            String store,
            String reason,
            boolean full,
            long bytes,
            long pauseNanos,
            long tookNanos,
            long longestPauseNanos)
            implements CheckpointEvent {
        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_WRITTEN;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("reason", reason);
            to.put("full", full);
            to.put("bytes", bytes);
            to.put("pauseMicros", pauseNanos / 1_000);
            to.put("tookMs", tookNanos / 1_000_000);
            to.put("longestPauseMicros", longestPauseNanos / 1_000);
        }
    }

    /**
     * A checkpoint has only the changes made by woven code; reflective writes are detected later. Reported once per
     * class and store.
     *
     * @param object the first affected object of its class
     */
    record Uncompared(String object, String store) implements CheckpointEvent {
        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_UNCOMPARED;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
        }
    }

    /**
     * A checkpoint could not be written; earlier ones are intact.
     *
     * @param failure why
     */
    record Failed(String object, String store, Throwable failure) implements CheckpointEvent {
        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_FAILED;
        }

        @Override
        public void fields(Fields to) {
            to.put("object", object);
            to.put("store", store);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * Objects of a subclass of a durable class are not saved. Reported once per class.
     *
     * @param type the class
     * @param reason the reason and the fix
     */
    record Impossible(Class<?> type, String reason) implements CheckpointEvent {
        @Override
        public @Nullable ClassLoader loader() {
            return type.getClassLoader();
        }

        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_IMPOSSIBLE;
        }

        @Override
        public void fields(Fields to) {
            to.put("class", type.getName());
            to.put("reason", reason);
        }
    }

    /**
     * An unreadable checkpoint is skipped. Recovery uses an older checkpoint, or the whole journal, if either exists.
     *
     * @param snapshot the number of the skipped checkpoint
     * @param damaged the number of the damaged checkpoint: the skipped checkpoint itself, or one that it builds on
     * @param failure what is wrong with the damaged checkpoint
     */
    record Damaged(String store, long snapshot, long damaged, Throwable failure) implements CheckpointEvent {
        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_DAMAGED;
        }

        @Override
        public void fields(Fields to) {
            to.put("store", store);
            to.put("snapshot", snapshot);
            to.put("damaged", damaged);
            to.put("failure", LogFormat.failure(failure));
        }
    }
}
