package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.internal.ClassFields;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields that one class contributes to the state of its objects, as the weaver lists them in the constant
 * {@code reknit$state}. Its first line names the class. One line for each field follows, in the order of writing.
 *
 * <pre>{@code
 * com.acme.Purchase com.acme.Order        name in the store, then former names
 * =id J                                   = final
 * =lines Ljava/util/List;
 * ~quantity I qty amount                  ~ not final; then former names
 * }</pre>
 *
 * @param formerNames of the class; empty in a shape that was read from a store
 */
public record Shape(String name, List<String> formerNames, List<Field> fields) {
    /** The name of the constant. */
    static final String CONSTANT = "reknit$state";

    /** The name of the constant that has the weaving format of a class which the weaver has made saveable. */
    private static final String FORMAT = "reknit$format";

    /** The interface that the weaver adds, in a higher layer. Reknit's own saveable classes lack it. */
    private static final String WOVEN_INTERFACE = "dev.reknit.runtime.encoding.bytebuddy.MockAccess";

    /**
     * A saved field.
     *
     * @param type its descriptor, as in a class file
     * @param isFinal whether the field is assigned when the object is created
     */
    public record Field(String name, String type, boolean isFinal, List<String> formerNames) {
        public Field(String name, String type, boolean isFinal) {
            this(name, type, isFinal, List.of());
        }

        /** Implemented by hand for speed, since each load of an object calls this method for each field. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Field that
                    && name.equals(that.name)
                    && type.equals(that.type)
                    && isFinal == that.isFinal
                    && formerNames.equals(that.formerNames);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        /** Returns the descriptor letter of a primitive type, or {@code L} for a reference type. */
        public char letter() {
            char first = type.charAt(0);
            return first == '[' ? 'L' : first;
        }

        public boolean isNamed(String other) {
            return name.equals(other) || formerNames.contains(other);
        }
    }

    public boolean isNamed(String other) {
        return name.equals(other) || formerNames.contains(other);
    }

    /** Returns this shape without its former names, as it is stored. */
    public Shape bare() {
        return new Shape(
                name,
                List.of(),
                fields.stream()
                        .map(each -> new Field(each.name, each.type, each.isFinal))
                        .toList());
    }

    /** Reads the text of the constant. */
    public static Shape parse(String text) {
        String[] lines = text.split("\n");
        List<String> head = List.of(lines[0].trim().split(" +"));
        List<Field> fields = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String line = lines[i].trim();
            if (!line.isEmpty()) {
                List<String> words = List.of(line.substring(1).trim().split(" +"));
                fields.add(new Field(
                        words.get(0),
                        words.get(1),
                        line.charAt(0) == '=',
                        List.copyOf(words.subList(2, words.size()))));
            }
        }
        return new Shape(head.get(0), List.copyOf(head.subList(1, head.size())), List.copyOf(fields));
    }

    /**
     * Returns the shape of a woven class, without its superclasses.
     *
     * @throws ReflectiveOperationException if the class is not woven
     */
    public static Shape of(Class<?> type) throws ReflectiveOperationException {
        OpenPackages.share(type);
        java.lang.reflect.Field constant = type.getDeclaredField(CONSTANT);
        // Reading the constant initializes the class, which rejects every other numbered format.
        if (!declares(type, FORMAT) && isMadeByWeaver(type)) {
            throw WeavingFormat.unnumbered(type);
        }
        constant.setAccessible(true);
        return parse(String.valueOf(constant.get(null)));
    }

    /** Returns whether a class itself, not only a superclass, was woven as a part of durable state. */
    public static boolean isWoven(Class<?> type) {
        return declares(type, CONSTANT);
    }

    private static boolean isMadeByWeaver(Class<?> type) {
        for (Class<?> each : type.getInterfaces()) {
            if (each.getName().equals(WOVEN_INTERFACE)) {
                return true;
            }
        }
        return false;
    }

    private static boolean declares(Class<?> type, String field) {
        return ClassFields.declaredBy(type).has(field);
    }

    // Implemented by hand, since the generated methods take 20 ms to link.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Shape that
                && name.equals(that.name)
                && fields.equals(that.fields)
                && formerNames.equals(that.formerNames);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
