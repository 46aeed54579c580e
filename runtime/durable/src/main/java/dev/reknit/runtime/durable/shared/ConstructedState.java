package dev.reknit.runtime.durable.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Ephemeral;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateImage;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resets an object before it is reloaded, because recovery expects a newly constructed object. For example, a transient
 * field may cache a value of the old state. Thread-safe.
 */
final class ConstructedState {
    private static final ClassValue<List<Field>> UNSAVED = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
                OpenPackages.share(each);
                Stream.of(each.getDeclaredFields())
                        .filter(ConstructedState::isUnsaved)
                        .forEach(fields::add);
            }
            fields.forEach(each -> each.setAccessible(true));
            return fields;
        }
    };

    private final Object self;

    @GuardedBy("this")
    private final List<Field> fields;

    private final @Nullable Object[] initial;

    /**
     * The field values immediately after the first recovery; null before that recovery, and again after the factory has
     * returned.
     */
    @GuardedBy("this")
    private @Nullable Object @Nullable [] recovered;

    /** The indexes of the initial collections that each construction creates empty; null until that is needed. */
    @GuardedBy("this")
    private @Nullable BitSet createdEmpty;

    private final Supplier<@Nullable Object> construction;

    /** An image of the constructed state, since a log of commands may begin at that state, without a checkpoint. */
    private final @Nullable StateImage image;

    /** @param construction creates another instance that is not durable, or returns null */
    ConstructedState(DurableObject durable, Object self, Supplier<@Nullable Object> construction) {
        this.self = self;
        this.construction = construction;
        this.fields = UNSAVED.get(durable.type().type());
        this.initial = read(self);
        this.image = !durable.type().logsEffects()
                ? StateImage.of(self, durable.context().types())
                : null;
    }

    private static boolean isUnsaved(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0
                && !field.isSynthetic()
                && !field.getName().startsWith(GuardedMethod.BODY_PREFIX)
                && (Modifier.isTransient(field.getModifiers()) || field.isAnnotationPresent(Ephemeral.class));
    }

    synchronized void constructorReturned() {
        recovered = read(self);
    }

    /** Keeps the values that the factory has injected after the constructor. */
    synchronized void factoryReturned() {
        @Nullable Object[] now = read(self);
        for (int i = 0; recovered != null && i < now.length; i++) {
            if (fields.get(i).getType().isPrimitive()
                    ? !Objects.equals(now[i], recovered[i])
                    : now[i] != recovered[i]) {
                initial[i] = now[i];
            }
        }
        recovered = null;
    }

    void restore() {
        resetUnsavedFields();
        if (image != null) {
            image.fill(self);
        }
    }

    synchronized void resetUnsavedFields() {
        factoryReturned();
        try {
            for (int i = 0; i < initial.length; i++) {
                fields.get(i).set(self, initial[i]);
                if (sizeOf(initial[i]) > 0 && isCreatedEmpty(i)) {
                    clear(initial[i]);
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Asks a second construction, because a collection that was passed in may belong to others too. */
    @GuardedBy("this")
    private boolean isCreatedEmpty(int field) {
        Object other = createdEmpty == null ? construction.get() : null;
        if (other != null) {
            @Nullable Object[] values = read(other);
            createdEmpty = new BitSet();
            for (int i = 0; i < values.length; i++) {
                createdEmpty.set(i, values[i] != initial[i] && sizeOf(values[i]) == 0);
            }
        }
        return createdEmpty != null && createdEmpty.get(field);
    }

    /** Returns -1 for anything but a collection or map. */
    private static int sizeOf(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map.size() : value instanceof Collection<?> some ? some.size() : -1;
    }

    private static void clear(@Nullable Object value) {
        try {
            if (value instanceof Map<?, ?> map) {
                map.clear();
            } else if (value instanceof Collection<?> collection) {
                collection.clear();
            }
        } catch (UnsupportedOperationException view) {
            // An unmodifiable view follows the collection behind it.
        }
    }

    /** Returns the final transient collections of a class that nothing resets, although they may be caches. */
    static List<String> neverReset(Class<?> type) {
        List<String> names = new ArrayList<>();
        for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                int modifiers = field.getModifiers() & (Modifier.STATIC | Modifier.FINAL | Modifier.TRANSIENT);
                if (modifiers == (Modifier.FINAL | Modifier.TRANSIENT)
                        && !field.isAnnotationPresent(Ephemeral.class)
                        && (Map.class.isAssignableFrom(field.getType())
                                || Collection.class.isAssignableFrom(field.getType()))) {
                    names.add(each.getName() + '.' + field.getName());
                }
            }
        }
        return Settling.of(type).asks() ? List.of() : names;
    }

    @GuardedBy("this")
    private @Nullable Object[] read(Object instance) {
        @Nullable Object[] values = new Object[fields.size()];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = fields.get(i).get(instance);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return values;
    }
}
