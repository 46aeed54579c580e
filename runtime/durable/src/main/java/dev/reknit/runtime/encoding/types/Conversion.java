package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lossless conversions from the stored type of a field to its current type.
 *
 * @hidden Internal; not part of the API.
 */
public final class Conversion {
    private static final Map<String, Character> BOXES = Map.of(
            "Ljava/lang/Boolean;", 'Z',
            "Ljava/lang/Byte;", 'B',
            "Ljava/lang/Short;", 'S',
            "Ljava/lang/Character;", 'C',
            "Ljava/lang/Integer;", 'I',
            "Ljava/lang/Long;", 'J',
            "Ljava/lang/Float;", 'F',
            "Ljava/lang/Double;", 'D');

    /** Maps each primitive type to the types that can hold all of its values. */
    private static final Map<Character, String> WIDER =
            Map.of('Z', "Z", 'B', "BSIJFD", 'S', "SIJFD", 'C', "CIJFD", 'I', "IJD", 'J', "J", 'F', "FD", 'D', "D");

    private Conversion() {}

    /** Returns the first letter of a type descriptor; for a box, that of its primitive type. */
    public static char letter(String type) {
        return BOXES.getOrDefault(type, type.charAt(0));
    }

    /** Returns whether both types are primitive, and the second can hold all values of the first. */
    static boolean isWider(char from, char to) {
        return WIDER.getOrDefault(from, "").indexOf(to) >= 0;
    }

    /** Throws if a field's stored values may not fit its current type. Objects are checked when they are loaded. */
    static void check(String owner, Shape.Field current, Shape.Field stored) {
        char from = letter(stored.type());
        char to = letter(current.type());
        // Primitives and boxes may widen, or become a supertype such as Number. Nothing else may become one.
        boolean fits = WIDER.containsKey(from) && WIDER.containsKey(to)
                ? isWider(from, to)
                : !WIDER.containsKey(to) && (!WIDER.containsKey(from) || acceptsBoxedValues(current.type()));
        if (!fits) {
            throw new StateReadException(
                    "Field " + owner + '.' + current.name() + " is " + name(current.type()) + " and was "
                            + name(stored.type()) + " in the saved state, and not all values can be converted. Make it "
                            + name(stored.type()) + " again; or leave \"" + name(stored.type()) + ' ' + current.name()
                            + "\" as it was, give the new field another name, and set it from the old one.");
        }
    }

    /** Returns a type's name as written in source code. */
    static String name(String descriptor) {
        return switch (descriptor.charAt(0)) {
            case 'Z' -> "boolean";
            case 'B' -> "byte";
            case 'S' -> "short";
            case 'C' -> "char";
            case 'I' -> "int";
            case 'J' -> "long";
            case 'F' -> "float";
            case 'D' -> "double";
            case '[' -> name(descriptor.substring(1)) + "[]";
            default -> descriptor.substring(1, descriptor.length() - 1).replace('/', '.');
        };
    }

    private static boolean acceptsBoxedValues(String type) {
        return type.equals("Ljava/lang/Object;")
                || type.equals("Ljava/lang/Number;")
                || type.equals("Ljava/lang/Comparable;")
                || type.equals("Ljava/io/Serializable;");
    }

    /** Converts a value to the given primitive type or its box type. The result is always boxed. */
    public static @Nullable Object to(char letter, @Nullable Object value, Shape.Field field) {
        if (value == null || letter == 'L' || letter == '[') {
            return value;
        }
        long asLong = value instanceof Character c ? c : value instanceof Number n ? n.longValue() : 0;
        double asDouble = value instanceof Character c ? c : value instanceof Number n ? n.doubleValue() : 0;
        if (value instanceof Boolean != (letter == 'Z')
                || !(value instanceof Number || value instanceof Character || value instanceof Boolean)) {
            throw new StateReadException("The saved state has " + value + " for the field " + field.name() + " of type "
                    + name(field.type()) + ", which cannot hold it.");
        }
        return switch (letter) {
            case 'B' -> (byte) asLong;
            case 'S' -> (short) asLong;
            case 'C' -> (char) asLong;
            case 'I' -> (int) asLong;
            case 'J' -> asLong;
            case 'F' -> (float) asDouble;
            case 'D' -> asDouble;
            default -> value;
        };
    }
}
