package dev.reknit.weaver.track;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Detects whether the methods of a durable class can reach a write by reflection, which no barrier reports. */
public final class Reflection {
    private static final Pattern WRITERS = Pattern.compile(String.join(
            "|",
            "java/lang/reflect/Field\\.set(Boolean|Byte|Char|Short|Int|Long|Float|Double)?",
            "java/lang/invoke/MethodHandles\\$Lookup\\.(findSetter|unreflectSetter|unreflectVarHandle)",
            ".*/databind/.*\\.(updateValue|readerForUpdating|withValueToUpdate)",
            "org/springframework/.*/(Reflection(Test)?Utils\\.setField|DirectFieldAccessor\\.<init>)",
            "org/springframework/beans/PropertyAccessorFactory\\.forDirectFieldAccess",
            "org/apache/commons/lang3?/reflect/FieldUtils\\.write(Declared)?Field"));

    private Reflection() {}

    /**
     * Returns whether the methods of a durable class can reach a write by reflection.
     *
     * @param state the binary names of the classes that the state may contain, separated by commas
     */
    static boolean isReached(ClassIndex index, ClassModel durable, String state) {
        CodeUses code = new CodeUses(index);
        List<String> stateClasses = List.of(state.replace('.', '/').split(","));
        for (Use method : CallGraph.reach(index, code, durable, methods(index, durable), stateClasses)) {
            for (Use each : code.of(method)) {
                if (!each.isField() && writes(each.owner(), each.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the warning for a durable class that can reach a write by reflection. The reflective code may have
     * retained a part of the state from an earlier call.
     */
    public static Optional<Problem> warning(ClassModel durable, TrackedNest nest) {
        String message = "its methods lead to writes by reflection. Each checkpoint and each commit"
                + " compares the whole state to find them; change a copy and put that in its place, or call setters";
        return Optional.ofNullable(nest.saved().get(durable.name()))
                .filter(SavedClass::reflects)
                .map(_ -> new Problem(
                        Problem.Severity.WARNING,
                        durable.binaryName(),
                        "",
                        "Checkpointed",
                        null,
                        null,
                        message,
                        WeaveCode.WRITE_BY_REFLECTION));
    }

    /** Returns whether a method, given by its class's internal name and its own name, writes by reflection. */
    static boolean writes(String owner, String method) {
        return WRITERS.matcher(owner + "." + method).matches();
    }

    /** Returns the instance methods of a class, including inherited ones. */
    private static List<Use> methods(ClassIndex index, ClassModel durable) {
        return index.withSuperclasses(durable).stream()
                .flatMap(type -> type.methods().stream()
                        .filter(each -> !each.isStatic() && !each.isInitializer())
                        .map(each -> new Use(false, type.name(), each.name(), each.descriptor())))
                .toList();
    }
}
