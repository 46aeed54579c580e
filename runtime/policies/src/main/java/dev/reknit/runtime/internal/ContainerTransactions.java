package dev.reknit.runtime.internal;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The aspects of a container's declarative transactions that policies depend on. The rows written by a failed attempt
 * must not be committed together with the rows written by a retry, an alternate or a fallback. Implementations are
 * thread-safe.
 */
public interface ContainerTransactions {
    /** The instances of the open containers. */
    List<ContainerTransactions> OPEN = new CopyOnWriteArrayList<>();

    /**
     * Determines whether a call joins an existing transaction. Runs on the caller's thread.
     *
     * @param call the container's object for the call; null if a woven method applies its own policies
     * @return null outside of a transaction. Otherwise a predicate that matches the failures which only the owner of
     *     the transaction can roll back, and which the policies therefore propagate
     */
    @Nullable
    Predicate<Throwable> joinedBy(@Nullable Object self, Method method, @Nullable Object call);

    /**
     * Returns whether each attempt of a call has a transaction, which commits unless the body fails or returns late.
     *
     * @param call as for {@link #joinedBy}
     * @param isStep whether the call is a step of a workflow's run
     */
    boolean commitsEachAttempt(@Nullable Object self, Method method, @Nullable Object call, boolean isStep);

    /** Returns whether a call has bypassed the container's proxy, and would make its attempts without a transaction. */
    boolean lacksTransaction(Object self, Method method);

    /**
     * Executes a call that has bypassed the container's proxy, applying the method's policies and running each attempt
     * in its own transaction.
     */
    @Nullable
    Object callInTransactions(Object self, Method method, @Nullable Object[] arguments) throws Throwable;
}
