package dev.reknit.runtime.durable.context;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.OnDivergence;
import dev.reknit.Recover;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.internal.StoreChoice;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.store.Stores;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a durable class, from its annotations. Immutable.
 *
 * @param name the name of its objects in the store
 * @param formerNames their former names
 * @param store the name of the store
 * @param every the maximum number of calls between checkpoints; 0 for no limit
 * @param intervalNanos the maximum time from a change to a checkpoint; 0 for no limit, {@link Checkpointed#AUTO} for
 *     the result of {@link YoungDaly}
 * @param keep the number of checkpoints to retain
 * @param recover whether the stored state is loaded at the end of the constructor, or on request
 * @param onDivergence what recovery does if it cannot reproduce the saved state
 * @param classes the names of the classes that the state may contain
 * @param reflects whether the weaver found that its methods lead to reflective writes
 * @param logsEffects whether its journaled calls write redo records, rather than commands
 * @param key reads the key; null if there is none
 */
public record DurableClass(
        Class<?> type,
        String name,
        List<String> formerNames,
        String store,
        int every,
        long intervalNanos,
        int keep,
        Recover recover,
        OnDivergence onDivergence,
        Set<String> classes,
        boolean reflects,
        boolean logsEffects,
        JournaledMethods methods,
        @Nullable MethodHandle key) {

    /** The name of the marker field that the weaver adds for {@link #reflects}. */
    private static final String REFLECTS = "reknit$reflects";

    /** The name of the marker field that the weaver adds for {@link #logsEffects}. */
    private static final String EFFECTS = "reknit$effects";

    /** Caches the result of {@link #types}, since a record cannot have a further field. */
    private static final ClassValue<AtomicReference<@Nullable StateTypes>> TYPES = new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable StateTypes> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    };

    // ---- reading the annotations

    /**
     * Reads the annotations of a class.
     *
     * @param lookup a lookup with full access to the class
     * @param classes the comma-separated names of the state's classes
     * @param withBuiltIn adds the journaled methods that the runtime declares for the class
     * @throws IllegalStateException if the annotations are not allowed
     */
    public static DurableClass of(
            MethodHandles.Lookup lookup, String classes, UnaryOperator<JournaledMethods> withBuiltIn) {
        Class<?> type = lookup.lookupClass();
        if (SourceProbe.IN_NATIVE_IMAGE) {
            NativeImage.require(type);
        }
        Checkpointed annotation = type.getAnnotation(Checkpointed.class);
        if (annotation == null) {
            throw new IllegalStateException(type.getName() + " is not annotated with @Checkpointed");
        }
        checkAtLeast(type, "every", annotation.every(), 0);
        checkAtLeast(type, "interval", annotation.interval(), Checkpointed.AUTO);
        checkAtLeast(type, "keep", annotation.keep(), 1);
        FormerNames former = type.getAnnotation(FormerNames.class);

        JournaledMethods methods = JournaledMethods.of(lookup);
        return new DurableClass(
                type,
                annotation.name().isEmpty() ? type.getName() : annotation.name(),
                former == null ? List.of() : List.of(former.value()),
                annotation.store(),
                annotation.every(),
                annotation.interval() == Checkpointed.AUTO
                        ? Checkpointed.AUTO
                        : saturatedNanos(annotation.intervalUnit().getDuration(), annotation.interval()),
                annotation.keep(),
                annotation.recover(),
                annotation.onDivergence(),
                parseClassNames(type, classes),
                hasMarker(type, REFLECTS),
                hasMarker(type, EFFECTS),
                withBuiltIn.apply(methods),
                findKeyGetter(lookup));
    }

    /**
     * Returns whether a class with {@link Checkpointed} has a current or former name, without initializing the class.
     */
    public static boolean isNamed(Class<?> type, String name) {
        String declared = type.getAnnotation(Checkpointed.class).name();
        FormerNames former = type.getAnnotation(FormerNames.class);
        return name.equals(declared.isEmpty() ? type.getName() : declared)
                || (former != null && List.of(former.value()).contains(name));
    }

    /** Parses the class names, and adds the name of the durable class, which every checkpoint contains. */
    private static Set<String> parseClassNames(Class<?> type, String classes) {
        Set<String> names = new HashSet<>(List.of(classes.split(",")));
        names.remove("");
        names.add(type.getName());
        return Set.copyOf(names);
    }

    private static boolean hasMarker(Class<?> type, String name) {
        return ClassFields.declaredBy(type).has(name);
    }

    private static long saturatedNanos(Duration unit, long count) {
        try {
            return unit.multipliedBy(count).toNanos();
        } catch (ArithmeticException overflow) {
            return Long.MAX_VALUE;
        }
    }

    private static void checkAtLeast(Class<?> type, String attribute, long value, long least) {
        if (value < least) {
            throw new IllegalStateException("@Checkpointed on " + type.getName() + ": " + attribute + " = " + value
                    + "; allowed: " + least + " or more");
        }
    }

    private static @Nullable MethodHandle findKeyGetter(MethodHandles.Lookup lookup) {
        Field field = SaveableSerializer.keyField(lookup.lookupClass());
        return field == null ? null : keyGetter(field, lookup);
    }

    /** Returns the type of a class's key, or null if it has none. */
    public static @Nullable Class<?> keyType(Class<?> type) {
        Field field = SaveableSerializer.keyField(type);
        return field == null ? null : field.getType();
    }

    private static MethodHandle keyGetter(Field field, MethodHandles.Lookup lookup) {
        if (!Modifier.isFinal(field.getModifiers()) || Modifier.isStatic(field.getModifiers()) || !hasKeyType(field)) {
            throw new IllegalStateException("@Key on " + field + "; allowed: a final field of type String, UUID, of an"
                    + " enum, or a whole number");
        }
        return getter(field, lookup);
    }

    /** Returns the getter of a field that a durable class declares or inherits. */
    public static MethodHandle getter(Field field, MethodHandles.Lookup lookup) {
        try {
            return MethodHandles.privateLookupIn(field.getDeclaringClass(), lookup)
                    .unreflectGetter(field);
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException(field + " cannot be read by " + lookup, closed);
        }
    }

    private static boolean hasKeyType(Field field) {
        Class<?> type = field.getType();
        return type == String.class
                || type == UUID.class
                || type.isEnum()
                || (type.isPrimitive() && type != boolean.class && type != float.class && type != double.class)
                || type == Long.class
                || type == Integer.class
                || type == Short.class
                || type == Byte.class
                || type == Character.class;
    }

    // ---- settings

    /** Returns whether the interval between checkpoints is computed. */
    public boolean isAutomatic() {
        return intervalNanos == Checkpointed.AUTO;
    }

    /** Resolves {@link #classes} on first use, because that initializes some of them. */
    public StateTypes types() {
        AtomicReference<@Nullable StateTypes> cached = TYPES.get(type);
        StateTypes types = cached.get();
        if (types == null) {
            types = StateTypes.ofDurable(type, classes);
            cached.set(types);
        }
        return types;
    }

    /** Returns whether the class is Reknit's own, as for workflows. Such a class decides which calls are atomic. */
    public boolean isOfRuntime() {
        return StoreChoice.class.isAssignableFrom(type);
    }

    /** Returns whether calls and removals of its objects join the surrounding transaction. The store must be open. */
    public boolean joinsTransactions(Environment environment) {
        return !isOfRuntime() && Stores.of(environment).joinsTransactions(store);
    }

    /** Returns a copy of these settings with another store name. */
    public DurableClass in(String other) {
        return new DurableClass(
                type,
                name,
                formerNames,
                other,
                every,
                intervalNanos,
                keep,
                recover,
                onDivergence,
                classes,
                reflects,
                logsEffects,
                methods,
                key);
    }

    // ---- identities and keys

    /**
     * Returns the identity of an object.
     *
     * @throws IllegalStateException if its key is null
     */
    public Identity identityOf(Object object) {
        Identity identity = identityIfAny(object);
        if (identity == null) {
            throw new IllegalStateException("the @Key of a new " + type.getName()
                    + " is null; assign a unique, non-null value in the constructor");
        }
        return identity;
    }

    /** Returns the identity of an object, or null if its key is null. */
    public @Nullable Identity identityIfAny(Object object) {
        if (key == null) {
            return new Identity(name, null);
        }
        Object value;
        try {
            value = key.invoke(object);
        } catch (Throwable impossible) {
            throw new IllegalStateException("the @Key of " + type.getName() + " cannot be read", impossible);
        }
        return value == null ? null : new Identity(name, text(value));
    }

    /** Returns the identity for a key, followed by those under the former names. */
    public List<Identity> identities(@Nullable String text) {
        return Stream.concat(Stream.of(name), formerNames.stream())
                .map(each -> new Identity(each, text))
                .toList();
    }

    /**
     * Returns the first keys after a given key, by merging the pages of keys under the current and the former names.
     */
    public List<String> page(@Nullable String after, int limit, Function<Identity, List<String>> keysAfter) {
        return identities(after).stream()
                .map(keysAfter)
                .flatMap(List::stream)
                .sorted()
                .distinct()
                .limit(limit)
                .toList();
    }

    /** Returns the stored form of a key. */
    public String text(Object value) {
        return requireEncodable(value instanceof Enum<?> constant ? constant.name() : value.toString());
    }

    /**
     * Rejects a key with an unpaired surrogate. Keys are stored as UTF-8, in which such a surrogate would turn into
     * another character.
     */
    private String requireEncodable(String text) {
        boolean hasSurrogate = false;
        for (int i = 0; i < text.length(); i++) {
            hasSurrogate |= Character.isSurrogate(text.charAt(i));
        }
        if (hasSurrogate && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalStateException("the @Key of a new " + type.getName() + " contains an unpaired surrogate: "
                    + text + "; allowed: a string that can be encoded as UTF-8");
        }
        return text;
    }
}
