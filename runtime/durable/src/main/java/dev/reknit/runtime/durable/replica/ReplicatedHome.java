package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.durable.lifecycle.Collector;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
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

    /** The store itself rejects a second instance that the application has constructed. */
    @Override
    public @Nullable Identity admit(NewObject object) {
        Identity identity = object.identity();
        if (!object.byContainer()) {
            freeIdentity(identity);
        } else if (find(identity) != null) {
            return identity;
        }
        // Recovers from the local store that this process used before it joined the cluster, if there is one.
        store.before(identity.member(), before -> recoverFrom(before, object));
        store.join(ReplicatedObject.construct(object.self(), object.type(), identity, store, environment));
        return null;
    }

    /** Returns the live instance of an object, or null. */
    private @Nullable ReplicatedObject find(Identity identity) {
        return (ReplicatedObject) store.replica(identity.member());
    }

    /** Frees an identity if its holder is removed, unreachable, or provisional: a container's, and still unused. */
    private void freeIdentity(Identity identity) {
        Member member = identity.member();
        if (isHeld(identity)) {
            store.vacate(member);
            // Runs the garbage collector, in case the holder is unreachable.
            boolean unused = identity.key() != null && Collector.hasTaken(() -> store.replica(member) == null);
        }
    }

    /**
     * Returns whether an instance is in the way of a new one. Releases a provisional holder, and passes any other to a
     * running {@code Checkpoints.get}. A separate method, so that no reference to the holder stays on the stack.
     */
    private boolean isHeld(Identity identity) {
        ReplicatedObject holder = find(identity);
        Activation activation = Activation.of(identity);
        if (holder == null) {
            return false;
        }
        if (holder.isProvisional()) {
            holder.release();
            return false;
        }
        if (activation != null) {
            activation.lostTo(holder.self());
            return false;
        }
        return true;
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
                durable.listen(formerNames);
                durable.recover(object.self());
                durable.close();
                durable.unsaved().table().keeper().retire();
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
        boolean unused = store.remove(identities.stream().map(Identity::member).toList(), /* erase= */ true);
    }
}
