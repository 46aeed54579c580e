package dev.reknit.spring.internal.rewrite;

import dev.reknit.spring.internal.rewrite.SettingsFile.Key;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.openrewrite.java.JavaIsoVisitor;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.TypeUtils;

/** Marks the keys of Resilience4j whose effect changes. Each difference is marked once in a file, at its first key. */
final class SettingsDifferences {
    private static final String CLOUD = "org.springframework.cloud.client.circuitbreaker.";

    /** The names in the whole build as they are written, by module and uniform name. */
    private final Map<String, Set<String>> spellings = new HashMap<>();

    void addNames(SettingsFile file) {
        file.keys.forEach(each -> spellings(each.module(), each.name()).add(each.name()));
    }

    /** Adds the names in annotations, and the literal ids and groups of Spring Cloud's factories. */
    void addNames(J.CompilationUnit unit) {
        for (JavaType.Method method : unit.getTypesInUse().getDeclaredMethods()) {
            for (JavaType.FullyQualified each : OldLibrary.RESILIENCE4J.annotations(method)) {
                String module = SettingsFile.uniform(each.getClassName());
                MethodDifferences.values(List.of(each), "name")
                        .map(String::valueOf)
                        .forEach(name -> spellings(module, name).add(name));
            }
        }
        if (unit.getTypesInUse().getUsedMethods().stream().anyMatch(SettingsDifferences::createsCloudBreaker)) {
            new JavaIsoVisitor<Integer>() {
                @Override
                public J.Literal visitLiteral(J.Literal literal, Integer unused) {
                    if (literal.getValue() instanceof String id
                            && getCursor().getParentTreeCursor().getValue() instanceof J.MethodInvocation call
                            && call.getMethodType() != null
                            && createsCloudBreaker(call.getMethodType())) {
                        List.of("circuitbreaker", "timelimiter", "bulkhead", "threadpoolbulkhead")
                                .forEach(module -> spellings(module, id).add(id));
                    }
                    return literal;
                }
            }.visit(unit, 0);
        }
    }

    private static boolean createsCloudBreaker(JavaType.Method method) {
        return method.getName().equals("create")
                && (TypeUtils.isAssignableTo(CLOUD + "CircuitBreakerFactory", method.getDeclaringType())
                        || TypeUtils.isAssignableTo(
                                CLOUD + "ReactiveCircuitBreakerFactory", method.getDeclaringType()));
    }

    private Set<String> spellings(String module, String name) {
        return spellings.computeIfAbsent(module + "/" + SettingsFile.uniform(name), key -> new TreeSet<>());
    }

    /** Returns the text of a file with its marks. */
    String marked(SettingsFile file) {
        Map<String, Key> comments = new LinkedHashMap<>();
        for (Key each : file.keys) {
            Set<String> names = spellings(each.module(), each.name());
            if (names.size() > 1) {
                comments.putIfAbsent(ReviewMark.SIMILAR_NAMES.comment() + " " + String.join(", ", names), each);
            }
            switch (each.attribute()) {
                case "slowcalldurationthreshold", "slowcallratethreshold" ->
                    comments.putIfAbsent(ReviewMark.SLOW_CALL.comment(), each);
                case "limitrefreshperiod" -> comments.putIfAbsent(ReviewMark.RATE_PERIOD.comment(), each);
                case "slidingwindowtype" -> {
                    // A placeholder may select either type.
                    if (!SettingsFile.uniform(each.value()).equals("countbased")) {
                        comments.putIfAbsent(ReviewMark.TIME_WINDOW.comment(), each);
                    }
                }
                default -> {}
            }
        }
        return file.commented(comments);
    }
}
