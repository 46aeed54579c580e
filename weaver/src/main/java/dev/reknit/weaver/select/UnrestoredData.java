package dev.reknit.weaver.select;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.bytebuddy.jar.asm.Type;

/** Asks about the data that a state method changes, and that a rollback would leave as it is. */
record UnrestoredData(AnnotationUse at, StateWrites writes) {
    /** The types that no call can copy, but that hold no position or running sum which a retry would depend on. */
    private static final Pattern SERVICES = Pattern.compile("java/(lang/|net/|nio/|sql/|text/Format|util/Timer"
            + "|util/concurrent/[A-Z]|io/(OutputStream|Writer|FileDescriptor)|util/zip/ZipFile)");

    /** Further types with a position or a running sum. Whether their objects can be copied depends on the class. */
    private static final List<String> CURSORS =
            List.of("java/util/Iterator", "java/util/Enumeration", "java/util/Spliterator", "java/util/zip/Checksum");

    /** A list of errors must keep its changes, and a queue of jobs must not. They look alike. */
    void checkArguments(Applied state, Problems problems) {
        if (state.source() == Applied.Source.CLASS || state.values().isWritten("arguments")) {
            return;
        }
        Use method = ReachedCalls.use(at.type(), at.guarded());
        int first = at.guarded().isStatic() ? 0 : 1;
        Set<Integer> parameters = IntStream.range(
                        first, first + (Type.getArgumentsAndReturnSizes(method.descriptor()) >> 2) - 1)
                .boxed()
                .collect(Collectors.toSet());
        if (changesCollection(method, parameters, new HashSet<>())) {
            problems.error(
                    at,
                    "changes a collection that it is given; set arguments = true if a failure must undo that, or"
                            + " arguments = false if the changes must stay");
        }
    }

    /** Searches a method, and the plain methods and lambdas of the class to which it passes the given parameters. */
    private boolean changesCollection(Use method, Set<Integer> parameters, Set<Use> searched) {
        for (Access each : searched.add(method) ? writes.bodyOf(method) : List.<Access>of()) {
            Set<Integer> given = IntStream.range(0, each.operands.size())
                    .filter(slot ->
                            each.operands.get(slot) instanceof Integer parameter && parameters.contains(parameter))
                    .boxed()
                    .collect(Collectors.toSet());
            String owner = each.use.owner();
            if (given.contains(0)
                    && StateWrites.isJdkMutator(each.use)
                    && (at.types().is(owner, "java/util/Collection")
                            || at.types().is(owner, "java/util/Map"))) {
                return true;
            } else if (!given.isEmpty()
                    && owner.equals(at.type().name())
                    && writes.declarationOf(each.use)
                            .filter(callee -> !StateWrites.isAnnotated(callee))
                            .isPresent()
                    && changesCollection(each.use, given, searched)) {
                return true;
            }
        }
        return false;
    }

    /** Rejects the use of a transient field whose object has a position or a running sum. */
    void checkTransients(Problems problems) {
        if (at.type().fields().stream().noneMatch(this::isTransientCursor)) {
            return;
        }
        Set<String> used = new TreeSet<>();
        NestTraversal.forEachField(at, field -> {
            if (at.type().fields().contains(field) && isTransientCursor(field)) {
                used.add(field.name());
            }
        });
        if (!used.isEmpty()) {
            problems.error(
                    at,
                    "uses the transient " + String.join(", ", used)
                            + ", whose position or intermediate state a rollback"
                            + " cannot restore; keep the data in a restorable field, such as a list and an index, or"
                            + " mark the field @Ephemeral if each call resets it");
        }
    }

    private boolean isTransientCursor(FieldModel field) {
        Type type = Type.getType(field.descriptor());
        if (!State.isNotStored(field) || type.getSort() != Type.OBJECT) {
            return false;
        }
        List<String> refused = at.index().find(type.getInternalName()).stream()
                .flatMap(each -> at.index().withSuperclasses(each).stream())
                .filter(each -> CapturableTypes.verdict(each.binaryName()).kind() == CapturableTypes.Kind.REFUSED)
                .map(each -> each.name())
                .toList();
        return refused.stream().anyMatch(each -> !SERVICES.matcher(each).lookingAt())
                || (type.getInternalName().startsWith("java/")
                        && CURSORS.stream().anyMatch(each -> at.types().is(type.getInternalName(), each)));
    }
}
