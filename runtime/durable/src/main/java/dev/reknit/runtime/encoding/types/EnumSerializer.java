package dev.reknit.runtime.encoding.types;

import dev.reknit.FormerNames;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of an enum. A constant is stored as an index into the names in the stored descriptor, so constants may
 * be reordered.
 *
 * @hidden Internal; not part of the API.
 */
public final class EnumSerializer extends Serializer {
    private final Object[] constants;

    EnumSerializer(Class<?> type) {
        this(type, type.getEnumConstants(), new Shape(type.getName(), formerNames(type), List.of()));
    }

    private EnumSerializer(Class<?> type, Object[] constants, Shape shape) {
        super(
                type,
                List.of(shape),
                new Descriptor(
                        Kind.ENUM,
                        List.of(shape.bare()),
                        Contents.NONE,
                        0,
                        Stream.of(constants)
                                .map(each -> ((Enum<?>) each).name())
                                .toList()));
        this.constants = constants;
    }

    public static List<String> formerNames(AnnotatedElement element) {
        FormerNames names = element.getAnnotation(FormerNames.class);
        return names == null ? List.of() : List.of(names.value());
    }

    @Override
    public void write(Object object, StateWriter to) {
        to.putCount(((Enum<?>) object).ordinal());
    }

    /** Always throws: valid data has constants inline, where {@link ResolvedClass#constant} reads them. */
    @Override
    public Object make(StateReader from) {
        throw from.damaged("a constant that is written as an object");
    }

    /** Returns the constant with a name or a former name; null if there is none. */
    public @Nullable Object find(String name) {
        for (Object each : constants) {
            if (((Enum<?>) each).name().equals(name)) {
                return each;
            }
        }
        for (Object each : constants) {
            if (formerNamesOf((Enum<?>) each).contains(name)) {
                return each;
            }
        }
        return null;
    }

    Object constant(String name) {
        Object found = find(name);
        if (found != null) {
            return found;
        }
        throw new StateReadException("The saved state has the constant " + name + " of the enum " + type().getName()
                + ", which has only " + descriptor().constants()
                + " now. Restore it, or annotate its replacement with @FormerNames(\"" + name + "\").");
    }

    private static List<String> formerNamesOf(Enum<?> constant) {
        try {
            return formerNames(constant.getDeclaringClass().getField(constant.name()));
        } catch (NoSuchFieldException e) {
            return List.of();
        }
    }
}
