package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Idempotency;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The search of one call's code and clients. Its answers depend on how the code is arranged, so it is consulted only
 * where a declaration is missing. Immutable.
 *
 * @deprecated Applications declare {@code @Idempotent} and {@code Classify.connectsOnce} instead.
 */
@Deprecated
public final class CodeSearch {
    private final ReachedCode code;
    private final @Nullable Object receiver;
    private final @Nullable Object[] arguments;

    /**
     * Examines the code of a call.
     *
     * @param target the lambda or pool member that implements the method; null if the method has the code itself
     * @param callbacks the objects that may implement the abstract methods that the code calls
     * @param receiver the object or pool member that was called; null for a static method
     */
    public CodeSearch(
            Method method,
            @Nullable Object target,
            List<@Nullable Object> callbacks,
            @Nullable Object receiver,
            @Nullable Object[] arguments,
            Declarations declarations) {
        ReachedCode own =
                target == null ? ReachedCode.of(method, declarations) : ReachedCode.of(target, method, declarations);
        this.code = own.with(callbacks, declarations);
        this.receiver = receiver;
        this.arguments = arguments;
    }

    /** Returns what the code shows about its requests. */
    public Idempotency idempotency() {
        return code.idempotency();
    }

    /** Returns whether the call can reach at least one client, and none that follows redirects. */
    public boolean followsNoRedirects() {
        return FirstConnection.followsNoRedirects(code, receiver, arguments);
    }

    /**
     * Returns whether no request can have preceded a failure to connect.
     *
     * @param chain the failure and its causes
     * @param callers classes of the application that made the call
     */
    public boolean provesNotSent(List<Throwable> chain, List<Class<?>> callers) {
        return FirstConnection.isProven(chain, callers, code, receiver, arguments);
    }

    /**
     * Finds a method that is declared not idempotent, and that the given method may call on a thread of the application.
     *
     * @param lazy whether the method returns a publisher, so that even its direct calls may do their work elsewhere
     * @return the name of the called method; empty if there is none
     */
    public static String nonIdempotentElsewhere(Method method, boolean lazy, Declarations declarations) {
        return ReachedCode.nonIdempotentElsewhere(method, lazy, declarations);
    }
}
