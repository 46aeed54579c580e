package dev.reknit.runtime.encoding.serializer;

import dev.reknit.runtime.encoding.stored.Descriptor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An object of a class that no longer exists, preserved so that it can be saved again. It is reachable only through
 * removed fields.
 */
public final class UnknownObject {
    public final UnknownSerializer serializer;
    final @Nullable Object[] fields;

    /** The elements; for a map, alternating keys and values. */
    final List<@Nullable Object> contents = new ArrayList<>();

    /** For an enum constant, its index in the descriptor. */
    int constant;

    UnknownObject(UnknownSerializer serializer, int fields) {
        this.serializer = serializer;
        this.fields = new @Nullable Object[fields];
    }

    /**
     * Compares inline values by their contents, so that the saved changes of a map still find the keys that they apply
     * to. Other objects are compared by identity.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof UnknownObject that
                        && serializer.descriptor().kind().inline
                        && equalityKey().equals(that.equalityKey()));
    }

    @Override
    public int hashCode() {
        return serializer.descriptor().kind().inline ? equalityKey().hashCode() : System.identityHashCode(this);
    }

    private List<Object> equalityKey() {
        Descriptor type = serializer.descriptor();
        return List.of(
                type.name(),
                type.constants().isEmpty() ? "" : type.constants().get(constant),
                Arrays.asList(fields),
                contents);
    }
}
