package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.context.DurableClass;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the objects that may have outbox messages in the store of one process. */
record PassiveOutboxes(DurableStore store) implements OutboxSweep.Source {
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
    public String toString() {
        return store.store().toString();
    }
}
