package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.view.PoolView;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * Controls the members behind a {@link Redundant} field of one object. Changes last until the process ends.
 * Thread-safe.
 *
 * <pre>{@code
 * Pool.of(mirror).drain("north");
 * }</pre>
 */
public final class Pool {
    private final Group group;

    Pool(Group group) {
        this.group = group;
    }

    /**
     * Returns the pool behind the value of a field.
     *
     * @throws IllegalArgumentException if the value is not that of a {@code @Redundant} field
     */
    public static Pool of(Object value) {
        if (value instanceof PoolProxy proxy) {
            return new Pool(proxy.group);
        }
        if (value != null
                && Proxy.isProxyClass(value.getClass())
                && Proxy.getInvocationHandler(value) instanceof Group group) {
            return new Pool(group);
        }
        throw new IllegalArgumentException(
                (value == null ? "null" : value.getClass().getName())
                        + " is not a pool; pass the value of a @Redundant field of a woven class");
    }

    /** Returns the members with their ids and states; empty if the source cannot be read. */
    public List<PoolView.Member> members() {
        return group.view(Environment.current().clock().nanoTime()).members();
    }

    /**
     * Sends no new calls to a member, even if all others fail. Running calls finish, and the member stays open. It is
     * still drained if it leaves and returns with the same id.
     *
     * @throws IllegalArgumentException if no member has this id
     * @throws IllegalStateException if it is the last member that is not drained
     */
    public void drain(String id) {
        if (!group.routing().drain(id, rosterWith(id))) {
            throw new IllegalStateException(
                    id + " is the last member of " + group + " in service; resume another first");
        }
        group.rerouted();
    }

    /**
     * Returns a drained member to service.
     *
     * @throws IllegalArgumentException if the id is neither drained nor that of a member
     */
    public void resume(String id) {
        if (group.routing().resume(id)) {
            group.rerouted();
        } else {
            rosterWith(id); // Throws if the id is unknown.
        }
    }

    /**
     * Sends all calls to one member first while it is healthy and not drained. Votes are not affected.
     *
     * @throws IllegalArgumentException if no member has this id
     */
    public void prefer(String id) {
        rosterWith(id);
        group.routing().prefer(id);
        group.rerouted();
    }

    /** Lets the strategy choose again. */
    public void clearPreference() {
        group.routing().prefer(null);
        group.rerouted();
    }

    /** Stops probing permanently. From then on, only calls determine the health of members. */
    public void stopProbes() {
        group.prober().stop();
    }

    private Roster rosterWith(String id) {
        Roster roster = group.readRoster();
        List<String> ids = roster == null
                ? List.of()
                : roster.records().stream().map(MemberRecord::name).toList();
        if (roster == null || !ids.contains(id)) {
            throw new IllegalArgumentException(group + " has no member " + id + "; use one of " + ids);
        }
        return roster;
    }
}
