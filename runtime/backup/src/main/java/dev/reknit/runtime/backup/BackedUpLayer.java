package dev.reknit.runtime.backup;

import dev.reknit.BackedUp;
import dev.reknit.BackedUpException;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BackedUp} layer of one call. Each attempt waits for exclusive use of the files, backs them up, and
 * restores them if it fails. An attempt passes through these methods:
 *
 * <ol>
 *   <li>{@link #before} waits for its <em>turn</em> among the calls of this process.
 *   <li>The invoker of {@link #within} waits for other processes, backs up each path in a <em>savepoint</em>, and calls
 *       the method.
 *   <li>{@link #started} notes the stage, if the method has returned one.
 *   <li>{@link #after} restores the files after a failure, and releases them. If the attempt is {@link #abandoned}
 *       instead, the returned task restores and releases them once that stage has completed.
 * </ol>
 */
final class BackedUpLayer implements Layer {
    /** The interval for polling whether another process still holds the files. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final BackedUp annotation;
    private final Run run;
    private final long maxWaitNanos;

    /** The files of the current attempt, from the time it requests them; null between attempts. */
    private volatile @Nullable HeldFiles held;

    private volatile boolean hasReturnedStage;

    BackedUpLayer(BackedUp annotation, Run run) {
        this.annotation = annotation;
        this.run = run;
        this.maxWaitNanos = Nanos.of(annotation.maxWait(), annotation.maxWaitUnit());
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        HeldFiles requested = new HeldFiles(paths());
        held = requested;
        CompletableFuture<Boolean> granted = requested.turn.granted();
        if (granted.isDone()) {
            return null;
        }
        if (run.method().asynchronous()) {
            var expiry = run.environment()
                    .scheduler()
                    .schedule(maxWaitNanos, () -> granted.completeExceptionally(waitTimedOut(null)));
            var _ = granted.whenComplete((done, failure) -> expiry.cancel());
            return granted;
        }
        try {
            granted.get(maxWaitNanos, TimeUnit.NANOSECONDS);
            return null;
        } catch (InterruptedException stop) {
            requested.turn.end();
            throw interrupted(stop);
        } catch (ExecutionException | TimeoutException late) {
            requested.turn.end();
            throw waitTimedOut(null);
        }
    }

    /** Returns the real paths, sorted so that all processes lock them in the same order. */
    private List<Path> paths() {
        Set<Path> paths = new TreeSet<>();
        try {
            for (String each : annotation.value()) {
                paths.add(FileAttributes.real(Locations.path(each)));
            }
        } catch (IOException | LocationException e) {
            throw failure(
                    "was not called, since its files cannot be found: "
                            + (e instanceof IOException ? e : e.getMessage()),
                    e);
        }
        return List.copyOf(paths);
    }

    @Override
    public Invoker within(Invoker attempt) {
        HeldFiles current = Objects.requireNonNull(held, "an attempt without its turn");
        return (self, arguments) -> {
            current.backUp();
            Object result = current.turn.during(() -> attempt.invoke(self, arguments));
            hasReturnedStage = result instanceof CompletionStage<?>;
            return result;
        };
    }

    /**
     * Shields the method's future from cancellation. Cancelling would not stop the writes to the files, and would hide
     * when they end.
     */
    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        HeldFiles current = held;
        if (current == null || !hasReturnedStage) {
            return stage;
        }
        current.methodStage = stage;
        CompletableFuture<Object> copy = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure == null) {
                copy.complete(value);
            } else {
                copy.completeExceptionally(failure);
            }
        });
        return copy;
    }

    @Override
    public long after() {
        HeldFiles current = held;
        held = null;
        Throwable failure = run.failure();
        if (current != null) {
            current.end(failure != null, failure);
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        HeldFiles current = held;
        held = null;
        return current == null
                ? null
                : () -> current.methodStage.whenComplete(
                        (value, failure) -> current.end(/* failed= */ true, /* outcome= */ null));
    }

    private BackedUpException waitTimedOut(@Nullable Throwable cause) {
        return failure(
                "was not called, since another call held the files for more than " + Nanos.text(maxWaitNanos)
                        + ". Raise maxWait, or try again later",
                cause);
    }

    private BackedUpException interrupted(InterruptedException stop) {
        Thread.currentThread().interrupt();
        return failure("was not called, since its thread was interrupted while another call held the files", stop);
    }

    private BackedUpException failure(String what, @Nullable Throwable cause) {
        return new BackedUpException(
                "BackedUp(" + files() + ") on " + run.method().site() + " " + what, cause);
    }

    private String files() {
        return Stream.of(annotation.value()).map(Redaction::of).collect(Collectors.joining(", "));
    }

    private void report(StoreCode code, Object... values) {
        run.environment().publish(code.at(files(), values));
    }

    /**
     * The locks and savepoints of one attempt. File operations run on uninterruptible threads, so that a timeout cannot
     * prevent the restore.
     */
    private final class HeldFiles {
        private final List<Path> paths;

        /** This attempt's place among the calls of this process that wait for the files. */
        private final FileClaim turn;

        private final long begun = System.nanoTime();
        private final List<FileSavepoint> savepoints = new ArrayList<>();
        private final ReentrantLock lock = new ReentrantLock();

        /** The stage that the method has returned, if any. An abandoned attempt is restored only after it completes. */
        private volatile CompletionStage<?> methodStage = CompletableFuture.completedFuture(true);

        private boolean isBackedUp;
        private boolean hasEnded;

        HeldFiles(List<Path> paths) {
            this.paths = paths;
            this.turn = FileClaim.on(paths);
        }

        void backUp() {
            lock.lock();
            try {
                if (hasEnded) {
                    throw failure("was not called, since its caller is no longer waiting", null);
                }
                if (isBackedUp) {
                    return;
                }
                for (Path each : paths) {
                    FileSavepoint savepoint = openWhenUnlocked(each);
                    savepoints.add(savepoint);
                    IoThread.call(() -> {
                        savepoint.take(
                                List.of(annotation.exclude()),
                                fix -> report(StoreCode.FILE_ROLLBACK_MISSED, each, fix));
                        return true;
                    });
                }
                isBackedUp = true;
            } catch (InterruptedException stop) {
                throw interrupted(stop);
            } catch (IOException | StoreException | LocationException e) {
                throw failure("was not called, since its files cannot be backed up: " + e.getMessage(), e);
            } finally {
                lock.unlock();
            }
        }

        private FileSavepoint openWhenUnlocked(Path path) throws InterruptedException {
            while (true) {
                try {
                    return FileSavepoint.open(path, annotation.to());
                } catch (StoreLockedException other) {
                    if (System.nanoTime() - begun >= maxWaitNanos) {
                        throw waitTimedOut(other);
                    }
                    SystemTime.INSTANCE.sleep(POLL_NANOS);
                }
            }
        }

        /**
         * Releases the files, after restoring them if the attempt has failed. A failure to restore them is added to
         * {@code outcome} as a suppressed exception.
         */
        void end(boolean failed, @Nullable Throwable outcome) {
            lock.lock();
            try {
                hasEnded = true;
                for (FileSavepoint each : savepoints) {
                    if (failed && isBackedUp) {
                        restore(each, outcome);
                    }
                    close(each);
                }
                savepoints.clear();
            } finally {
                lock.unlock();
                turn.end();
            }
        }

        private void restore(FileSavepoint savepoint, @Nullable Throwable outcome) {
            try {
                IoThread.call(() -> {
                    savepoint.restore();
                    return true;
                });
            } catch (IOException | RuntimeException e) {
                BackedUpException restoreFailure =
                        failure("has failed, and not all of its files were restored: " + e.getMessage(), e);
                report(StoreCode.FILE_ROLLBACK_FAILED, restoreFailure);
                if (outcome != null) {
                    outcome.addSuppressed(restoreFailure);
                }
            }
        }

        private void close(FileSavepoint savepoint) {
            try {
                savepoint.end();
            } catch (IOException e) {
                report(StoreCode.FILE_BACKUP_CLOSE_FAILED, e);
            }
        }
    }
}
