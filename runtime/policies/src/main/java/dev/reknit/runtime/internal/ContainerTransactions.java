package dev.reknit.runtime.internal;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A container's declarative transactions, as far as policies depend on them. The rows of a failed attempt must not
 * commit beside those of a retry, an alternate or a fallback. Implementations are thread-safe.
 */
public interface ContainerTransactions {
    /** The instances of the open containers. */
    List<ContainerTransactions> OPEN = new CopyOnWriteArrayList<>();

    /**
     * Examines a call on the caller's thread.
     *
     * @param call the container's object for the call; null if a woven method applies its own policies
     * @return null outside of a transaction. Otherwise a test for the failures that only the owner of that transaction
     *     can roll back, and that the policies therefore pass on
     */
    @Nullable
    Predicate<Throwable> joinedBy(@Nullable Object self, Method method, @Nullable Object call);

    /** Returns whether a call has bypassed the container's proxy, and would make its attempts without a transaction. */
    boolean lacksTransaction(Object self, Method method);

    /** Makes such a call with the method's policies, and a transaction for each attempt. */
    @Nullable
    Object callInTransactions(Object self, Method method, @Nullable Object[] arguments) throws Throwable;
}
