package dev.reknit.runtime.durable.check;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the durable classes that would recover a stored object. Initializes only those. Not thread-safe. */
final class Claimants {
    private final Collection<Class<?>> classes;
    private final Function<String, @Nullable Class<?>> loader;
    private final String store;
    private final Map<String, List<DurableClass>> byName = new HashMap<>();

    Claimants(Collection<Class<?>> classes, Function<String, @Nullable Class<?>> loader, String store) {
        this.loader = loader;
        this.classes = classes;
        this.store = store;
    }

    /** Returns the classes whose current or former name is the given one, whatever their store and key. */
    List<DurableClass> named(String name) {
        return byName.computeIfAbsent(
                name,
                _ -> Stream.<Class<?>>concat(classes.stream(), Stream.ofNullable(loader.apply(name)))
                        .distinct()
                        .filter(each -> !Modifier.isAbstract(each.getModifiers()) && DurableClass.isNamed(each, name))
                        .map(Claimants::initialize)
                        .toList());
    }

    private static DurableClass initialize(Class<?> type) {
        try {
            return DurableGate.type(type);
        } catch (LinkageError failure) {
            throw BuildException.notLoaded(type.getName(), failure);
        } catch (IllegalArgumentException unwoven) {
            throw new BuildException(
                    type.getName() + " is not woven, so it would recover nothing. Check the woven classes, or run the"
                            + " check with the application's -javaagent option.",
                    unwoven);
        } catch (IllegalStateException invalid) {
            throw new BuildException(String.valueOf(invalid.getMessage()), invalid);
        }
    }

    /** Returns why a class does not find the stored object with a key, and the remedy; null if it does. */
    @Nullable
    String objection(DurableClass type, @Nullable String key) {
        Class<?> keyType = type.key() == null ? null : DurableClass.keyType(type.type());
        if (!type.store().equals(store)) {
            return type.type().getName() + " uses the store \"" + type.store() + "\", and this one is checked as \""
                    + store + "\". Give the check the name of this store, or restore the attribute store.";
        }
        if ((keyType == null) != (key == null)) {
            return type.type().getName()
                    + (key == null ? " has a @Key now. Remove it." : " no longer has a @Key. Restore it.");
        }
        return keyType == null || key == null || isKey(type, keyType, key)
                ? null
                : "No " + keyType.getName() + " has the stored key. Restore the former "
                        + (keyType.isEnum() ? "constant." : "type of the @Key.");
    }

    /** Returns whether some value of the key type has exactly the stored text. */
    private static boolean isKey(DurableClass type, Class<?> keyType, String key) {
        try {
            return type.text(KeyConstructors.parse(keyType, key)).equals(key);
        } catch (IllegalArgumentException | IndexOutOfBoundsException other) {
            return false;
        }
    }

    /** Returns an instance of a durable class that has only its key, and whose constructor has not run. */
    static Object blank(Class<?> type, @Nullable String key) {
        if (!type.isAnnotationPresent(Checkpointed.class)) {
            throw new StateReadException("The saved state refers to a durable " + type.getName()
                    + ", which is no longer durable. Restore @Checkpointed on the class.");
        }
        Object blank = Instances.blank(type);
        Field field = key == null ? null : SaveableSerializer.keyField(type);
        if (field != null && key != null) {
            field.setAccessible(true);
            Instances.set(field, blank, KeyConstructors.parse(field.getType(), key));
        }
        return blank;
    }
}
