package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Recognizes the changes of a class that may be a rename without {@link dev.reknit.FormerNames}: a stored field is
 * gone, and another one is new. A rename looks like a removal beside an addition, so only the user can tell them apart.
 *
 * <p>The rule depends on stored descriptors and current classes alone, so it serves any reader of stored values.
 *
 * @hidden Internal; not part of the API.
 */
public final class Renames {
    /** The types of fields that hold no data. */
    private static final Set<String> WITHOUT_DATA =
            Set.of("Ljava/util/Comparator;", "Ljava/time/Clock;", "Ljava/time/InstantSource;");

    private Renames() {}

    /**
     * Returns a rejection for each stored field that its class has lost, if the class has gained a field. The subject is the stored field. A class that no read has resolved has none.
     */
    public static List<Difference> ofFields(StoredClass stored, StateTypes types) {
        ResolvedClass resolved = ResolvedClass.of(stored);
        FieldMapping mapping = resolved.mapping();
        if (mapping == null || mapping.unknown().length == 0) {
            return resolved.renamedInForms();
        }
        Change change = Change.of(stored, types);
        List<Shape.Field> lost = change.lost;
        List<Shape.Field> gained = change.gained;
        if (gained.isEmpty()) {
            return List.of();
        }
        List<String> successors = gained.stream().map(Shape.Field::name).toList();
        List<Difference> found = new ArrayList<>();
        for (Shape.Field gone : lost) {
            Difference renamed = rejection(stored.descriptor.name(), gone.name(), successors);
            found.add(
                    gained.stream().anyMatch(each -> each.type().equals(gone.type()))
                            ? renamed
                            : new Difference(
                                    Effect.REJECTED,
                                    renamed.subject(),
                                    renamed.text() + " If the value needs a conversion, keep the old field, and"
                                            + " move its value in an @AfterRecovery method."));
        }
        return found;
    }

    /** The fields with data that a class has lost and gained, apart from a renamed key. */
    private record Change(List<Shape.Field> lost, List<Shape.Field> gained) {
        static Change of(StoredClass stored, StateTypes types) {
            ResolvedClass resolved = ResolvedClass.of(stored);
            FieldMapping mapping = resolved.mapping();
            Serializer now = mapping == null ? null : resolved.serializer(types);
            if (mapping == null
                    || !(now instanceof SaveableSerializer
                            || now instanceof RecordSerializer
                            || now instanceof FieldsSerializer)) {
                return new Change(List.of(), List.of());
            }
            List<Shape.Field> lost = new ArrayList<>(removedFields(stored));
            List<Shape.Field> gained = IntStream.range(0, mapping.sources().length)
                    .filter(each -> mapping.sources()[each] < 0)
                    .mapToObj(mapping.today()::get)
                    .filter(each -> !WITHOUT_DATA.contains(each.type()))
                    .collect(Collectors.toCollection(ArrayList::new));
            removeRenamedKey(now.type(), lost, gained);
            return new Change(lost, gained);
        }
    }

    /** Returns whether a class has lost or gained a field since it has saved its objects. */
    public static boolean isChanged(StoredClass stored, StateTypes types) {
        if (ResolvedClass.of(stored).mapping() == null) {
            return false;
        }
        Change change = Change.of(stored, types);
        return !change.lost.isEmpty() || !change.gained.isEmpty();
    }

    /**
     * Returns a rejection for each field that a class has only lost, if another class of the same state has gained a
     * field, to which the value may have moved.
     */
    public static List<Difference> ofMovedFields(List<StoredClass> classes, StateTypes types) {
        List<String> lost = new ArrayList<>();
        List<String> gained = new ArrayList<>();
        for (StoredClass each : classes) {
            Change change = Change.of(each, types);
            change.gained.forEach(field -> gained.add(each.descriptor.name() + '.' + field.name()));
            if (change.gained.isEmpty()) { // Otherwise ofFields rejects the loss.
                change.lost.forEach(field -> lost.add(each.descriptor.name() + '.' + field.name()));
            }
        }
        return lost.stream()
                .filter(_ -> !gained.isEmpty())
                .map(subject -> new Difference(
                        Effect.REJECTED,
                        subject,
                        "No field reads the stored " + subject + ", and the state has gained "
                                + String.join(", ", gained)
                                + ". If the value belongs there, keep the old field, and move its value in an"
                                + " @AfterRecovery method."))
                .toList();
    }

    /**
     * Returns the stored fields with data that the class has lost, except those that a version without them has saved.
     * A field that the class still declares, as transient or ephemeral, is dropped on purpose.
     */
    private static List<Shape.Field> removedFields(StoredClass stored) {
        ResolvedClass resolved = ResolvedClass.of(stored);
        FieldMapping mapping = resolved.mapping();
        if (mapping == null || mapping.unknown().length == 0) {
            return List.of();
        }
        int own = ownFields(stored.descriptor);
        return IntStream.of(mapping.unknown())
                .filter(each -> each < own)
                .mapToObj(mapping.stored()::get)
                .filter(each -> resolved.unsaved(each) == null && !WITHOUT_DATA.contains(each.type()))
                .toList();
    }

    /** Counts the fields that the writing class had. Its level is followed by those of the fields that it retained. */
    private static int ownFields(Descriptor stored) {
        int count = 0;
        for (Shape each : stored.levels()) {
            count += each.fields().size();
            if (each.name().equals(stored.name())) {
                break;
            }
        }
        return count;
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
    private static void removeRenamedKey(Class<?> type, List<Shape.Field> lost, List<Shape.Field> gained) {
        Field field = SaveableSerializer.keyField(type);
        Shape.Field key = gained.stream()
                .filter(each -> field != null && each.name().equals(field.getName()))
                .findFirst()
                .orElse(null);
        if (key != null) {
            gained.remove(key);
            List<Shape.Field> formerKeys =
                    lost.stream().filter(each -> each.type().equals(key.type())).toList();
            if (formerKeys.size() == 1) {
                lost.removeAll(formerKeys);
            }
        }
    }
}
