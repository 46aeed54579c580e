package dev.reknit.launcher;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.platform.engine.UniqueId;

/** Implements {@link SlowExcept}. */
final class SlowCases implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        ExtensionContext sweep = context.getParent().orElseThrow();
        if (sweep.getTestMethod().isEmpty()) {
            return ConditionEvaluationResult.enabled(null);
        }
        Share share = Share.OF_THIS_JVM;
        if (share != null && share.runningPlans().get() == 1 && !share.isDue(UniqueId.parse(context.getUniqueId()))) {
            return ConditionEvaluationResult.disabled("belongs to another share, or has already run");
        }
        if (Boolean.getBoolean("reknit.slow") || Boolean.getBoolean("reknit.sweeps")) {
            return ConditionEvaluationResult.enabled(null);
        }
        int[] kept =
                context.getRequiredTestMethod().getAnnotation(SlowExcept.class).value();
        int number = sweep.getStore(Namespace.create(SlowCases.class))
                .computeIfAbsent(
                        "cases",
                        any -> new Count(IntStream.of(kept).max().orElseThrow(), new AtomicInteger()),
                        Count.class)
                .seen
                .incrementAndGet();
        return IntStream.of(kept).anyMatch(each -> each == number)
                ? ConditionEvaluationResult.enabled(null)
                : ConditionEvaluationResult.disabled("runs with -Pslow or -Dreknit.sweeps");
    }

    /** The cases of one sweep. JUnit closes it after the last, so a sweep cannot shrink to no case unnoticed. */
    private record Count(int needed, AtomicInteger seen) implements AutoCloseable {
        @Override
        public void close() {
            if (seen.get() < needed) {
                throw new AssertionError("@SlowExcept names case " + needed + ", but the test has only " + seen);
            }
        }
    }
}
