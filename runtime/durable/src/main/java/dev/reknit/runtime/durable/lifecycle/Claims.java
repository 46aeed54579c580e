package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.FormerNameResolver;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Which live object has which identity in a store. Two would each save what the other does not know, so a second one is
 * refused, and never the first fenced: that may be the one that all threads use. Whether somebody still uses it, only
 * the garbage collector can tell.
 *
 * <p>What is known of an object refers to much of its state, so here it is referred to weakly: the object itself keeps
 * it. While a changed object has to be saved, its {@link Checkpointer} keeps both. Safe for use by several threads.
 */
public final class Claims {

    private final FormerNameResolver resolver;
    private final Map<Identity, WeakReference<DurableObject>> durables = new ConcurrentHashMap<>();

    /** Identities of objects that are being deleted for good, with what completes when others may have them. */
    private final Map<Identity, CompletableFuture<@Nullable Void>> deleted = new ConcurrentHashMap<>();

    private final ReferenceQueue<DurableObject> collected = new ReferenceQueue<>();

    private final class Claim extends WeakReference<DurableObject> {
        private final Identity identity;

        Claim(DurableObject durable) {
            super(durable, collected);
            identity = durable.identity();
        }
    }

    Claims(FormerNameResolver resolver) {
        this.resolver = resolver;
    }

    /**
     * Gives an object its identity.
     *
     * @return the identity of the object that has it and may still be used; null if there is none any more
     */
    public @Nullable Identity claim(DurableObject durable) {
        Identity holder = take(durable);
        if (holder != null && Activation.of(holder) == null && isReleased(holder)) {
            holder = take(durable);
        }
        CompletableFuture<@Nullable Void> deletion = deleted.get(durable.identity());
        if (holder != null && deletion != null) {
            deletion.join();
            return claim(durable);
        }
        // A deletion may have ended meanwhile.
        return holder == null ? null : take(durable);
    }

    /** Null if the object has its identity now; else who keeps it from that, perhaps one that is being deleted. */
    private @Nullable Identity take(DurableObject durable) {
        Identity own = durable.identity();
        for (String each : durable.type().formerNames()) {
            if (alive(own.named(each)) != null) {
                return own.named(each);
            }
        }
        Identity successor = resolver.successor(own);
        if (successor != null && alive(successor) != null) {
            return successor;
        }
        for (Object each = collected.poll(); each != null; each = collected.poll()) {
            durables.remove(((Claim) each).identity, each);
        }
        Activation activation = Activation.of(own);
        WeakReference<DurableObject> mine = new Claim(durable);
        WeakReference<DurableObject> there = durables.compute(own, (identity, other) -> {
            DurableObject living = other == null || isGone(other) ? null : other.get();
            Object front = living == null ? null : living.context().front();
            boolean isFree = living == null
                    || front == null
                    || ((activation == null || activation.replacesProvisional())
                            && living.origin().givesWay(durable));
            if (!isFree && activation != null && front != null && !deleted.containsKey(identity)) {
                activation.lostTo(front);
            }
            if (!isFree || deleted.containsKey(identity)) {
                return other;
            }
            if (living != null) {
                living.context().holdsIdentity(false);
            }
            durable.context().holdsIdentity(true);
            return mine;
        });
        return there == mine ? null : own;
    }

    /**
     * Whether nobody refers to an object any more. What it has unsaved is saved before, since for that it is held. This
     * thread must not refer to it meanwhile.
     */
    private boolean isReleased(Identity identity) {
        return isSaved(identity) && Collector.hasTaken(() -> isGone(durables.get(identity)));
    }

    private boolean isSaved(Identity identity) {
        DurableObject durable = alive(identity);
        return durable == null
                || UndoLog.current() == null
                        && !durable.lock().isHeldByCurrentThread()
                        && durable.checkpointer().unpin();
    }

    private static boolean isGone(@Nullable WeakReference<DurableObject> reference) {
        if (reference == null || reference.refersTo(null)) {
            return true;
        }
        DurableObject durable = reference.get();
        return durable == null || durable.context().isGone();
    }

    /** The one that has an identity and is alive; null if none is. */
    public @Nullable DurableObject alive(Identity identity) {
        WeakReference<DurableObject> reference = durables.get(identity);
        DurableObject durable = reference == null ? null : reference.get();
        return durable == null || durable.context().isGone() ? null : durable;
    }

    /** An object gives up its identity, or was not constructed after all. */
    public void leave(DurableObject durable) {
        durable.context().holdsIdentity(false);
        durables.computeIfPresent(durable.identity(), (identity, there) -> there.refersTo(durable) ? null : there);
    }

    /**
     * Keeps identities from being claimed, and gives those who have them.
     *
     * @return the objects that are alive or are being constructed
     */
    List<DurableObject> keep(Collection<Identity> identities) {
        CompletableFuture<@Nullable Void> free = new CompletableFuture<>();
        List<DurableObject> alive = new ArrayList<>();
        for (var other = reserve(identities, free); other != null; other = reserve(identities, free)) {
            other.join();
        }
        for (Identity each : identities) {
            WeakReference<DurableObject> reference = durables.compute(each, (identity, there) -> there);
            DurableObject durable = reference == null ? null : reference.get();
            if (durable != null) {
                alive.add(durable);
            }
        }
        return alive;
    }

    /** Reserves all identities; or none, and returns the deletion that has one of them. */
    private synchronized @Nullable CompletableFuture<@Nullable Void> reserve(
            Collection<Identity> identities, CompletableFuture<@Nullable Void> free) {
        for (Identity each : identities) {
            CompletableFuture<@Nullable Void> other = deleted.get(each);
            if (other != null) {
                return other;
            }
        }
        identities.forEach(each -> deleted.put(each, free));
        return null;
    }

    /**
     * Lets identities be claimed again, by objects that have nothing of those before. An object that could not be
     * closed keeps its own.
     */
    synchronized void free(Collection<Identity> identities) {
        Set<CompletableFuture<@Nullable Void>> free = new HashSet<>();
        for (Identity each : identities) {
            if (deleted.containsKey(each)) {
                DurableObject durable = alive(each);
                if (durable == null || durable.context().state() == ObjectState.CLOSED) {
                    durables.remove(each);
                }
                free.add(deleted.remove(each));
            }
        }
        free.forEach(each -> each.complete(null));
    }

    /** Those whose objects are alive. */
    List<DurableObject> all() {
        sweep();
        List<DurableObject> all = new ArrayList<>();
        for (WeakReference<DurableObject> each : durables.values()) {
            DurableObject durable = each.get();
            if (durable != null) {
                all.add(durable);
            }
        }
        return all;
    }

    private void sweep() {
        durables.values().removeIf(Claims::isGone);
    }
}
