package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about the pool of a {@link dev.reknit.Redundant} field as a whole. */
public sealed interface PoolEvent extends Event {
    /**
     * Instances have joined or left the pool, because the list that supplies them has changed.
     *
     * @param source the list
     * @param joined the names of the added instances
     * @param left the names of the removed instances
     * @param instances the current number of instances
     */
    record Changed(String source, String joined, String left, int instances) implements PoolEvent {
        @Override
        public Kind kind() {
            return Kind.POOL_CHANGED;
        }

        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public void fields(Fields to) {
            to.put("source", source);
            to.put("joined", joined);
            to.put("left", left);
            to.put("instances", instances);
        }
    }

    /**
     * The list that supplies the instances could not be refreshed, or was empty.
     *
     * @param source the list
     * @param failure the cause
     */
    record Unread(String source, Throwable failure) implements PoolEvent {
        @Override
        public Kind kind() {
            return Kind.POOL_UNREAD;
        }

        @Override
        public @Nullable ClassLoader loader() {
            return null;
        }

        @Override
        public void fields(Fields to) {
            to.put("source", source);
            to.put("failure", LogFormat.failure(failure));
        }
    }

    /**
     * Fewer instances are in use than the required minimum, so ejected instances receive calls as well.
     *
     * @param site the field
     * @param instances how many instances there are
     * @param required the percentage of instances that must be in use
     */
    record Panicked(Site site, int instances, int required) implements PoolEvent {
        @Override
        public Kind kind() {
            return Kind.POOL_PANICKED;
        }

        @Override
        public @Nullable ClassLoader loader() {
            return site.owner().getClassLoader();
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("instances", instances);
            to.put("requiredPercent", required);
        }
    }
}
