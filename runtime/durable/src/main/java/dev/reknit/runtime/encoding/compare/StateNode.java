package dev.reknit.runtime.encoding.compare;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node of saved state as tools see it: described by names, without loading classes. */
public sealed interface StateNode {
    /**
     * A leaf value.
     *
     * @param type the simple name, such as {@code int}, {@code String}, {@code Instant} or the name of an enum;
     *     {@code "null"} for null
     * @param value a boxed primitive or a string; for other types, the result of {@code toString}
     */
    record Value(String type, @Nullable Object value) implements StateNode {}

    /** A reference to a numbered object, which {@link StateTree#node} resolves. */
    record Reference(long number) implements StateNode {}

    /**
     * An object or a record.
     *
     * @param number 0 for an inline record
     * @param type the stored name of the class
     * @param fields the fields by name, those of superclasses first
     */
    record Fields(long number, String type, Map<String, StateNode> fields) implements StateNode {}

    /**
     * A list, set, queue or array.
     *
     * @param fields its other properties, such as a comparator
     */
    record Elements(long number, String type, Map<String, StateNode> fields, List<StateNode> elements)
            implements StateNode {}

    /** A map. */
    record Entries(long number, String type, Map<String, StateNode> fields, Map<StateNode, StateNode> entries)
            implements StateNode {}
}
