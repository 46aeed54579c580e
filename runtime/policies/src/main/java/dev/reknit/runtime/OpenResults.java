package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.NoMajorityException;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.ClassFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The closeable results of one call. Results that the application does not receive are closed only when the call ends,
 * because until then a later attempt may return the same object. Results that arrive afterwards are closed at once.
 * Thread-safe.
 */
final class OpenResults {
    private final Run run;

    /** The resource of each result that is still open. */
    @GuardedBy("this")
    private final Map<Object, AutoCloseable> open = new IdentityHashMap<>(2);

    /** The results that were closed, or passed to a fallback. */
    @GuardedBy("this")
    private final Set<Object> settled = Collections.newSetFromMap(new IdentityHashMap<>(2));

    OpenResults(Run run) {
        this.run = run;
    }

    synchronized void add(Object result, AutoCloseable resource) {
        if (!settled.contains(result)) {
            open.put(result, resource);
        }
    }

    /** Leaves the results that a failure carries open, so that the application can use and close them. */
    synchronized void handOver(Throwable failure) {
        for (Object each : carriedBy(failure)) {
            open.remove(each);
            settled.add(each);
        }
    }

    /** Closes the results that no other attempt can return, so that a retry finds their connections free. */
    void closeUnique() {
        close(each -> run.classification().resource(each) != null);
    }

    /** Closes all results but those that the caller receives. */
    void closeExcept(@Nullable Object value, @Nullable Throwable failure) {
        List<Object> carried = carriedBy(failure);
        close(each -> each != value && carried.stream().noneMatch(one -> one == each));
    }

    /** Returns the results that the application can reach through a failure. */
    static List<Object> carriedBy(@Nullable Throwable failure) {
        List<Object> results = new ArrayList<>(0);
        for (Throwable each : Causes.reachable(failure)) {
            if (each instanceof ResultRejectedException rejected && rejected.result() != null) {
                results.add(rejected.result());
            } else if (each instanceof NoMajorityException vote) {
                for (NoMajorityException.Answer answer : vote.answers()) {
                    Object value = answer.failure() instanceof ResultRejectedException rejected
                            ? rejected.result()
                            : answer.value();
                    if (value != null) {
                        results.add(value);
                    }
                }
            }
        }
        return results;
    }

    private void close(Predicate<Object> discarded) {
        for (Object each : snapshot()) {
            AutoCloseable resource = discarded.test(each) ? take(each) : null;
            if (resource != null && !isHeldByApplication(each)) {
                close(resource);
            }
        }
    }

    private synchronized Object[] snapshot() {
        return open.keySet().toArray();
    }

    private synchronized @Nullable AutoCloseable take(Object result) {
        settled.add(result);
        return open.remove(result);
    }

    private void close(AutoCloseable resource) {
        boolean interrupted = Thread.interrupted();
        try {
            resource.close();
        } catch (Exception failure) {
            interrupted |= failure instanceof InterruptedException;
            run.publish(RuntimeCode.RESULT_CLOSE_FAILED.with(
                    run.method().site(), resource.getClass().getName(), failure));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns whether the application still holds a result. A method that returns its receiver, an argument or a field
     * does not pass on ownership.
     */
    private boolean isHeldByApplication(Object result) {
        Object self = run.self();
        PooledMethod.Call pool = run.attempts().poolCall();
        return Arrays.stream(run.arguments()).anyMatch(each -> each == result)
                || holds(self == null ? run.method().site().owner() : self.getClass(), self, result)
                || (pool != null && pool.members().stream().anyMatch(each -> holds(each.getClass(), each, result)));
    }

    /**
     * Returns whether a result is an object itself, or the value of one of its fields.
     *
     * @param self the object, of the class {@code owner}; null to read only static fields
     */
    private static boolean holds(Class<?> owner, @Nullable Object self, Object result) {
        if (result == self) {
            return true;
        }
        try {
            for (Field each : ClassFields.of(owner).beforeEachClass(OpenPackages::share)) {
                if (!each.getDeclaringClass().isHidden() && hasValue(each, self, result)) {
                    return true;
                }
            }
            return false;
        } catch (IllegalAccessException | LinkageError unreadable) {
            return false;
        }
    }

    private static boolean hasValue(Field field, @Nullable Object self, Object value) throws IllegalAccessException {
        return field.getType().isInstance(value)
                && (self != null || Modifier.isStatic(field.getModifiers()))
                && field.trySetAccessible()
                && field.get(self) == value;
    }
}
