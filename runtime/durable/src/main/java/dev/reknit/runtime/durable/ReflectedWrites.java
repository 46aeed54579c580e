package dev.reknit.runtime.durable;

import dev.reknit.runtime.encoding.Audit;
import dev.reknit.runtime.encoding.ObjectTable;
import java.util.function.Consumer;

/** What reflection has written into one state, as far as an {@link Audit} finds it. For whoever has the object's lock. */
final class ReflectedWrites {
    private final UnsavedState state;
    private final Audit audit;
    private final Consumer<Object> found;

    /** Takes who is told of what it finds. */
    ReflectedWrites(UnsavedState state, ObjectTable table, Consumer<Object> found) {
        this.state = state;
        this.audit = new Audit(table);
        this.found = found;
    }

    /** The state is as a checkpoint or its constructor has made it. */
    void begin() {
        look(any -> {});
    }

    /** Tells what was written since the last look. */
    void look() {
        look(found);
    }

    /** The same for any thread, before it is decided that there is nothing to save; does not wait for a long call. */
    void lookBetweenCalls() {
        DurableObject durable = state.durable();
        if (durable.state() == DurableObject.State.READY && !durable.lock().isHeldByCurrentThread()) {
            boolean unused = durable.betweenCalls(() -> {
                look();
                return true;
            });
        }
    }

    private void look(Consumer<Object> to) {
        Object self = state.durable().object();
        boolean unused = self != null
                && state.unmarked().read(() -> {
                    audit.look(self, to);
                    return true;
                });
    }
}
