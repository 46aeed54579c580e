package dev.reknit.cluster.internal.rpc;

import dev.reknit.FaultToleranceException;
import dev.reknit.cluster.internal.protocol.Messages;
import java.net.ConnectException;
import java.net.UnknownHostException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A request to a member has failed, or its outcome is unknown. */
public final class RequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Status.Code code;

    private RequestException(Status.Code code, String why, @Nullable Throwable cause) {
        super(why, cause, false, false);
        this.code = code;
    }

    /** Returns an exception for a request that had no effect, and that would be rejected again if it were retried. */
    public static RequestException rejected(String why) {
        return new RequestException(Status.Code.FAILED_PRECONDITION, why, null);
    }

    /** Returns an exception for a request that had no effect, but may succeed later or with another member. */
    public static RequestException retryable(String why) {
        return new RequestException(Status.Code.ABORTED, why, null);
    }

    /** Classifies a failure. The request may have had an effect, unless the failure rules that out. */
    public static RequestException of(Throwable failure) {
        Throwable root = rootOf(failure);
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof RequestException known) {
                return known;
            }
        }
        if (root instanceof ConnectException || root instanceof UnknownHostException) {
            return retryable(String.valueOf(root.getMessage()).replaceFirst("^finishConnect[^:]*: ", ""));
        }
        Status status = Status.fromThrowable(failure);
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return retryable(Messages.TOO_OLD);
        }
        String why = status.getCause() == null ? String.valueOf(status.getDescription()) : root.toString();
        return new RequestException(
                status.getCode(),
                status.getCode() == Status.Code.DEADLINE_EXCEEDED ? "the request timed out" : why,
                failure);
    }

    public static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    public boolean isFinal() {
        return code == Status.Code.FAILED_PRECONDITION;
    }

    public boolean mayHaveSucceeded() {
        return !isFinal() && code != Status.Code.ABORTED;
    }

    /** Returns whether an established connection was closed. */
    public boolean isDisconnected() {
        return code == Status.Code.UNAVAILABLE;
    }

    public String why() {
        return String.valueOf(getMessage());
    }

    Status status() {
        return code.toStatus().withDescription(why());
    }

    /** Converts failures to an exception that a JMX client can read without Reknit's classes. */
    public static void translate(Runnable task) {
        try {
            task.run();
        } catch (RequestException no) {
            throw new IllegalStateException((no.mayHaveSucceeded() ? "Outcome unknown: " : "Rejected: ") + no.why());
        } catch (FaultToleranceException failure) {
            throw new IllegalStateException(failure.getMessage());
        }
    }
}
