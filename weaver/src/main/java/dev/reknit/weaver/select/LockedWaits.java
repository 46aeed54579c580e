package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Rejects a state method that waits, with the lock of its object, for something that only the other state methods of
 * that object provide. They need the same lock, so the wait never ends.
 *
 * @param isPlain returns whether a method belongs to the application, and has no state annotation
 */
record LockedWaits(ClassModel type, StateWrites writes, Predicate<Use> isPlain) {
    private static final String BLOCKING = "java/util/concurrent/\\w*(Queue|Deque)\\.";

    private static final Pattern WAITS = Pattern.compile("java/util/concurrent/locks/Condition\\.await\\w*|" + BLOCKING
            + "take\\w*|java/util/concurrent/Semaphore\\.acquire\\w*");

    private static final Pattern WAKES = Pattern.compile("java/util/concurrent/locks/Condition\\.signal(All)?|"
            + BLOCKING + "(add|offer|put|push)\\w*|java/util/concurrent/Semaphore\\.release");

    private static final Pattern WAITS_FOR_MONITOR = Pattern.compile("java/lang/Object\\.wait");

    private static final String SYNCHRONIZE = "declare all these methods synchronized, and let one without a state"
            + " annotation wait(), until the others call notifyAll()";

    void check(MethodModel method, AnnotationUse annotationUse, Problems problems) {
        Set<Use> own = fields(use(method), WAKES);
        for (Use field : fields(use(method), WAITS)) {
            List<MethodModel> waking = type.methods().stream()
                    .filter(each -> !each.isInitializer() && !each.hasAny(Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC))
                    .filter(each ->
                            !each.equals(method) && fields(use(each), WAKES).contains(field))
                    .toList();
            // A method that also releases a semaphore only limits its own section.
            boolean isPermit = own.contains(field) && field.descriptor().endsWith("/Semaphore;");
            if (!waking.isEmpty() && !isPermit && waking.stream().noneMatch(each -> isPlain.test(use(each)))) {
                problems.error(
                        annotationUse,
                        "waits for " + field.name() + " with the lock of its object, which "
                                + waking.getFirst().display() + " needs too, so the wait never ends; " + remedy(field));
            }
        }
    }

    /** Returns the remedy for a method that waits, and so must not hold the lock of its object. */
    Optional<String> remedyFor(MethodModel method) {
        return reaches(use(method), WAITS_FOR_MONITOR, new HashSet<>())
                ? Optional.of(SYNCHRONIZE)
                : fields(use(method), WAITS).stream().findFirst().map(LockedWaits::remedy);
    }

    private static String remedy(Use field) {
        return field.descriptor().endsWith("/Condition;")
                ? SYNCHRONIZE
                : "mark " + field.name() + " @Ephemeral, and wait in a method without a state annotation, which passes"
                        + " the result to an annotated one";
    }

    /** Returns the fields of the receiver on whose objects a method makes one of some calls, directly or indirectly. */
    private Set<Use> fields(Use method, Pattern calls) {
        Set<Use> found = new LinkedHashSet<>();
        addFields(method, calls, found, new HashSet<>());
        return found;
    }

    private void addFields(Use method, Pattern calls, Set<Use> found, Set<Use> searched) {
        for (Access each : searched.add(method) ? writes.bodyOf(method) : List.<Access>of()) {
            if (each.use.isField()) {
                continue;
            }
            if (each.source != null && each.source.use.isField() && each.source.isOnThis()) {
                if (reaches(each.use, calls, new HashSet<>())) {
                    found.add(each.source.use);
                }
            } else if (each.isOnThis() && isPlain.test(each.use)) {
                addFields(each.use, calls, found, searched);
            }
        }
    }

    /** Follows the calls of an object on itself and on its fields. */
    private boolean reaches(Use call, Pattern calls, Set<Use> searched) {
        return calls.matcher(call.owner() + '.' + call.name()).matches()
                || (searched.add(call)
                        && writes.bodyOf(call).stream()
                                .filter(each -> !each.use.isField())
                                .filter(each -> each.isOnThis() || (each.source != null && each.source.isOnThis()))
                                .anyMatch(each -> reaches(each.use, calls, searched)));
    }

    private Use use(MethodModel method) {
        return ReachedCalls.use(type, method);
    }
}
