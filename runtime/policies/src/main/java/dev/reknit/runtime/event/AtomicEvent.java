package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events of {@link dev.reknit.Atomic} calls. A rollback is reported as {@link Event.StateRestored}. */
public sealed interface AtomicEvent extends Event {

    /**
     * A transaction has committed, and its changes are durable.
     *
     * @param site the method
     * @param objects the identities of the changed objects, separated by commas
     * @param stores how many stores they are in
     * @param tookNanos how long it took from the end of the method's body until it was durable, in nanoseconds
     */
    record Committed(Site site, String objects, int stores, long tookNanos) implements AtomicEvent {
        @Override
        public Kind kind() {
            return Kind.ATOMIC_COMMITTED;
        }

        @Override
        public @Nullable ClassLoader loader() {
            return site.owner().getClassLoader();
        }

        @Override
        public void fields(Fields to) {
            to.put("method", site);
            to.put("objects", objects);
            to.put("stores", stores);
            to.put("tookMicros", tookNanos / 1_000);
        }
    }

    /**
     * A store has resolved a transaction that a crash had left in doubt.
     *
     * @param store the store that was in doubt
     * @param method the method that was called
     * @param decides the store that decided the outcome
     * @param kept true if the transaction committed, false if it rolled back
     */
    record Settled(String store, String method, String decides, boolean kept) implements AtomicEvent {
        @Override
        public Kind kind() {
            return Kind.ATOMIC_SETTLED;
        }

        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public void fields(Fields to) {
            to.put("store", store);
            to.put("method", method);
            to.put("decides", decides);
            to.put("kept", kept);
        }
    }
}
