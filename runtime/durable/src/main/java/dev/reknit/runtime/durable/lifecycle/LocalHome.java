package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link ObjectHome} for a store that only this process uses. */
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
        store.completeRemovalOf(object.identity()); // A transaction may have removed its predecessor.
        store.throttle(); // May wait for a compaction.
        return store.admit(assembly.assemble(object, store), object, store.liveObjects()::claim);
    }

    @Override
    public @Nullable DurableObject find(Identity identity) {
        return store.liveObjects().alive(identity);
    }

    @Override
    public boolean exists(DurableClass type, Identity identity) {
        return type.identities(identity.key()).stream().anyMatch(store.contents()::hasState);
    }

    @Override
    public boolean mayChangeKeys(DurableClass type) {
        return store.liveObjects().all().stream()
                .filter(each ->
                        each.lock().isHeldByTransaction() && !each.lock().isHeldByCurrentThread())
                .filter(each -> each.identity().name().equals(type.name()))
                .anyMatch(each -> each.context().isRemovedInTransaction() || !exists(type, each.identity()));
    }

    @Override
    public List<String> keys(DurableClass type, @Nullable String after, int limit) {
        if (UndoLog.isOutside()) {
            store.tryCompleteRemovals();
        }
        // An unsaved object is pinned in memory until the index has it. Read the pins first, so that none is missed.
        List<String> unsaved = store.context().pins().keySet().stream()
                .filter(each -> each.identity().name().equals(type.name()) && each.hasChangesToSave())
                .map(each -> Objects.requireNonNull(each.identity().key()))
                .filter(each -> after == null || each.compareTo(after) > 0)
                .toList();
        List<String> saved = type.page(after, limit, from -> store.contents().keysAfter(from, limit));
        store.context().reportDamagedPacks();
        return unsaved.isEmpty()
                ? saved
                : Stream.concat(unsaved.stream(), saved.stream())
                        .sorted()
                        .distinct()
                        .limit(limit)
                        .toList();
    }

    /** Returns a page of the keys whose objects may have outbox messages. A standby store delivers none. */
    @Override
    public List<String> undelivered(DurableClass type, @Nullable String after, int limit) {
        store.storage().checkAvailable();
        return store.storage().isStandby()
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
    public boolean removeInTransaction(Identity identity, AtomicUnit unit, Supplier<@Nullable Object> find) {
        for (Object object = find.get(); object != null; object = find.get()) {
            unit.lock(object, unit.site());
            DurableObject durable = Objects.requireNonNull(DurableObject.of(object));
            if (durable.context().state() != ObjectState.CLOSED || store.isClosed()) {
                RemovalUndo.note(Objects.requireNonNull(UndoLog.current()), durable);
                return true;
            }
            // Another thread has removed the object while this thread waited for the lock.
        }
        return false;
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
    public void beginDrain(GracePeriod grace) {
        store.beginDrain(grace);
    }

    @Override
    public void drain(GracePeriod grace) {
        store.drain(grace);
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
        return store.storage().toString();
    }
}
