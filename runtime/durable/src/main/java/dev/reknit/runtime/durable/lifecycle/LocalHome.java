package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.context.DurableClass;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The objects of a store that belongs to this process. */
public final class LocalHome extends StoreHome {
    private final DurableStore store;
    private final ObjectAssembly assembly;

    public LocalHome(DurableStore store, ObjectAssembly assembly) {
        this.store = store;
        this.assembly = assembly;
    }

    public DurableStore store() {
        return store;
    }

    @Override
    public @Nullable Identity admit(NewObject object) {
        store.throttle();
        return store.admit(assembly.assemble(object, store), object, store.claims()::claim);
    }

    @Override
    public @Nullable DurableObject find(Identity identity) {
        return store.claims().alive(identity);
    }

    @Override
    public boolean exists(DurableClass type, Identity identity) {
        return type.identities(identity.key()).stream().anyMatch(store.contents()::has);
    }

    @Override
    public List<String> keys(DurableClass type, @Nullable String after, int limit) {
        return type.page(after, limit, from -> store.contents().keysAfter(from, limit));
    }

    @Override
    public List<String> undelivered(DurableClass type, @Nullable String after, int limit) {
        store.store().checkAvailable();
        return store.store().isStandby()
                ? List.of()
                : type.page(after, limit, from -> store.contents().withMessages(from, limit));
    }

    @Override
    public boolean hasOtherWriters() {
        return false;
    }

    @Override
    public boolean remove(DurableClass type, Identity identity) {
        return new Removal(store, type.identities(identity.key())).run();
    }

    @Override
    public void delete(List<Identity> identities) {
        store.delete(identities);
    }

    @Override
    public Stream<DurableStore> stores() {
        return Stream.of(store);
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public boolean isClosed() {
        return store.isClosed();
    }

    @Override
    public String toString() {
        return store.store().toString();
    }
}
