package dev.reknit.runtime.durable.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.state.fields.DeclaredField;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** An image of the constructed state, since a log of commands may begin at that state, without a checkpoint. */
    private final @Nullable StateImage image;

    ConstructedState(DurableObject durable, Object self) {
        this.self = self;
        this.fields = UNSAVED.get(durable.type().type());
        this.initial = read();
        this.image = !durable.type().logsEffects()
                ? StateImage.of(self, durable.context().types())
                : null;
    }

    private static boolean isUnsaved(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                && !field.isSynthetic()
                && DeclaredField.role(field).isLeftToApplication();
    }

    synchronized void constructorReturned() {
        recovered = read();
    }

    /** Keeps the values that the factory has injected after the constructor. */
    synchronized void factoryReturned() {
        @Nullable Object[] now = read();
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
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /**
     * Returns the transient collections of a new object that keep their contents. Each may be a cache, which would become
     * stale, or a list of listeners, which must stay.
     */
    static List<String> neverReset(Object constructed) {
        Class<?> type = constructed.getClass();
        List<String> names = new ArrayList<>();
        for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (DeclaredField.role(field) == FieldRole.TRANSIENT
                        && (Map.class.isAssignableFrom(field.getType())
                                || Collection.class.isAssignableFrom(field.getType()))
                        && !isNull(field, constructed)) {
                    names.add(each.getName() + '.' + field.getName());
                }
            }
        }
        return Settling.of(type).asks() ? List.of() : names;
    }

    private static boolean isNull(Field field, Object holder) {
        OpenPackages.share(field.getDeclaringClass());
        try {
            return field.trySetAccessible() && field.get(holder) == null;
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @GuardedBy("this")
    private @Nullable Object[] read() {
        @Nullable Object[] values = new Object[fields.size()];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = fields.get(i).get(self);
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
        return values;
    }
}
