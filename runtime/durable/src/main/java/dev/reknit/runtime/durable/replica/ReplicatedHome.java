package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.lifecycle.ReachabilityCheck;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The objects of a replicated store, of which every member of a cluster has an instance. It holds no state. */
public final class ReplicatedHome implements ObjectHome {
    private final ReplicatedStore store;
    private final Environment environment;
    private final ObjectAssembly assembly;

    public ReplicatedHome(ReplicatedStore store, Environment environment, ObjectAssembly assembly) {
        this.store = store;
        this.environment = environment;
        this.assembly = assembly;
    }

    /**
     * Joins a new instance to the store. Returns null on success, and the identity if a container has constructed the
     * instance while another is live. If the application constructs a second instance, the store throws instead.
     */
    @Override
    public @Nullable Identity admit(NewObject object) {
        Identity identity = object.identity();
        if (!object.byContainer()) {
            freeIdentity(identity);
        } else if (find(identity) != null) {
            return identity;
        }
        // The store calls back only if this process has used a local store for the class before it joined the cluster.
        store.before(identity.member(), localStore -> recoverFrom(localStore, object));
        store.join(ReplicatedObject.construct(object.self(), object.type(), identity, store, environment));
        return null;
    }

    /** Returns the live instance of an object, or null. */
    private @Nullable ReplicatedObject find(Identity identity) {
        return (ReplicatedObject) store.replica(identity.member());
    }

    /** Tries to free an identity from its <i>holder</i>, the instance that has joined the store under it. */
    private void freeIdentity(Identity identity) {
        Member member = identity.member();
        boolean isResolved = releaseOrReuseHolder(identity);
        if (!isResolved) {
            store.vacate(member); // Lets the holder go if its object was removed, or if nothing else refers to it.
            // Runs the garbage collector, in case the holder is unreachable. If the holder stays, join() throws.
            if (identity.key() != null) {
                boolean _ = ReachabilityCheck.hasTaken(() -> store.replica(member) == null);
            }
        }
    }

    /**
     * Deals with the holder of an identity, if there is one. Returns false if it is still in the way. A separate
     * method, so that no reference to the holder stays on the stack during the garbage collection.
     */
    private boolean releaseOrReuseHolder(Identity identity) {
        ReplicatedObject holder = find(identity);
        Activation activation = Activation.of(identity);
        if (holder == null) {
            return true;
        }
        if (holder.isProvisional()) { // A container has constructed the holder, and nothing has used it.
            holder.release();
            return true;
        }
        if (activation != null) { // Checkpoints.get is constructing the new instance, and returns the holder instead.
            activation.lostTo(holder.self());
            return true;
        }
        return false;
    }

    /** Loads an object's state from the local store that was used before the cluster, if that store has a state. */
    private void recoverFrom(Store before, NewObject object) {
        DurableClass type = object.type();
        DurableStore local =
                DurableStore.open(type.store() + " before", before, environment, OtherStores.NONE, Compactor::new);
        try {
            DurableObject durable = assembly.assemble(new NewObject(object.self(), type, object.identity()), local);
            List<String> formerNames = local.contents().resolver().begin(object.identity(), type.formerNames());
            if (local.context().hasAnythingOf(object.identity())) {
                // Fill the instance as a local object, and then detach it from the local store.
                durable.listen(formerNames);
                durable.recover(object.self());
                durable.close();
                durable.unsaved().table().changeTracker().retire(); // The replicated object may now track the parts.
            }
        } finally {
            local.close();
        }
    }

    @Override
    public @Nullable Object reusable(Identity identity, boolean replacesProvisional) {
        ReplicatedObject replica = find(identity);
        return replica == null || (replica.isProvisional() && replacesProvisional) ? null : replica.self();
    }

    @Override
    public @Nullable CachedObject adopt(Object object, Identity identity, Object key, Function<Object, ?> factory) {
        ReplicatedObject replica = ReplicatedObject.of(object);
        if (replica == null || !replica.member().equals(identity.member())) {
            return null;
        }
        replica.obtainedByKey(key, factory);
        return new Cached(replica);
    }

    private record Cached(ReplicatedObject replica) implements CachedObject {
        @Override
        public Object object() {
            return replica.self();
        }

        @Override
        public boolean isClosed() {
            return replica.isClosed();
        }

        @Override
        public long stateBytes() {
            return replica.stateBytes();
        }

        @Override
        public void requested(Object key, Function<Object, ?> factory) {
            replica.obtainedByKey(key, factory);
        }
    }

    /** An object under a former name exists too: its calls fail with the advice to keep that name. */
    @Override
    public boolean exists(DurableClass type, Identity identity) {
        return type.identities(identity.key()).stream().anyMatch(each -> store.exists(each.member()));
    }

    @Override
    public List<String> keys(DurableClass type, @Nullable String after, int limit) {
        return store.keys(type.name(), after, limit);
    }

    @Override
    public SortedSet<String> keys(DurableClass type) {
        SortedSet<String> keys = new TreeSet<>();
        for (var each : store.objects()) {
            if (each.key() != null
                    && (each.name().equals(type.name()) || type.formerNames().contains(each.name()))) {
                keys.add(each.key());
            }
        }
        return keys;
    }

    /** A replicated class cannot have an outbox. */
    @Override
    public List<String> undelivered(DurableClass type, @Nullable String after, int limit) {
        return List.of();
    }

    @Override
    public boolean hasOtherWriters() {
        return true;
    }

    @Override
    public boolean remove(DurableClass type, Identity identity) {
        return store.remove(List.of(identity.member()), /* erase= */ false);
    }

    @Override
    public void delete(List<Identity> identities) {
        boolean _ = store.remove(identities.stream().map(Identity::member).toList(), /* erase= */ true);
    }
}
