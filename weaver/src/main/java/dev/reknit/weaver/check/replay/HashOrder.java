package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.Surroundings;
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

    static void check(Subject subject, Problems problems) {
        Set<String> fields = new TreeSet<>();
        Surroundings.forEachField(subject, field -> {
            if (hasKeysByIdentity(subject, field)) {
                fields.add(field.name());
            }
        });
        if (!fields.isEmpty()) {
            fields.removeAll(ordered(subject));
        }
        if (!fields.isEmpty() && calls(subject, TYPES, ITERATIONS) && makesTable(subject)) {
            problems.warning(
                    WeaveCode.REPLAY_ORDER_UNSTABLE,
                    subject,
                    "may iterate over " + String.join(", ", fields)
                            + ", whose keys do not override hashCode, so that a HashMap or HashSet has another"
                            + " order in each process: the call is saved as values, and replicas may differ; use a"
                            + " LinkedHashMap, LinkedHashSet or EnumMap");
        }
    }

    private static boolean hasKeysByIdentity(Subject subject, FieldModel field) {
        if (!(Signatures.of(field) instanceof TypeUse.Named table
                && TYPES.contains(table.name())
                && !table.arguments().isEmpty()
                && table.arguments().get(0) instanceof TypeUse.Named key)) {
            return false;
        }
        ClassModel type = key.name().startsWith("java/")
                ? null
                : subject.index().find(key.name()).orElse(null);
        return type != null
                && !type.isInterface()
                && new Hierarchy(type, subject.index())
                        .methods("hashCode").stream()
                                .allMatch(each -> each.owner().startsWith("java/lang/"));
    }

    /** Returns the instance fields that are only ever assigned new ordered collections. */
    private static Set<String> ordered(Subject subject) {
        Map<String, Boolean> ordered = new HashMap<>();
        Assignments.Source source = (owner, name, descriptor) -> ORDERED.contains(owner);
        Assignments.Listener listener = (field, isStatic, isOrdered) -> {
            if (!isStatic) {
                ordered.merge(field, isOrdered, Boolean::logicalAnd);
            }
        };
        CodeUses.read(subject.index(), subject.type().name(), member -> new Assignments(source, listener));
        ordered.values().removeIf(is -> !is);
        return ordered.keySet();
    }

    private static boolean makesTable(Subject subject) {
        for (MethodModel each : subject.type().methods()) {
            if (each.name().equals("<init>")
                    && calls(
                            new Subject(subject.type(), each, null, subject.annotation(), subject.index()),
                            TABLES,
                            Set.of("<init>"))) {
                return true;
            }
        }
        return false;
    }

    private static boolean calls(Subject subject, Set<String> owners, Set<String> names) {
        Set<String> called = new HashSet<>();
        Surroundings.forEachCallOfPlatform(subject, (owner, name, descriptor) -> {
            if (owners.contains(owner)) {
                called.add(name);
            }
        });
        return called.stream().anyMatch(names::contains);
    }
}
