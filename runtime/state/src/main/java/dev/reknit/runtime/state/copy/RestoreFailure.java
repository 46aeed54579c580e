package dev.reknit.runtime.state.copy;

import dev.reknit.StateRestoreException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.codecs.ObjectPath;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A part of the state that was not restored.
 *
 * @param reason the reason, for messages
 * @param cause the exception from capturing or restoring the part, or null
 * @param uncertain whether the part was never captured, so that it is unknown whether it has changed
 */
public record RestoreFailure(
        ObjectPath place, String reason, @Nullable Throwable cause, boolean uncertain) {
    public static final int MAX_LISTED = 8;

    private static final String CONFLICT =
            "another thread has changed it since, so the failed call's changes stay; if it belongs to a shared service, mark its field or class @Ephemeral; if it is data, make the outer method @Atomic, and annotate every method that writes it";

    /** Creates the failure for a part that both the call and another thread have written. */
    public static RestoreFailure conflict(ObjectPath place) {
        return new RestoreFailure(place, CONFLICT, null, false);
    }

    /** Creates the failure for an unwoven object that has changed while both the call and another thread used it. */
    public static RestoreFailure inUse(ObjectPath place) {
        return new RestoreFailure(
                place,
                "another thread uses it too; mark its field @Ephemeral if it is a service, or use it only in @Atomic methods",
                null,
                true);
    }

    /** Creates the failure for a change that another thread or the call's unwoven code may have made. */
    public static RestoreFailure unattributed(ObjectPath place) {
        return new RestoreFailure(
                place,
                "either another thread or unwoven code has changed it; if unwoven code writes it, pass it as a direct argument",
                null,
                true);
    }

    /** Reports the conflicts among some failures, so that no policy repeats the call. Returns whether there are any. */
    public static boolean reportConflicts(Site site, List<RestoreFailure> failures, @Nullable Throwable cause) {
        String conflicts = failures.isEmpty()
                ? ""
                : paths(failures.stream()
                        .filter(each -> each.reason.equals(CONFLICT))
                        .toList());
        if (!conflicts.isEmpty()) {
            Environment.current().reportRollbackConflict(site, conflicts, cause);
        }
        return !conflicts.isEmpty();
    }

    /**
     * Creates the failure for a part that could not be restored.
     *
     * @param cause the exception; null if writing succeeded, but the part still differs from its saved contents
     */
    public static RestoreFailure of(ObjectPath place, @Nullable Throwable cause) {
        String reason = cause == null ? "it does not accept its former elements" : cause.toString();
        return new RestoreFailure(place, reason, cause, false);
    }

    /** Creates the failure for a part that could not be captured. */
    public static RestoreFailure of(Unsaved part) {
        return new RestoreFailure(part.place(), part.reason(), part.cause(), true);
    }

    /** Returns the paths of the failures on one line, or an empty string if there are no failures. */
    public static String paths(List<RestoreFailure> failures) {
        return failures.isEmpty() ? "" : list(failures, each -> each.place().toString());
    }

    /** Creates the exception that reports one or more failures to the caller. */
    public static StateRestoreException exception(Site site, List<RestoreFailure> failures) {
        List<RestoreFailure> certain =
                failures.stream().filter(each -> !each.uncertain).toList();
        List<RestoreFailure> uncertain =
                failures.stream().filter(each -> each.uncertain).toList();
        String message = site + ": the state is restored";
        if (!certain.isEmpty()) {
            message += " except for " + list(certain, RestoreFailure::describe);
        }
        if (!uncertain.isEmpty()) {
            message += "; may have changed and cannot be restored: " + list(uncertain, RestoreFailure::describe);
        }
        return new StateRestoreException(message, failures.get(0).cause());
    }

    /**
     * Attaches a rollback failure to the exception that caused the rollback. The first rollback failure is attached
     * even if that exception already has many suppressed exceptions.
     */
    public static void attach(Throwable failure, Throwable rollbackFailure) {
        try {
            for (Throwable each : failure.getSuppressed()) {
                if (each instanceof StateRestoreException) {
                    Suppressed.add(failure, rollbackFailure);
                    return;
                }
            }
            if (rollbackFailure != failure) {
                failure.addSuppressed(rollbackFailure);
            }
        } catch (Throwable full) {
            // There is not even enough memory or stack to attach the failure.
        }
    }

    private String describe() {
        return place + " (" + reason + ")";
    }

    private static String list(List<RestoreFailure> failures, Function<RestoreFailure, String> describe) {
        // Remove duplicates: a part is in the list once for each call that accessed it.
        List<String> all = failures.stream().map(describe).distinct().toList();
        String listed = all.stream().limit(MAX_LISTED).collect(Collectors.joining(", "));
        return all.size() > MAX_LISTED ? listed + " and " + (all.size() - MAX_LISTED) + " more" : listed;
    }
}
