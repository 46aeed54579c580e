package dev.reknit.cluster;

import java.net.ConnectException;
import java.net.UnknownHostException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A member has not done what it was asked, or has not said so. */
final class Unanswered extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Status.Code code;

    private Unanswered(Status.Code code, String why, @Nullable Throwable cause) {
        super(why, cause, false, false);
        this.code = code;
    }

    /** Nothing was done, and asking again does not help. */
    static Unanswered refused(String why) {
        return new Unanswered(Status.Code.FAILED_PRECONDITION, why, null);
    }

    /** Nothing was done; later, or with another member, it may be. */
    static Unanswered notNow(String why) {
        return new Unanswered(Status.Code.ABORTED, why, null);
    }

    /** What a failure amounts to. Unless it is certain that nothing was done, it may have been. */
    static Unanswered of(Throwable failure) {
        Throwable root = rootOf(failure);
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof Unanswered known) {
                return known;
            }
        }
        if (root instanceof ConnectException || root instanceof UnknownHostException) {
            return notNow(String.valueOf(root.getMessage()).replaceFirst("^finishConnect[^:]*: ", ""));
        }
        Status status = Status.fromThrowable(failure);
        String why = status.getCause() == null ? String.valueOf(status.getDescription()) : root.toString();
        return new Unanswered(
                status.getCode(),
                status.getCode() == Status.Code.DEADLINE_EXCEEDED ? "the request timed out" : why,
                failure);
    }

    static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    boolean isFinal() {
        return code == Status.Code.FAILED_PRECONDITION;
    }

    boolean mayBeDone() {
        return !isFinal() && code != Status.Code.ABORTED;
    }

    /** Whether there was a connection, which has ended. */
    boolean isCutOff() {
        return code == Status.Code.UNAVAILABLE;
    }

    /** Returns whether the member runs a release without this question. */
    boolean isUnknownQuestion() {
        return code == Status.Code.UNIMPLEMENTED;
    }

    String why() {
        return String.valueOf(getMessage());
    }

    Status status() {
        return code.toStatus().withDescription(why());
    }
}
