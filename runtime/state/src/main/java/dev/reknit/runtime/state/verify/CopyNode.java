package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One object in a {@link DeepCopy}, with the nodes of its fields and elements. The copy fills each node once, and
 * {@link CopyComparison} reads it. The elements of a map are nodes that have no object, and the two fields {@code key}
 * and {@code value}.
 */
final class CopyNode {
    private static final int MAX_KEY_LENGTH = 40;

    /** The original; null for the value null, and for the entry of a map. */
    final @Nullable Object object;

    final List<Member> fields = new ArrayList<>(0);
    final List<CopyNode> elements = new ArrayList<>(0);
    Kind kind = Kind.OBJECT;

    /** Whether the order of the elements is part of the state. */
    boolean ordered;

    /** The contents if this node is a value, or the class name if its fields were read by reflection. */
    @Nullable
    Object value;

    /** The number under which the object is stored; 0 if it has none. */
    long number;

    /** The transient fields that hold a value which recovery has to provide. */
    List<Field> setTransients = List.of();

    /** The transient fields that are null, 0 or false. */
    List<Field> unsetTransients = List.of();

    /** Whether this is an <i>application object</i>, as {@link DeepCopy} defines it. */
    boolean isApplicationObject;

    /** Whether this is a <i>library object</i>, as {@link DeepCopy} defines it. */
    boolean isLibraryObject;

    /** The hash code and text of a library object, which do not depend on its caches; null if it defines none. */
    @Nullable
    String summary;

    enum Kind {
        /** Compared by {@link CopyNode#value}. */
        VALUE,
        /** A lock, lambda or service, whose contents are not state. */
        OPAQUE,
        /** Another durable object. */
        DURABLE,
        OBJECT,
        LIST,
        SET,
        MAP
    }

    /** A field, and the node of its value. */
    record Member(String name, boolean isFinal, boolean isTransient, CopyNode node) {}

    /** The value of an object whose methods throw, such as a collection that was recovered without its table. */
    record Unreadable(String failure) {}

    CopyNode(@Nullable Object object) {
        this.object = object;
    }

    /** Makes this a node that is compared by its contents alone, and returns it. */
    CopyNode asValue(@Nullable Object contents) {
        kind = Kind.VALUE;
        value = contents;
        return this;
    }

    void addFinalField(String name, CopyNode node) {
        fields.add(new Member(name, /* isFinal= */ true, /* isTransient= */ false, node));
    }

    void addMutableField(String name, CopyNode node) {
        fields.add(new Member(name, /* isFinal= */ false, /* isTransient= */ false, node));
    }

    /** Returns the key of this node, which is the entry of a map. */
    CopyNode entryKey() {
        return fields.get(0).node();
    }

    boolean isArray() {
        return object != null && object.getClass().isArray();
    }

    /** Returns whether recovery has to preserve the sharing of this object. */
    boolean hasIdentity() {
        return object instanceof Marked || (isApplicationObject && number != 0 && !(object instanceof Record));
    }

    /** Returns whether recovery fills this object if a final field holds it, instead of replacing it. */
    boolean isMutable() {
        if (object == null || kind == Kind.VALUE) {
            return object != null && CopyRules.isCopied(object);
        }
        String type = object.getClass().getName();
        return !type.contains("Immutable") && !type.contains("$Singleton") && !type.contains("$Empty");
    }

    // ---- messages

    /** Describes this node as the key of a map, for a path. */
    String describeAsKey() {
        String text = kind == Kind.VALUE ? String.valueOf(value) : describe();
        return text.length() > MAX_KEY_LENGTH ? text.substring(0, MAX_KEY_LENGTH) + "..." : text;
    }

    /** Describes this node for a message. Omits the text of a value, which may be confidential. */
    String describe() {
        if (value instanceof Unreadable unreadable) {
            return "an object that throws " + unreadable.failure() + " when it is read";
        }
        if (object instanceof String text) {
            return "a String of length " + text.length();
        }
        if (kind == Kind.VALUE && (object == null || object instanceof Number || JdkContents.isPlain(object))) {
            return String.valueOf(value);
        }
        return switch (kind) {
            case LIST, SET, MAP -> "a collection of size " + elements.size();
            default -> object == null ? "an entry" : "a " + object.getClass().getSimpleName();
        };
    }
}
