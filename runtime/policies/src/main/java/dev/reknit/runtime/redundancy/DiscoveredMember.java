package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** An instance that {@link Members} created. It is closed after its last reference is released. Thread-safe. */
final class DiscoveredMember {
    /** How long a member stays open if it may be in use outside the calls of a pool. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Object instance;
    private final MemberId id;
    private final Environment environment;

    /** The reference count: one reference for the member list, and one for each running call of any pool. */
    private final AtomicInteger references = new AtomicInteger(1);

    private final boolean owned;
    private volatile boolean pooled;
    private volatile boolean lends;

    DiscoveredMember(Object instance, MemberId id, boolean owned, Environment environment) {
        this.instance = instance;
        this.id = id;
        this.owned = owned && instance instanceof AutoCloseable;
        this.environment = environment;
    }

    Object instance() {
        return instance;
    }

    MemberId id() {
        return id;
    }

    /**
     * Returns whether this object is responsible for closing the instance, in which case its running calls must be
     * counted.
     */
    boolean isOwned() {
        return owned;
    }

    /**
     * Records that a pool uses this member and counts the calls to it.
     *
     * @param lendsResources whether results such as connections outlive those calls
     */
    void joinPool(boolean lendsResources) {
        pooled = true;
        if (lendsResources) {
            lends = true;
        }
    }

    /** Adds a reference; returns false if the member is closed. */
    boolean acquire() {
        return !owned || references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /**
     * Releases the reference held by a call. If it was the last reference, the instance is closed on the scheduler,
     * because closing may block.
     */
    void release() {
        if (owned && references.decrementAndGet() == 0) {
            environment.scheduler().schedule(0, this::close);
        }
    }

    /** Releases the reference held by the member list. */
    void retire(boolean withGrace) {
        if (owned && withGrace && (lends || !pooled)) {
            environment.scheduler().schedule(GRACE_NANOS, () -> retire(false));
        } else if (owned && references.decrementAndGet() == 0) {
            close();
        }
    }

    private void close() {
        try {
            ((AutoCloseable) instance).close();
        } catch (Exception failure) {
            environment.publish(RuntimeCode.MEMBER_CLOSE_FAILED.with(id.name(), failure));
        }
    }
}
