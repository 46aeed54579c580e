package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.journal.commands.JournalGate.JournaledCall;
import dev.reknit.runtime.journal.records.JournaledMethods;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The journaled methods that record the outcomes of deliveries. Each durable class with an {@link Outbox} has these
 * methods in addition to its own. An annotated method declares the journal entry; the static method of the same name
 * implements it.
 *
 * @hidden Internal; not part of the API.
 */
@Checkpointed
public abstract class Delivered {
    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final Operation DELIVERED = Operation.of("delivered", String.class);
    private static final Operation FAILED = Operation.of("failed", String.class);
    private static final Operation DEAD = Operation.of("dead", String.class, String.class, String.class);
    private static final Operation RETRIED = Operation.of("retried", String.class, String.class);
    private static final Operation DROPPED = Operation.of("dropped", String.class, String.class);

    private Delivered() {}

    /** Adds the delivery methods to the journaled methods of a class. */
    public static JournaledMethods addTo(JournaledMethods methods) {
        List.of(DELIVERED, FAILED, DEAD, RETRIED, DROPPED).forEach(each -> methods.and(each.method, each.call));
        return methods;
    }

    @Journaled(name = "reknit.delivered")
    abstract void delivered(String outbox);

    static boolean delivered(Object owner, String outbox) {
        return DELIVERED.run(owner, Outbox::removeNext, outbox);
    }

    @Journaled(name = "reknit.failed")
    abstract void failed(String outbox);

    static boolean failed(Object owner, String outbox) {
        return FAILED.run(owner, Outbox::countFailure, outbox);
    }

    @Journaled(name = "reknit.dead")
    abstract void dead(String outbox, String id, String failure);

    static boolean dead(Object owner, String outbox, String id, String failure) {
        return DEAD.run(owner, it -> it.moveToDeadLetters(id, failure), outbox, id, failure);
    }

    @Journaled(name = "reknit.retried")
    abstract void retried(String outbox, String id);

    static boolean retried(Object owner, String outbox, String id) {
        return RETRIED.run(owner, it -> it.resolve(id, /* retries= */ true), outbox, id);
    }

    @Journaled(name = "reknit.dropped")
    abstract void dropped(String outbox, String id);

    static boolean dropped(Object owner, String outbox, String id) {
        return DROPPED.run(owner, it -> it.resolve(id, /* retries= */ false), outbox, id);
    }

    /** One delivery method: its annotated declaration, the implementation that a replay calls, and its gate. */
    private record Operation(Method method, MethodHandle call, JournalGate gate) {
        static Operation of(String name, Class<?>... parameters) {
            MethodType declared = MethodType.methodType(void.class, parameters);
            try {
                MethodHandle call = LOOKUP.findStatic(
                        Delivered.class, name, MethodType.methodType(boolean.class, Object.class, parameters));
                return new Operation(
                        Delivered.class.getDeclaredMethod(name, parameters),
                        MethodHandles.dropReturn(call),
                        JournalGate.create(LOOKUP, name, declared.toMethodDescriptorString()));
            } catch (ReflectiveOperationException impossible) {
                throw new AssertionError(impossible);
            }
        }

        /** Changes the outbox that the first argument names, as a journaled call on its owner. */
        boolean run(Object owner, Predicate<Outbox<?>> change, String... values) {
            JournaledCall running = gate.open(owner);
            boolean changed;
            try {
                StateWriter arguments = running.arguments();
                if (arguments != null) { // The call is logged as a command.
                    for (String each : values) {
                        arguments.putReference(each);
                    }
                    running.written();
                }
                changed = change.test(OutboxFields.of(Objects.requireNonNull(DurableObject.of(owner))
                                .context()
                                .type())
                        .get(owner, values[0]));
            } catch (Throwable failure) {
                running.failed(failure);
                throw failure;
            }
            running.succeeded(null);
            return changed;
        }
    }
}
