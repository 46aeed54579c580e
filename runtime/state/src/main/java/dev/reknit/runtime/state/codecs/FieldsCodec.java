package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.state.WrittenValues;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Saves the fields of an application class. Final fields are traversed, but never written. */
public final class FieldsCodec extends Codec<Object, @Nullable Object[]> {
    private static final MethodType GETTER = MethodType.methodType(Object.class, Object.class);
    private static final MethodType SETTER = MethodType.methodType(void.class, Object.class, Object.class);

    private final Slot[] slots;

    /** Whether {@link #reportReplaced} has any field to report: one that is not final, volatile or transient. */
    private final boolean anyReported;

    /** One field; without a setter if it is final. */
    private record Slot(
            String name,
            boolean primitive,
            boolean isVolatile,
            MethodHandle getter,
            @Nullable MethodHandle setter) {
        static Slot of(MethodHandles.Lookup lookup, Field field) throws IllegalAccessException {
            boolean isFinal = Modifier.isFinal(field.getModifiers());
            return new Slot(
                    field.getName(),
                    field.getType().isPrimitive(),
                    Modifier.isVolatile(field.getModifiers()),
                    lookup.unreflectGetter(field).asType(GETTER),
                    isFinal ? null : lookup.unreflectSetter(field).asType(SETTER));
        }

        boolean differ(@Nullable Object now, @Nullable Object saved) {
            return primitive ? !Objects.equals(now, saved) : now != saved;
        }

        /**
         * Returns whether changes of this field are reported. A volatile field is not reported, because another thread
         * may have written it.
         */
        boolean isReported() {
            return setter != null && !isVolatile;
        }
    }

    private final boolean isTransient;

    /** Selects the values that stay in their fields; null unless the fields are {@linkplain #isUnsaved unsaved}. */
    private final @Nullable Predicate<@Nullable Object> stays;

    /** A codec for each field; null until needed. A race creates an equivalent list. */
    private @Nullable List<FieldsCodec> single;

    private FieldsCodec(Slot[] slots, boolean isTransient, @Nullable Predicate<@Nullable Object> stays) {
        this.stays = stays;
        this.isTransient = isTransient;
        this.slots = slots;
        this.anyReported = !isTransient && Arrays.stream(slots).anyMatch(Slot::isReported);
    }

    /**
     * A codec for some fields of a class.
     *
     * @param lookup a lookup with private access to the class
     */
    public static FieldsCodec of(MethodHandles.Lookup lookup, List<Field> fields, boolean isTransient)
            throws IllegalAccessException {
        Slot[] slots = new Slot[fields.size()];
        for (int i = 0; i < slots.length; i++) {
            slots[i] = Slot.of(lookup, fields.get(i));
        }
        return new FieldsCodec(slots, isTransient, /* stays= */ null);
    }

    /** Returns a codec for transient fields that no store has. It replaces no value that {@code stays} selects. */
    public static FieldsCodec ofUnsaved(
            MethodHandles.Lookup lookup, List<Field> fields, Predicate<@Nullable Object> stays)
            throws IllegalAccessException {
        return new FieldsCodec(of(lookup, fields, /* isTransient= */ true).slots, /* isTransient= */ true, stays);
    }

    /** Returns whether these are transient fields that are only rolled back. */
    public boolean isUnsaved() {
        return stays != null;
    }

    private boolean isLeft(@Nullable Object now, @Nullable Object saved) {
        return stays != null && (stays.test(now) || stays.test(saved));
    }

    /**
     * Returns whether these are transient fields, which may also lead to caches and resources.
     */
    public boolean isTransient() {
        return isTransient;
    }

    @Override
    public @Nullable Object[] read(Object object) throws Throwable {
        @Nullable Object[] values = new @Nullable Object[slots.length];
        for (int i = 0; i < slots.length; i++) {
            values[i] = (Object) slots[i].getter().invokeExact(object);
        }
        return values;
    }

    /** Returns whether all non-final fields still have their saved values. */
    @Override
    boolean holds(Object object, @Nullable Object[] saved, boolean wasRestored) throws Throwable {
        for (int i = 0; i < slots.length; i++) {
            if (slots[i].setter() != null) {
                Object now = (Object) slots[i].getter().invokeExact(object);
                if (slots[i].differ(now, saved[i]) && !isLeft(now, saved[i])) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Reports the changed fields, for the hash that compares a replayed call with the original. */
    @Override
    void reportReplaced(Object object, @Nullable Object[] saved, WrittenValues to) throws Throwable {
        if (!anyReported || !to.followsFields(object)) {
            return;
        }
        for (int i = 0; i < slots.length; i++) {
            if (slots[i].isReported()) {
                Object now = (Object) slots[i].getter().invokeExact(object);
                if (slots[i].differ(now, saved[i])) {
                    to.replaced(object, saved[i], now);
                }
            }
        }
    }

    @Override
    void write(Object object, @Nullable Object[] saved) throws Throwable {
        for (int i = 0; i < slots.length; i++) {
            MethodHandle setter = slots[i].setter();
            if (setter != null
                    && (stays == null || !isLeft((Object) slots[i].getter().invokeExact(object), saved[i]))) {
                setter.invokeExact(object, saved[i]);
            }
        }
    }

    @Override
    public void references(@Nullable Object[] saved, References to) {
        for (int i = 0; i < slots.length; i++) {
            if (!slots[i].primitive()) {
                to.field(saved[i], slots[i].name());
            }
        }
    }

    List<FieldsCodec> single() {
        List<FieldsCodec> known = single;
        if (known == null) {
            known = Arrays.stream(slots)
                    .map(each -> new FieldsCodec(new Slot[] {each}, isTransient, stays))
                    .toList();
            single = known;
        }
        return known;
    }

    /** Returns whether this codec's first field is the one that {@code UseLog.writing} names. */
    boolean isOf(String assignment) {
        return assignment.length() == slots[0].name().length() + 1 && assignment.endsWith(slots[0].name());
    }

    /** Returns whether each field that differs was null, as after a lazy initialization. */
    boolean isOnlyInitialized(@Nullable Object[] before, @Nullable Object[] now) {
        for (int i = 0; i < slots.length; i++) {
            if (before[i] != null && slots[i].differ(now[i], before[i])) {
                return false;
            }
        }
        return true;
    }
}
