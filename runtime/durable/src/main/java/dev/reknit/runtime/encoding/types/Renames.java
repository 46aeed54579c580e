package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.time.InstantSource;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the changes of a class that may be a rename without {@link dev.reknit.FormerNames}: something stored is
 * gone, and something similar is new. A rename looks like a removal beside an addition, so only the user can tell them
 * apart. The similarity decides only whether to ask; no value ever moves because of it.
 *
 * <p>The rule depends on stored descriptors and current classes alone, so it serves any reader of stored values.
 *
 * @hidden Internal; not part of the API.
 */
public final class Renames {
    private Renames() {}

    /**
     * Returns a rejection for each stored field that its class has lost, if the class has gained a field for such
     * values. The subject is the stored field. A class that no read has resolved has none.
     */
    public static List<Difference> ofFields(StoredClass stored, StateTypes types) {
        ResolvedClass resolved = ResolvedClass.of(stored);
        FieldMapping mapping = resolved.mapping();
        if (mapping == null || mapping.unknown().length == 0) {
            return resolved.renamedInForms();
        }
        Serializer now = resolved.serializer(types);
        if (!(now instanceof SaveableSerializer
                || now instanceof RecordSerializer
                || now instanceof FieldsSerializer)) {
            return List.of();
        }
        // A field that the class still declares, as transient or ephemeral, is dropped on purpose.
        List<Shape.Field> lost = IntStream.of(mapping.unknown())
                .mapToObj(mapping.stored()::get)
                .filter(each -> resolved.unsaved(each) == null)
                .collect(Collectors.toCollection(ArrayList::new));
        List<Shape.Field> gained = IntStream.range(0, mapping.sources().length)
                .filter(each -> mapping.sources()[each] < 0)
                .mapToObj(mapping.today()::get)
                .collect(Collectors.toCollection(ArrayList::new));
        removeRenamedKey(now.type(), lost, gained, types);

        List<Difference> found = new ArrayList<>();
        for (Shape.Field gone : lost) {
            List<Shape.Field> successors = gained.stream()
                    .filter(each -> mayReplace(each, gone, types))
                    .toList();
            if (!successors.isEmpty()) {
                Difference renamed = rejection(
                        stored.descriptor.name(),
                        gone.name(),
                        successors.stream().map(Shape.Field::name).toList());
                found.add(
                        successors.stream().anyMatch(each -> each.type().equals(gone.type()))
                                ? renamed
                                : new Difference(
                                        Effect.REJECTED,
                                        renamed.subject(),
                                        renamed.text() + " If the value needs a conversion, keep the old field, and"
                                                + " move its value in an @AfterRecovery method."));
            }
        }
        return found;
    }

    static Difference rejection(String type, String gone, List<String> successors) {
        String subject = type + '.' + gone;
        return new Difference(
                Effect.REJECTED,
                subject,
                "No field reads the stored " + subject + ", and the class has gained " + String.join(", ", successors)
                        + ". If the field was renamed, annotate it with @FormerNames(\"" + gone + "\").");
    }

    /** The constructor supplies the key, so its field can be renamed without a loss. */
    private static void removeRenamedKey(
            Class<?> type, List<Shape.Field> lost, List<Shape.Field> gained, StateTypes types) {
        Field field = SaveableSerializer.keyField(type);
        Shape.Field key = gained.stream()
                .filter(each -> field != null && each.name().equals(field.getName()))
                .findFirst()
                .orElse(null);
        if (key != null) {
            gained.remove(key);
            List<Shape.Field> formerKeys =
                    lost.stream().filter(each -> mayReplace(key, each, types)).toList();
            if (formerKeys.size() == 1) {
                lost.removeAll(formerKeys);
            }
        }
    }

    /** Returns whether two fields have the same type, or types between which a refactoring commonly changes. */
    private static boolean mayReplace(Shape.Field gained, Shape.Field gone, StateTypes types) {
        Class<?> former = load(gone.type(), types);
        Class<?> current = load(gained.type(), types);
        if (former == null || current == null) {
            return gone.type().equals(gained.type());
        }
        if (Comparator.class.isAssignableFrom(former) || InstantSource.class.isAssignableFrom(former)) {
            return false; // Such a field holds no data.
        }
        if (former == Object.class || current == Object.class) {
            return former == current;
        }
        return former.isAssignableFrom(current)
                || current.isAssignableFrom(former)
                || family(former) == family(current);
    }

    /** Returns the type that stands for all numbers, or for all times; otherwise the class itself. */
    private static Class<?> family(Class<?> type) {
        if (Stream.of(Temporal.class, Date.class, Calendar.class).anyMatch(each -> each.isAssignableFrom(type))) {
            return Temporal.class;
        }
        return Number.class.isAssignableFrom(type) ? Number.class : type;
    }

    /** Returns the class of a field's type, also by a former name, or its box; null if it is gone, or an array. */
    private static @Nullable Class<?> load(String descriptor, StateTypes types) {
        Class<?> primitive = Serializers.primitive(descriptor.charAt(0));
        if (primitive != null || descriptor.startsWith("[")) {
            return primitive == null
                    ? null
                    : MethodType.methodType(primitive).wrap().returnType();
        }
        String name = Conversion.name(descriptor);
        try {
            return name.startsWith("java.") ? Class.forName(name, false, null) : types.named(name);
        } catch (ClassNotFoundException gone) {
            return null;
        }
    }

    /**
     * Returns whether a class may be the successor of a stored one: it has the same simple name, or more than half of
     * the stored fields.
     */
    public static boolean resembles(Class<?> type, Descriptor stored) {
        Set<String> fields = FieldsSerializer.levels(type).stream()
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .flatMap(each -> Stream.concat(Stream.of(each.getName()), EnumSerializer.formerNames(each).stream()))
                .collect(Collectors.toSet());
        long common = stored.fields().stream()
                .filter(each -> fields.contains(each.name()))
                .count();
        return simpleName(type.getName()).equals(simpleName(stored.name()))
                || 2 * common > stored.fields().size();
    }

    private static String simpleName(String name) {
        return name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1);
    }
}
