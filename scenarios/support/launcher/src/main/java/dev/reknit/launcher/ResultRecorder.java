package dev.reknit.launcher;

import dev.reknit.launcher.Results.Status;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Under {@code .ci/slow}, adds the start and the end of each case, and every other failure, to the {@link Results}. */
public final class ResultRecorder implements TestExecutionListener {
    private static final int MAX_FAILURE_LENGTH = 500;

    private final @Nullable Share share = Share.OF_THIS_JVM;
    private final Set<UniqueId> methods = ConcurrentHashMap.newKeySet();
    private final Set<UniqueId> sweeps = ConcurrentHashMap.newKeySet();
    private final Map<UniqueId, Long> startNanos = new ConcurrentHashMap<>();
    private volatile boolean isOutermost;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        isOutermost = share != null && share.runningPlans().incrementAndGet() == 1;
        if (isOutermost) {
            plan.getRoots().stream()
                    .flatMap(engine -> plan.getDescendants(engine).stream())
                    .filter(each -> plan.getChildren(each).isEmpty())
                    .forEach(each -> (Share.isSweep(each.getUniqueIdObject(), each.getSource()) ? sweeps : methods)
                            .add(each.getUniqueIdObject()));
        }
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        if (share != null) {
            share.runningPlans().decrementAndGet();
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isCase(test)) {
            startNanos.put(test.getUniqueIdObject(), System.nanoTime());
            record(Status.STARTED, test, "");
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        if (share != null && isCase(test) && share.isDue(test.getUniqueIdObject())) {
            record(Status.SKIPPED, test, "");
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (!isOutermost) {
            return;
        }
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            String failure = result.getThrowable().map(Throwable::toString).orElse("");
            failure = failure.substring(0, Math.min(failure.length(), MAX_FAILURE_LENGTH));
            record(isCase(test) ? Status.FAILED : Status.ERROR, test, failure);
        } else if (isCase(test)) {
            record(result.getThrowable().isPresent() ? Status.SKIPPED : Status.PASSED, test, "");
        } else if (sweeps.contains(test.getUniqueIdObject())) {
            record(Status.SWEPT, test, "");
        }
    }

    private boolean isCase(TestIdentifier test) {
        return isOutermost
                && (methods.contains(test.getUniqueIdObject())
                        || test.getParentIdObject().filter(sweeps::contains).isPresent());
    }

    private void record(Status status, TestIdentifier test, String failure) {
        if (share != null) {
            UniqueId id = test.getUniqueIdObject();
            long now = System.nanoTime();
            long millis = TimeUnit.NANOSECONDS.toMillis(now - startNanos.getOrDefault(id, now));
            share.results().add(status, id, millis, name(test), failure);
        }
    }

    private static String name(TestIdentifier test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return test.getLegacyReportingName();
        }
        String last = test.getUniqueIdObject().getLastSegment().getValue();
        return method.getClassName() + "#" + method.getMethodName()
                + (last.startsWith("#") ? "[" + last.substring(1) + "]" : "");
    }
}
