package dev.reknit.runtime.durable.registry;

import dev.reknit.FormerNames;
import dev.reknit.Replicated;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.fields.DeclaredField;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out how to construct a temporary instance of a replicated object, which replays its calls. */
public final class StandInFactories {
    private StandInFactories() {}

    /** Constructs an instance from the text of its key, which is null for a class without one. */
    @FunctionalInterface
    public interface Factory {
        Object construct(@Nullable String key) throws ReflectiveOperationException;
    }

    /**
     * Returns a factory whose instances equal those of the application; null if that is not certain. It is certain for
     * a registered factory, and for a sole constructor that takes only the key, unless fields may be injected later.
     */
    public static @Nullable Factory of(Durables durables, DurableClass durable) {
        Class<?> type = durable.type();
        Class<?> keyType = DurableClass.keyType(type);
        KeyedObjects keyed = durables.keyedIfUsed(type);
        if (keyType != null && keyed != null && keyed.hasFactory()) {
            return key -> keyed.construct(KeyConstructors.parse(keyType, Objects.requireNonNull(key)));
        }
        long constructors = Stream.of(type.getDeclaredConstructors())
                .filter(each -> !each.isSynthetic())
                .count();
        Constructor<?> constructor = constructors == 1 ? KeyConstructors.of(type) : null;
        if (constructor == null || mayUseInjectedFields(type)) {
            return null;
        }
        return key -> key == null || keyType == null
                ? constructor.newInstance()
                : constructor.newInstance(KeyConstructors.parse(keyType, key));
    }

    /**
     * Returns whether replayed calls may use fields that are injected after construction. Always false for a
     * {@link Replicated} class, because the build has checked that its journaled methods use only its state.
     */
    private static boolean mayUseInjectedFields(Class<?> type) {
        // A non-final field may be injected if it is not saved, or has any annotation other than @FormerNames.
        return !type.isAnnotationPresent(Replicated.class)
                && ClassFields.of(type).stream()
                        .filter(each ->
                                !each.isSynthetic() && (each.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0)
                        .anyMatch(each -> !DeclaredField.role(each).isSaved()
                                || Stream.of(each.getAnnotations()).anyMatch(any -> !(any instanceof FormerNames)));
    }
}
