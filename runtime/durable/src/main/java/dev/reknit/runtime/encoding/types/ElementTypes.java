package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Checks loaded collections, including nested ones, against the element types that a field or parameter now declares.
 * The stored elements may have had other types: numbers are widened like fields, and any other mismatch is rejected.
 *
 * @hidden Internal; not part of the API.
 */
public final class ElementTypes {
    /** The field or parameter, for error messages. */
    private final Variable variable;

    private boolean converted;

    public ElementTypes(Variable variable) {
        this.variable = variable;
    }

    /** Returns whether the type arguments of a declared type are checked. */
    public static boolean hasElements(Class<?> type) {
        return Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || type == Optional.class
                || type == AtomicReference.class;
    }

    /**
     * Returns the value to use: the same object, unless it is a widened number, or an immutable collection whose
     * elements were converted.
     */
    public @Nullable Object convert(ResolvedType declared, @Nullable Object value) {
        return value == null || declared.raw().isInstance(value)
                ? convertContents(declared, value)
                : widened(declared.raw(), value);
    }

    /** Returns whether any element was converted. */
    public boolean hasConverted() {
        return converted;
    }

    /** Creates the failure for elements that need a conversion, in a container that cannot be changed or replaced. */
    public static StateReadException unchangeable(Variable variable) {
        return new StateReadException("The elements of " + variable.name()
                + " had another type when they were saved, and are in an immutable container. " + variable.remedy());
    }

    @SuppressWarnings("unchecked") // The element types are checked here.
    private @Nullable Object convertContents(ResolvedType declared, @Nullable Object value) {
        if (declared.arguments().isEmpty() || value == null) {
            return value;
        }
        Object contents = Serializers.withoutOverrides(value);
        if (contents != value) { // The view is converted in place.
            Object _ = convertContents(declared, contents);
            return value;
        }
        List<ResolvedType> arguments = declared.argumentsAs(container(value));
        try {
            if (value instanceof Map<?, ?> map && arguments.size() == 2) {
                return convertEntries(
                        arguments.get(0), arguments.get(1), (Map<@Nullable Object, @Nullable Object>) map);
            } else if (value instanceof Collection<?> all && arguments.size() == 1) {
                return convertElements(arguments.get(0), (Collection<@Nullable Object>) all);
            } else if (value instanceof Optional<?> optional && arguments.size() == 1) {
                Object now = convert(arguments.get(0), optional.orElse(null));
                return now == optional.orElse(null) ? value : Optional.ofNullable(now);
            } else if (value instanceof AtomicReference<?> holder && arguments.size() == 1) {
                Object before = holder.get();
                boolean _ = ((AtomicReference<@Nullable Object>) holder)
                        .compareAndSet(before, convert(arguments.get(0), before));
            }
            return value;
        } catch (UnsupportedOperationException view) {
            throw unchangeable(variable);
        }
    }

    /** Returns the JDK type whose type arguments describe the contents of a value; {@code Void} if there is none. */
    static Class<?> container(@Nullable Object value) {
        if (value instanceof Map) {
            return Map.class;
        } else if (value instanceof Collection) {
            return Iterable.class;
        } else if (value instanceof Object[]) {
            return Object[].class;
        } else if (value instanceof AtomicReference) {
            return AtomicReference.class;
        }
        return value instanceof Optional ? Optional.class : Void.class;
    }

    private Object convertEntries(ResolvedType key, ResolvedType value, Map<@Nullable Object, @Nullable Object> map) {
        boolean anyReplaced = false;
        for (Map.Entry<@Nullable Object, @Nullable Object> each : map.entrySet()) {
            anyReplaced |=
                    convert(key, each.getKey()) != each.getKey() || convert(value, each.getValue()) != each.getValue();
        }
        if (!anyReplaced) {
            return map;
        }
        List<@Nullable Object> now = new ArrayList<>();
        map.forEach((one, another) -> {
            now.add(convert(key, one));
            now.add(convert(value, another));
        });
        Map<@Nullable Object, @Nullable Object> target = isImmutable(map) ? new HashMap<>() : map;
        target.clear();
        for (int i = 0; i < now.size(); i += 2) {
            target.put(now.get(i), now.get(i + 1));
        }
        return target == map ? map : Map.copyOf(target);
    }

    private Object convertElements(ResolvedType declared, Collection<@Nullable Object> all) {
        boolean anyReplaced = false;
        for (Object each : all) {
            anyReplaced |= convert(declared, each) != each;
        }
        if (!anyReplaced) {
            return all;
        }
        List<@Nullable Object> now = new ArrayList<>();
        all.forEach(each -> now.add(convert(declared, each)));
        if (isImmutable(all)) {
            return all instanceof Set ? Set.copyOf(now) : now.stream().toList();
        }
        all.clear();
        all.addAll(now);
        return all;
    }

    private static boolean isImmutable(Object collection) {
        return Serializers.of(collection) instanceof ImmutableCollectionSerializers serializer
                && serializer.descriptor().isFixed();
    }

    private @Nullable Object widened(Class<?> type, Object value) {
        char letter = Conversion.letter(type.descriptorString());
        if (!Conversion.isWider(Conversion.letter(value.getClass().descriptorString()), letter)) {
            throw new StateReadException(
                    "The saved state has a " + value.getClass().getName() + " in " + variable.name() + ", which is for "
                            + type.getName() + " now. " + variable.remedy());
        }
        converted = true;
        return Conversion.to(
                letter, value, new Shape.Field(variable.name(), type.descriptorString(), /* isFinal= */ false));
    }
}
