package dev.reknit.runtime.internal;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Lets the other tasks of a Vert.x verticle run while a call waits. A verticle with virtual threads runs one task at a
 * time, and switches only in {@code Future.await}. A call that waited for a lock or a permit of another task would
 * otherwise keep that task from releasing it.
 *
 * <p>This class takes the two steps of {@code Future.await} itself, since that method cannot wait for a lock. It uses
 * reflection, because blocking code needs no extension of Reknit.
 */
public final class VerticleQueue implements AutoCloseable {
    private static final String EXECUTOR = "io.vertx.core.impl.WorkerExecutor";

    /** The class loaders that do not see Vert.x. */
    private static final Set<ClassLoader> WITHOUT_VERTX =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Object task;
    private final Method resume;
    private final CountDownLatch resumed;

    private VerticleQueue(Object task, Method resume, CountDownLatch resumed) {
        this.task = task;
        this.resume = resume;
        this.resumed = resumed;
    }

    /** Suspends the verticle's task on this virtual thread until the result is closed; null if there is no such task. */
    public static @Nullable VerticleQueue leave() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        if (WITHOUT_VERTX.contains(loader)) {
            return null;
        }
        try {
            Class<?> type = Class.forName(EXECUTOR, /* initialize= */ false, loader);
            Object executor = type.getMethod("unwrapWorkerExecutor").invoke(null);
            if (executor == null) {
                return null;
            }
            Method current = type.getMethod("currentExecution");
            Object task = current.invoke(executor);
            Method resume = current.getReturnType().getMethod("resume");
            return current.getReturnType().getMethod("trySuspend").invoke(task) instanceof CountDownLatch resumed
                    ? new VerticleQueue(task, resume, resumed)
                    : null;
        } catch (ClassNotFoundException absent) {
            WITHOUT_VERTX.add(loader);
            return null;
        } catch (ReflectiveOperationException outsideOfQueue) {
            return null;
        }
    }

    /** Waits until the task may continue. An interrupt ends that wait, as it ends {@code Future.await}. */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        try {
            if (Boolean.TRUE.equals(resume.invoke(task))) { // False if the verticle has been undeployed.
                resumed.await();
            }
        } catch (InterruptedException stop) {
            interrupted = true;
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
