package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.durable.lifecycle.Recovery;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a second instance of a shared object with a committed state, on which {@link CommittedReads} runs getters
 * while the live object is busy. The instance rejects changes.
 */
final class ReadOnlyInstance {
    private ReadOnlyInstance() {}

    /**
     * Constructs an instance, and recovers it from an image.
     *
     * @param factory constructs an instance that does not become durable
     */
    static Object create(SharedHome home, DurableObject live, Image state, Supplier<@Nullable Object> factory) {
        Object[] created = new Object[1];
        try (Environment.Binding here = home.environment().bind()) {
            UndoLog.apart(() -> {
                created[0] = Objects.requireNonNull(factory.get());
                DurableStore store = home.open(live.type(), live.identity(), state);
                load(home.assemble(new NewObject(created[0], live.type(), live.identity()), store), created[0]);
            });
        }
        return created[0];
    }

    /** Recovers an instance without starting to track it or to deliver its messages, and closes it. */
    private static void load(DurableObject reader, Object instance) {
        reader.lock().lock();
        try {
            reader.listen(reader.store()
                    .contents()
                    .resolver()
                    .begin(reader.identity(), reader.type().formerNames()));
            Recovery recovery = new Recovery(reader.calls(), instance);
            recovery.load();
            var _ = recovery.replay();
            if (ObjectCopy.isSaved(reader)) {
                AfterRecoveryStep.recovered(instance); // Runs the @AfterRecovery methods.
            }
        } finally {
            reader.end("it is a copy for reading. Change the object that Checkpoints.get returns");
            reader.lock().unlock();
        }
    }
}
