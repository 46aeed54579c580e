package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.encoding.GraphDecoding;
import dev.reknit.runtime.encoding.GraphEncoding;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.StateOwners;
import dev.reknit.runtime.encoding.StateReadException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The durable objects that another one refers to. What is not alive when that is recovered is constructed from its key. If the program constructs the same one
 * later, as it did when it ran first, that one takes the place of the other everywhere.
 */
final class References implements StateOwners {
    private final DurableObject from;

    References(DurableObject from) {
        this.from = from;
    }

    @Override
    public Object find(Class<?> type, @Nullable String key) {
        Checkpointed said = type.getAnnotation(Checkpointed.class);
        Identity identity = new Identity(said.name().isEmpty() ? type.getName() : said.name(), key);
        Durables durables = Durables.of(from.store().environment());
        DurableObject there = durables.find(said.store(), identity);
        Object object = there == null ? null : there.front();
        if (object == null) {
            object = NestedRecoveries.within(() ->
                    new Activation(identity, false, from.origin().handover() != null).run(() -> make(type, identity)));
            there = DurableObject.of(object);
        }
        if (there == null || !there.identity().equals(identity)) {
            throw new StateReadException("The saved state refers to " + identity
                    + ", but for its key the constructor of " + type.getName() + " creates " + there);
        }
        there.origin().referredToBy(from);
        return object;
    }

    @Override
    public void referredTo(Object object) {
        from.referred().add(object);
    }

    @Override
    public boolean takesOver(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (durable == null
                || durable.measures().changes() > 0
                || durable.store().hasAnythingOf(durable)) {
            return false;
        }
        durable.origin().tookOver();
        return true;
    }

    private Object make(Class<?> type, Identity identity) {
        Constructor<?> constructor = constructor(type);
        if (constructor == null) {
            throw new StateReadException("The saved state refers to " + identity + ", which is not loaded, and " + WHY
                    + ". Construct it before " + from);
        }
        Environment environment = from.store().environment();
        Environment.Binding binding = Environment.current() == environment ? null : environment.bind();
        try {
            KeyedObjects keyed = Durables.of(environment).keyedIfUsed(type);
            Object key = identity.key() == null ? null : value(constructor.getParameterTypes()[0], identity.key());
            Object made = key == null
                    ? constructor.newInstance()
                    : keyed == null ? constructor.newInstance(key) : keyed.construct(key);
            DurableObject durable = DurableObject.of(made);
            if (durable != null) {
                durable.origin().madeForAnother();
            }
            return made;
        } catch (InvocationTargetException thrown) {
            throw new StateReadException(
                    "The saved state refers to " + identity + ", whose constructor throws " + thrown.getCause(),
                    thrown.getCause());
        } catch (ReflectiveOperationException closed) {
            throw new StateReadException(
                    "The saved state refers to " + identity + ", which is not loaded, and cannot be constructed",
                    closed);
        } finally {
            if (binding != null) {
                binding.close();
            }
        }
    }

    /** What is said of a class without {@link #constructor}. */
    static final String WHY = "has no constructor that takes its @Key and nothing else";

    /** The constructor that takes the key and nothing else; null if there is none that can be called. */
    static @Nullable Constructor<?> constructor(Class<?> type) {
        Class<?> key = DurableClass.keyType(type);
        OpenPackages.share(type);
        try {
            Constructor<?> constructor = key == null ? type.getDeclaredConstructor() : type.getDeclaredConstructor(key);
            constructor.setAccessible(true);
            return constructor;
        } catch (ReflectiveOperationException | RuntimeException none) {
            return null;
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // It is an enum.
    static Object value(Class<?> type, String key) {
        if (type.isEnum()) {
            return Enum.valueOf((Class) type, key);
        }
        if (type == UUID.class) {
            return UUID.fromString(key);
        }
        return switch (type.getSimpleName()) {
            case "long", "Long" -> Long.valueOf(key);
            case "int", "Integer" -> Integer.valueOf(key);
            case "short", "Short" -> Short.valueOf(key);
            case "byte", "Byte" -> Byte.valueOf(key);
            case "char", "Character" -> key.charAt(0);
            default -> key;
        };
    }

    /**
     * Has an object refer to those that are alive now, in the place of those that were made for it. What it holds is made anew.
     */
    static void renew(DurableObject durable) {
        Object self = durable.object();
        if (self == null) {
            return;
        }
        durable.lock().lock();
        try {
            GraphDecoding decoding = new GraphDecoding(durable.types());
            GraphEncoding encoding = new GraphEncoding(
                    ObjectTable.lookingOn(),
                    (type, bytes, length) -> decoding.record(type, Arrays.copyOf(bytes, length)));
            long number = encoding.root(self);
            encoding.finish();
            decoding.fill(self, number);
            durable.unsaved().renewed();
        } finally {
            durable.lock().unlock();
        }
    }
}
