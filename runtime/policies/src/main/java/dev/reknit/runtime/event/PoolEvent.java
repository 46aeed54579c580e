package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;

/** Events about the pool of a {@link dev.reknit.Redundant} field as a whole. */
public sealed interface PoolEvent extends Event {
    /**
     * Instances have joined or left, since the list that they are from has changed.
     *
     * @param source the list
     * @param joined the names that are new
     * @param left the names that are gone
     * @param instances how many there are now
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
     * The list that instances are from could not be read again, or was empty.
     *
     * @param source the list
     * @param failure why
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
            to.put("failure", Fields.describe(failure));
        }
    }

    /**
     * Fewer instances are in use than must be, so ejected ones get calls as well.
     *
     * @param site the field
     * @param instances how many instances there are
     * @param required the share of them that must be in use, in percent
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
