package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Notes about renamed and retained fields, which a process writes for processes of other versions that run at the same
 * time. Without them, an older version would treat a renamed field as unknown, and continue without its value.
 *
 * @param text a line {@code Class.field former} for each former name of a field, and {@code Class.field} for each field
 *     that the writer only retains for other versions, which a {@link StateHash} ignores
 */
public record FieldNotes(String text) {
    /** The empty notes. */
    public static final FieldNotes NONE = new FieldNotes("");

    /** Returns this version's notes on the classes that some {@link RecordSink#CLASSES} records describe. */
    public static FieldNotes of(List<byte[]> classes, StateTypes types) {
        Set<String> lines = new TreeSet<>();
        forEachStoredField(classes, types, (qualifiedName, stored, currentFields) -> {
            Shape.Field current = currentFields.get(stored);
            if (current == null) {
                lines.add(qualifiedName);
            } else {
                current.formerNames().forEach(each -> lines.add(qualifiedName + ' ' + each));
            }
        });
        return new FieldNotes(String.join("\n", lines));
    }

    /**
     * Rejects a state in which a newer version has renamed a field of this version.
     *
     * @throws StateReadException if there is such a field
     */
    public void check(List<byte[]> classes, StateTypes types) {
        if (!text.isEmpty()) {
            Set<String> lines = lines();
            forEachStoredField(classes, types, (qualifiedName, stored, currentFields) -> {
                for (Shape.Field own : currentFields.values()) {
                    // This version does not know the stored name, whose former name is that of one of its own fields.
                    boolean isUnknownHere = !currentFields.containsKey(stored) && !own.isNamed(stored);
                    if (isUnknownHere && lines.contains(qualifiedName + ' ' + own.name())) {
                        throw new StateReadException("a newer version of the application has renamed " + own.name()
                                + " to " + qualifiedName);
                    }
                }
            });
        }
    }

    public Set<String> lines() {
        return text.lines().collect(Collectors.toSet());
    }

    private interface FieldVisitor {
        void visit(String qualifiedName, String storedName, Map<String, Shape.Field> currentFields);
    }

    private static void forEachStoredField(List<byte[]> classes, StateTypes types, FieldVisitor visitor) {
        StoredGraph stored = new StoredGraph();
        classes.forEach(each -> stored.record(RecordSink.CLASSES, each));
        for (StoredClass type : stored.classes()) {
            Serializer serializer = type.fields().isEmpty() ? null : types.find(type.descriptor);
            if (serializer != null) {
                Map<String, Shape.Field> currentFields = new HashMap<>();
                serializer
                        .shapes()
                        .forEach(level -> level.fields().forEach(each -> currentFields.put(each.name(), each)));
                type.fields()
                        .forEach(each ->
                                visitor.visit(type.descriptor.name() + '.' + each.name(), each.name(), currentFields));
            }
        }
    }
}
