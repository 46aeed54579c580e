package dev.reknit.runtime.durable.outbox;

import dev.reknit.runtime.durable.Delivered;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.journal.records.JournaledMethods;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The fields of a durable class that hold an {@link Outbox}. Immutable. */
public final class OutboxFields {
    private static final ClassValue<AtomicReference<@Nullable OutboxFields>> BY_CLASS = new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable OutboxFields> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    };

    private final Class<?> type;
    /** The getters, by the names of their fields. */
    private final Map<String, MethodHandle> outboxes;

    private OutboxFields(MethodHandles.Lookup lookup) {
        this.type = lookup.lookupClass();
        this.outboxes = find(lookup);
    }

    /**
     * Finds the outboxes of a class, and returns its journaled methods together with the built-in methods that record
     * deliveries.
     *
     * @throws IllegalStateException if a field is not allowed
     */
    public static JournaledMethods register(MethodHandles.Lookup lookup, JournaledMethods methods) {
        OutboxFields fields = new OutboxFields(lookup);
        BY_CLASS.get(fields.type).set(fields);
        return fields.isEmpty() ? methods : Delivered.addTo(methods);
    }

    /** Returns the fields that were {@linkplain #register registered} for a durable class. */
    public static OutboxFields of(DurableClass type) {
        return Objects.requireNonNull(BY_CLASS.get(type.type()).get());
    }

    private static Map<String, MethodHandle> find(MethodHandles.Lookup lookup) {
        Map<String, MethodHandle> found = new LinkedHashMap<>();
        for (Field field : ClassFields.of(lookup.lookupClass())) {
            if (field.getType() != Outbox.class) {
                continue;
            }
            if (!Modifier.isFinal(field.getModifiers()) || Modifier.isStatic(field.getModifiers())) {
                throw new IllegalStateException(
                        field + " is an outbox; allowed: a final field that the constructor sets, so that it"
                                + " has a handler after recovery");
            }
            if (found.put(field.getName(), DurableClass.getter(field, lookup)) != null) {
                throw new IllegalStateException(
                        field + " is an outbox, and a subclass has one of that name; give one of them another name");
            }
        }
        return found;
    }

    public boolean isEmpty() {
        return outboxes.isEmpty();
    }

    /** Passes each outbox of an object to an action, with the name of its field. */
    public void forEach(Object object, BiConsumer<Outbox<?>, String> action) {
        outboxes.keySet().forEach(field -> action.accept(get(object, field), field));
    }

    public boolean hasMessages(Object object) {
        return outboxes.keySet().stream().anyMatch(field -> get(object, field).size() > 0);
    }

    /**
     * Returns the outbox in a field of an object. If the field was renamed and the object has only one outbox, returns
     * that outbox.
     */
    public Outbox<?> get(Object object, String field) {
        MethodHandle getter = outboxes.get(field);
        if (getter == null && outboxes.size() == 1) {
            getter = outboxes.values().iterator().next();
        }
        if (getter == null) {
            throw new IllegalStateException("there is no outbox " + field + " in " + type.getName()
                    + " any more, and there are " + outboxes.keySet() + "; give the field its old name");
        }
        try {
            return (Outbox<?>) getter.invoke(object);
        } catch (Throwable impossible) {
            throw new IllegalStateException(
                    "the outbox " + field + " of " + type.getName() + " cannot be read", impossible);
        }
    }
}
