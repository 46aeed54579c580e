package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about one instance of a {@link dev.reknit.Redundant} field, other than ejection and return. */
public sealed interface InstanceEvent extends Event {
    /** The field. */
    @Override
    Site site();

    @Override
    default @Nullable ClassLoader loader() {
        return site().owner().getClassLoader();
    }

    /**
     * An instance is slow, so the call is hedged on another.
     *
     * @param method the method that was called
     * @param instance the slow one
     * @param other the one that is asked as well
     * @param waitedNanos how long it has taken so far, in nanoseconds
     */
    record Slow(Site site, String method, String instance, String other, long waitedNanos) implements InstanceEvent {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_SLOW;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("method", method);
            to.put("instance", instance);
            to.put("other", other);
            to.put("waitedMs", waitedNanos / 1_000_000);
        }
    }

    /**
     * An instance disagreed with the majority. The answers may be secrets, so the fields and the text omit them.
     *
     * @param method the method that was called
     * @param instance the instance
     * @param answer what it answered, as text
     * @param majority what the majority answered, as text
     */
    record Dissented(Site site, String method, String instance, String answer, String majority)
            implements InstanceEvent {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_DISSENTED;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("method", method);
            to.put("instance", instance);
        }

        @Override
        public String toString() {
            return "Dissented[site=" + site + ", method=" + method + ", instance=" + instance + "]";
        }
    }

    /**
     * An instance fails more often than the others, and is ejected for that.
     *
     * @param instance the instance
     * @param successPercent its share of calls that succeeded
     * @param meanPercent the mean share of all instances
     */
    record Outlying(Site site, String instance, double successPercent, double meanPercent) implements InstanceEvent {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_OUTLYING;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instance", instance);
            to.put("successPercent", successPercent);
            to.put("meanPercent", meanPercent);
        }
    }

    /**
     * Probes report that an instance is down. The instance receives no calls as long as another instance is up.
     *
     * @param instance the instance
     * @param reason how the last probe failed, or how unusual it is for the instance not to respond for this long
     */
    record Down(Site site, String instance, String reason) implements InstanceEvent {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_DOWN;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instance", instance);
            to.put("reason", reason);
        }
    }

    /**
     * Probes say that an instance is up again.
     *
     * @param instance the instance
     */
    record Up(Site site, String instance) implements InstanceEvent {
        @Override
        public Kind kind() {
            return Kind.INSTANCE_UP;
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instance", instance);
        }
    }
}
