package dev.reknit.runtime;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.FaultToleranceException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.runtime.internal.LateRejections;
import dev.reknit.runtime.internal.Reconnections;
import dev.reknit.runtime.internal.SqlCondition;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Examines the causes of a failure, and the failures of a pool's members. Also classifies single exceptions by whether
 * a request may have been sent before them.
 */
final class Causes {
    /** Limits the length of a cause chain, since causes may form a cycle. */
    static final int MAX_DEPTH = 20;

    private Causes() {}

    /** Returns a failure and its causes, outermost first. An error or an exhausted pool ends the chain. */
    static List<Throwable> of(Throwable failure) {
        List<Throwable> chain = new ArrayList<>(2);
        for (Throwable each = failure; each != null && chain.size() < MAX_DEPTH; each = next(each)) {
            chain.add(each);
        }
        return chain;
    }

    /** Returns the next exception in the chain of {@link #of}; null at its end. */
    static @Nullable Throwable next(Throwable failure) {
        return failure instanceof Error || isExhaustedPool(failure) ? null : failure.getCause();
    }

    /**
     * Returns whether a failure reports an exhausted pool. The superclass is tested first, so that checking an
     * application's own exception loads none of the policies' exception classes.
     */
    static boolean isExhaustedPool(Throwable failure) {
        return failure instanceof FaultToleranceException && failure instanceof AllInstancesFailedException;
    }

    /** Returns the failures of the members if a pool is exhausted, and otherwise none. */
    static List<Throwable> members(Throwable failure) {
        return isExhaustedPool(failure)
                ? ((AllInstancesFailedException) failure)
                        .failures().stream()
                                .map(AllInstancesFailedException.InstanceFailure::failure)
                                .toList()
                : List.of();
    }

    /**
     * Returns the failures whose retries a {@linkplain LateRejections late rejection} has ended, and none for any other
     * exception. The rejection shows as much about the call as these failures would have.
     */
    static List<Throwable> retriedBefore(Throwable failure) {
        return failure instanceof FaultToleranceException && LateRejections.hasEndedRetries(failure)
                ? Arrays.stream(failure.getSuppressed())
                        .filter(each -> !FailureMatcher.hasCause(each, FailureMatcher::isRejection))
                        .toList()
                : List.of();
    }

    /** Returns all exceptions that a failure refers to, including itself and suppressed ones. */
    static Set<Throwable> reachable(@Nullable Throwable failure) {
        Set<Throwable> found = Collections.newSetFromMap(new IdentityHashMap<>(4));
        collect(failure, found, 0);
        return found;
    }

    private static void collect(@Nullable Throwable failure, Set<Throwable> found, int depth) {
        if (failure != null && depth < MAX_DEPTH && found.add(failure)) {
            collect(failure.getCause(), found, depth + 1);
            for (Throwable each : failure.getSuppressed()) {
                collect(each, found, depth + 1);
            }
        }
    }

    /** Returns whether an exception, regardless of its causes, is thrown only before a request is sent. */
    static boolean precedesRequest(Throwable failure) {
        if (!(failure instanceof FaultToleranceException)) {
            return failsToConnect(failure);
        }
        return FailureMatcher.isRejection(failure) && !LateRejections.contains(failure);
    }

    /** Returns whether an exception, regardless of its causes, is a failure to open a connection. */
    private static boolean failsToConnect(Throwable failure) {
        return failure instanceof ConnectException
                || failure instanceof UnknownHostException
                || failure instanceof NoRouteToHostException
                || failure instanceof UnresolvedAddressException
                || (failure instanceof SocketTimeoutException
                        && "connect timed out".equalsIgnoreCase(failure.getMessage()))
                || (failure instanceof IOException
                        && failure.getClass().getName().endsWith("ConnectTimeoutException"));
    }

    /** Returns whether an exception reports an unknown outcome, a lost connection, or a failure to replace one. */
    static boolean followsRequest(Throwable failure) {
        String state = sqlState(failure);
        return failure instanceof OutcomeUnknownException
                || (state != null && (SqlCondition.of(state, 0).followsRequest() || Reconnections.haveCaused(failure)));
    }

    /**
     * Returns the SQL state of a failure; null unless it is an {@code SQLException}. Uses reflection, because the
     * runtime does not require the module {@code java.sql}.
     */
    private static @Nullable String sqlState(Throwable failure) {
        for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals("java.sql.SQLException")) {
                try {
                    return String.valueOf(type.getMethod("getSQLState").invoke(failure));
                } catch (ReflectiveOperationException broken) {
                    return "";
                }
            }
        }
        return null;
    }
}
