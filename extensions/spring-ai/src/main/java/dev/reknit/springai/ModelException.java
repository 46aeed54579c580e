package dev.reknit.springai;

import dev.reknit.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * A failure of one member of a {@link ResilientChatModel}. A provider's own message may quote the prompt or the key, so
 * this exception has neither that message nor a cause, and may be logged.
 */
public final class ModelException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String member;
    private final int status;
    private final String code;
    private final transient @Nullable Verdict verdict;
    private final transient @Nullable Throwable original;

    ModelException(String member, Provider.Failure failure, @Nullable Throwable original) {
        super("The call of " + member + " has failed: "
                + (failure.status() == 0 ? "" : "HTTP " + failure.status() + " ") + failure.code()
                + (original == null ? "" : "; original() has the details"));
        this.member = member;
        this.status = failure.status();
        this.code = failure.code();
        this.verdict = failure.verdict();
        this.original = original;
    }

    /** Returns the id of the member. */
    public String member() {
        return member;
    }

    /** Returns the HTTP status; 0 without a response, and 200 for an error within a stream. */
    public int status() {
        return status;
    }

    /** Returns the provider's code, such as {@code rate_limit_error}, or else the class name of the root cause. */
    public String code() {
        return code;
    }

    /**
     * Returns the exception of the provider's client, whose message may contain the prompt or the key. It is null if
     * the client has noticed nothing, and in the body of a workflow, since it is not recorded.
     */
    public @Nullable Throwable original() {
        return original;
    }

    @Nullable
    Verdict verdict() {
        return verdict;
    }
}
