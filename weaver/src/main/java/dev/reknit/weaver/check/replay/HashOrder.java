package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Warns of a journaled method that may iterate over a hash table whose order differs between processes. The check
 * follows no data flow. It applies if the method iterates, it uses a set or map whose keys do not override
 * {@code hashCode}, and a constructor creates a hash table. Fields that are only assigned new ordered collections are
 * ignored.
 */
final class HashOrder {
    private static final Set<String> TABLES = Set.of("java/util/HashMap", "java/util/HashSet");
    private static final Set<String> ORDERED = Set.of(
            "java/util/EnumMap",
            "java/util/EnumSet",
            "java/util/LinkedHashMap",
            "java/util/LinkedHashSet",
            "java/util/TreeMap",
            "java/util/TreeSet");
    private static final Set<String> TYPES =
            Set.of("java/util/Map", "java/util/Set", "java/util/HashMap", "java/util/HashSet");
    private static final Set<String> ITERATIONS = Set.of("iterator", "stream", "forEach", "toArray", "values");

    private HashOrder() {}

    static void check(AnnotationUse annotationUse, Problems problems) {
        Set<String> fields = new TreeSet<>();
        NestTraversal.forEachField(annotationUse, field -> {
            if (hasKeysByIdentity(annotationUse, field)) {
                fields.add(field.name());
            }
        });
        if (!fields.isEmpty()) {
            fields.removeAll(ordered(annotationUse));
        }
        if (!fields.isEmpty() && calls(annotationUse, TYPES, ITERATIONS) && makesTable(annotationUse)) {
            problems.warning(
                    WeaveCode.REPLAY_ORDER_UNSTABLE,
                    annotationUse,
                    "may iterate over " + String.join(", ", fields)
                            + ", whose keys do not override hashCode, so that a HashMap or HashSet has another"
                            + " order in each process: the call is saved as values, and replicas may differ; use a"
                            + " LinkedHashMap, LinkedHashSet or EnumMap");
        }
    }

    private static boolean hasKeysByIdentity(AnnotationUse annotationUse, FieldModel field) {
        if (!(Signatures.of(field) instanceof TypeUse.Named table
                && TYPES.contains(table.name())
                && !table.arguments().isEmpty()
                && table.arguments().get(0) instanceof TypeUse.Named key)) {
            return false;
        }
        ClassModel type = key.name().startsWith("java/")
                ? null
                : annotationUse.index().find(key.name()).orElse(null);
        return type != null
                && !type.isInterface()
                && new Hierarchy(type, annotationUse.index())
                        .methods("hashCode").stream()
                                .allMatch(each -> each.owner().startsWith("java/lang/"));
    }

    /** Returns the instance fields that are only ever assigned new ordered collections. */
    private static Set<String> ordered(AnnotationUse annotationUse) {
        Map<String, Boolean> ordered = new HashMap<>();
        Assignments.Source source = (owner, name, descriptor) -> ORDERED.contains(owner);
        Assignments.Listener listener = (field, isStatic, isOrdered) -> {
            if (!isStatic) {
                ordered.merge(field, isOrdered, Boolean::logicalAnd);
            }
        };
        CodeUses.read(annotationUse.index(), annotationUse.type().name(), member -> new Assignments(source, listener));
        ordered.values().removeIf(is -> !is);
        return ordered.keySet();
    }

    private static boolean makesTable(AnnotationUse annotationUse) {
        for (MethodModel each : annotationUse.type().methods()) {
            if (each.name().equals("<init>")
                    && calls(
                            new AnnotationUse(
                                    annotationUse.type(),
                                    each,
                                    null,
                                    annotationUse.annotation(),
                                    annotationUse.index()),
                            TABLES,
                            Set.of("<init>"))) {
                return true;
            }
        }
        return false;
    }

    private static boolean calls(AnnotationUse annotationUse, Set<String> owners, Set<String> names) {
        Set<String> called = new HashSet<>();
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> {
            if (owners.contains(owner)) {
                called.add(name);
            }
        });
        return called.stream().anyMatch(names::contains);
    }
}
