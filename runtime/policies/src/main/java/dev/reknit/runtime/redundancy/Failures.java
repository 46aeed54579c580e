package dev.reknit.runtime.redundancy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.AllInstancesFailedException.InstanceFailure;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.event.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The failures of one call so far, in the order of the attempts. Used by one thread at a time. */
final class Failures {
    /** How many failures an exception's message describes; its list contains all. */
    static final int MAX_LISTED = 8;

    private final List<InstanceFailure> failures = new ArrayList<>(2);

    void add(String instance, Throwable failure) {
        failures.add(new InstanceFailure(instance, failure));
    }

    boolean isEmpty() {
        return failures.isEmpty();
    }

    InstanceFailure last() {
        return failures.getLast();
    }

    List<InstanceFailure> all() {
        return failures;
    }

    void clear() {
        failures.clear();
    }

    /** Attaches the recorded failures, as suppressed exceptions, to the failure that ended the call. */
    void attachTo(Throwable end) {
        for (InstanceFailure each : failures) {
            Suppressed.add(end, each.failure());
        }
    }

    /** Creates the exception that reports that all instances have failed. */
    AllInstancesFailedException allFailed(String what, Duration retryAfter) {
        String listed = failures.stream()
                .limit(MAX_LISTED)
                .map(each -> each.instance() + ": " + Fields.describe(each.failure()))
                .collect(Collectors.joining("; "));
        String more = failures.size() > MAX_LISTED ? "; and " + (failures.size() - MAX_LISTED) + " more" : "";
        return new AllInstancesFailedException(what + ": " + listed + more, failures, retryAfter);
    }
}
