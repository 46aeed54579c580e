package dev.reknit.weaver.check;

import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Warns where the methods of a durable class lead to writes by reflection. Checkpoints find these only as long as the state is small. */
final class Reflection {
    private static final Pattern WRITERS = Pattern.compile(String.join(
            "|",
            "java/lang/reflect/Field\\.set(Boolean|Byte|Char|Short|Int|Long|Float|Double)?",
            ".*/databind/.*\\.(updateValue|readerForUpdating|withValueToUpdate)",
            "org/springframework/.*/ReflectionUtils\\.setField",
            "org/apache/commons/lang3?/reflect/FieldUtils\\.write(Declared)?Field"));

    private Reflection() {}

    static void check(Subject durable, Problems problems) {
        CodeUses code = new CodeUses(durable.index());
        String name = durable.type().name();
        List<Use> roots = durable.type().methods().stream()
                .filter(each -> !each.isStatic() && !each.isInitializer())
                .map(each -> new Use(false, name, each.name(), each.descriptor()))
                .toList();
        Set<String> writers = new TreeSet<>();
        for (Use method : CallGraph.reach(durable.index(), code, durable.type(), roots, List.of())) {
            for (Use each : code.of(method)) {
                if (!each.isField()
                        && WRITERS.matcher(each.owner() + "." + each.name()).matches()
                        && !isFound(each, method, name)) {
                    writers.add(Surroundings.simpleName(each.owner()) + "." + each.name() + "(…) in "
                            + Surroundings.simpleName(method.owner()));
                }
            }
        }
        if (!writers.isEmpty()) {
            problems.warning(
                    durable,
                    "leads to " + String.join(", ", writers)
                            + ". What reflection writes into a state of more than 10,000 objects is in no checkpoint; call setters, or make"
                            + " those fields public");
        }
    }

    /** The fields of a nest that uses reflection itself are compared. */
    private static boolean isFound(Use write, Use method, String durable) {
        return write.owner().startsWith("java/")
                && Surroundings.outermost(method.owner()).equals(Surroundings.outermost(durable));
    }
}
