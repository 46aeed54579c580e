package dev.reknit.runtime.encoding;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a program says about the fields in what it writes, for programs of other versions that run at the same time. An older one would take a renamed field for a new one, and go on
 * without its value.
 *
 * @param text a line {@code Class.field former} for each former name of a field, and {@code Class.field} for each field that the writer only keeps for others
 * @hidden Internal; not part of the API.
 */
public record FieldNotes(String text) {
    /** Where there is nothing to say. */
    public static final FieldNotes NONE = new FieldNotes("");

    /** Those of this program about the classes that some records of type {@link RecordSink#CLASSES} describe. */
    public static FieldNotes of(List<byte[]> classes, StateTypes types) {
        Set<String> lines = new TreeSet<>();
        forEach(classes, types, (name, stored, today) -> {
            Shape.Field own = today.get(stored);
            if (own == null) {
                lines.add(name);
            } else {
                own.formerNames().forEach(each -> lines.add(name + ' ' + each));
            }
        });
        return new FieldNotes(String.join("\n", lines));
    }

    /**
     * Refuses what has a field under a later name than this program knows.
     *
     * @throws StateReadException if it does
     */
    public void check(List<byte[]> classes, StateTypes types) {
        if (!text.isEmpty()) {
            Set<String> lines = lines();
            forEach(
                    classes,
                    types,
                    (name, stored, today) -> today.values().forEach(each -> {
                        if (!today.containsKey(stored)
                                && !each.isNamed(stored)
                                && lines.contains(name + ' ' + each.name())) {
                            throw new StateReadException(
                                    "a newer version of the application has renamed " + each.name() + " to " + name);
                        }
                    }));
        }
    }

    Set<String> lines() {
        return text.lines().collect(Collectors.toSet());
    }

    private interface FieldVisitor {
        void visit(String withClass, String stored, Map<String, Shape.Field> today);
    }

    private static void forEach(List<byte[]> classes, StateTypes types, FieldVisitor visitor) {
        StoredGraph stored = new GraphDecoding(types).stored();
        classes.forEach(each -> stored.record(RecordSink.CLASSES, each));
        for (StoredClass type : stored.classes()) {
            Serializer serializer = type.fields().isEmpty() ? null : types.find(type.descriptor);
            if (serializer != null) {
                Map<String, Shape.Field> today = new HashMap<>();
                serializer.shapes().forEach(level -> level.fields().forEach(each -> today.put(each.name(), each)));
                type.fields()
                        .forEach(each -> visitor.visit(type.descriptor.name() + '.' + each.name(), each.name(), today));
            }
        }
    }
}
