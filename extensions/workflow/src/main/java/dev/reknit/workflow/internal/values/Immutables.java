package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.CopyRules;
import org.jspecify.annotations.Nullable;

/** Recognizes the data that no code can change. Any other object counts as mutable. */
public final class Immutables {
    private Immutables() {}

    /** Returns whether an object is null, a simple value such as a string or a number, or a record of such values. */
    public static boolean isValue(@Nullable Object object) {
        return object == null || Serializers.isInline(object) || CopyRules.isRecordOfValues(object);
    }

    /** Returns whether a value is the given object, or another box of the same simple value. */
    public static boolean isSame(@Nullable Object value, @Nullable Object other) {
        return value == other || (value != null && Serializers.isInline(value) && value.equals(other));
    }
}
