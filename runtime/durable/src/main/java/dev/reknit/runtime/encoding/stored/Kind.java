package dev.reknit.runtime.encoding.stored;

/** How the objects of a class are encoded. The ordinal is part of the stored format. */
public enum Kind {
    /** An instance of a woven class: the fields of each class in its hierarchy. */
    OBJECT(false),
    /** A record that may refer to numbered objects. */
    RECORD(false),
    /** An array or a mutable JDK object: its fields, then its contents. */
    BUILT_IN(false),
    /** A value with fields: a record of values, or a JDK value type. */
    VALUE(true),
    /** An enum constant: its index in the stored list of names. */
    ENUM(true),
    /** A value encoded by a {@code StateCodec}: the number of components, then the components. */
    CODEC(true),
    /** A reference by name to an existing object: another durable object, or a constant of its class. */
    NAMED(true);

    static final Kind[] ALL = values();

    /** Whether the value is written in place of the reference. Other objects have a number and their own record. */
    public final boolean inline;

    Kind(boolean inline) {
        this.inline = inline;
    }
}
