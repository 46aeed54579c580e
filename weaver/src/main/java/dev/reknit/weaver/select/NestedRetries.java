package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Detects nested retries: retried methods of a class that call each other, so that their attempts multiply. Methods
 * covered by the same class-level annotation are exempt, because the runtime applies that annotation only once.
 */
final class NestedRetries {
    /** Stands for unlimited attempts, and caps products so that they do not overflow. */
    private static final long ENDLESS = 1_000_000_000;

    private final ClassModel type;

    /** The retried methods, by name and descriptor. */
    private final Map<String, MethodPlan> retried = new LinkedHashMap<>();

    /** The memoized results of {@link #within}. An entry is 1 while it is being computed, which ends recursion. */
    private final Map<String, Long> within = new HashMap<>();

    private NestedRetries(ClassModel type, List<MethodPlan> methods) {
        this.type = type;
        for (MethodPlan each : methods) {
            Applied retry = each.applied(PolicyAnnotation.RETRY);
            if (retry != null && attempts(retry) > 1) {
                retried.put(OwnCalls.key(each.method()), each);
            }
        }
    }

    /** Returns a warning for each method whose retries are multiplied by those of a method that it calls. */
    static List<Problem> warnings(ClassModel type, List<MethodPlan> methods, ClassIndex index) {
        NestedRetries nestedRetries = new NestedRetries(type, methods);
        Problems problems = new Problems();
        for (MethodPlan each : nestedRetries.retried.values()) {
            long within = nestedRetries.within(each);
            if (within > 1 && nestedRetries.recurses(each)) {
                long attempts = attempts(retry(each));
                problems.warning(
                        new AnnotationUse(type, each.method(), null, retry(each).values(), index),
                        "is recursive, so its attempts multiply at each level: up to "
                                + (attempts == ENDLESS ? "endlessly many" : attempts + "^n for a call n levels deep")
                                + "; move @" + retry(each).values().writtenName()
                                + " to a method that starts the recursion, or to the step that can fail");
            } else if (within > 1) {
                Applied retry = retry(each);
                long all = Math.min(ENDLESS, within * attempts(retry));
                problems.warning(
                        new AnnotationUse(type, each.method(), null, retry.values(), index),
                        "calls " + nestedRetries.called(each) + ", which also retries: up to "
                                + (all == ENDLESS
                                                || nestedRetries.reachable(each).stream()
                                                        .anyMatch(nestedRetries::recurses)
                                        ? "endlessly many"
                                        : all)
                                + " for one call, unless settings change maxRetries;"
                                + " remove @" + retry.values().writtenName()
                                + " from one of them, or put one on the class for both");
            }
        }
        return problems.all();
    }

    /** Returns whether a method is in a cycle of calls that multiplies attempts. */
    private boolean recurses(MethodPlan method) {
        return reachable(method).stream()
                .anyMatch(each ->
                        !shareClassRetry(each, method) && reachable(each).contains(method));
    }

    private Set<MethodPlan> reachable(MethodPlan from) {
        Set<MethodPlan> found = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<MethodPlan> pending = new ArrayDeque<>(next(from));
        for (MethodPlan each = pending.poll(); each != null; each = pending.poll()) {
            if (found.add(each)) {
                pending.addAll(next(each));
            }
        }
        return found;
    }

    /** Returns the maximum number of nested attempts that one attempt of a method can cause. */
    private long within(MethodPlan method) {
        String key = OwnCalls.key(method.method());
        Long known = within.putIfAbsent(key, 1L);
        if (known != null) {
            return known;
        }
        long max = 1;
        for (MethodPlan each : next(method)) {
            long own = shareClassRetry(each, method) ? 1 : attempts(retry(each));
            max = Math.max(max, Math.min(ENDLESS, own * within(each)));
        }
        within.put(key, max);
        return max;
    }

    /** Returns the first callee that multiplies the attempts, formatted for the warning. */
    private String called(MethodPlan by) {
        for (MethodPlan each : next(by)) {
            if (each == by) {
                return "itself";
            }
            if (!shareClassRetry(each, by) || within(each) > 1) {
                return each.method().display();
            }
        }
        return "";
    }

    /** Returns the nearest retried method on each call path within the class. */
    private List<MethodPlan> next(MethodPlan from) {
        return OwnCalls.nearest(type, from.method(), retried);
    }

    private static boolean shareClassRetry(MethodPlan inner, MethodPlan outer) {
        return retry(inner).source() == Applied.Source.CLASS
                && retry(outer).source() == Applied.Source.CLASS
                && retry(inner).values().equals(retry(outer).values());
    }

    private static Applied retry(MethodPlan method) {
        return Objects.requireNonNull(method.applied(PolicyAnnotation.RETRY));
    }

    private static long attempts(Applied retry) {
        long retries = retry.values().number("maxRetries");
        return retries < 0 ? ENDLESS : retries + 1;
    }
}
