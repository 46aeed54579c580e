package dev.reknit.runtime.view;

import java.util.List;

/**
 * A policy of a method.
 *
 * @param name the simple name of its annotation
 * @param values of the attributes, in the order of their names. A duration includes its unit, which has no value of
 *     its own
 */
public record PolicyView(String name, List<Value> values) {
    /**
     * The value of an attribute.
     *
     * @param value as the configuration would write it
     * @param from where it was set: {@code default}, {@code default of @Resilient}, {@code code}, or the source of the
     *     configuration, such as {@code reknit.properties:3}
     */
    public record Value(String attribute, String value, String from) {}
}
