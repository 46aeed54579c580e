package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows the stream of one attempt beyond its first element, for the layers that {@linkplain Layer#watch ask} for
 * that. The layers configure it before the stream is subscribed to. Thread-safe afterwards.
 *
 * <p>A <i>gap</i> is a time in which the source owes an element. It begins when the subscriber has handled an element
 * and has demand left, or when new demand arrives. One timer serves all gaps: if it fires early for the current gap,
 * it is set again for the rest.
 *
 * @hidden Internal; not part of the API.
 */
public final class StreamWatch {

    private final Environment environment;

    /** Cancels the source, and fails the subscriber. */
    private final Consumer<Throwable> abort;

    private @Nullable Reader reader;

    private long maxGapNanos;
    private @Nullable Supplier<Throwable> stallFailure;

    /** The elements that were requested and have not arrived. */
    @GuardedBy("this")
    private long demand;

    /** Whether an element has arrived, and none is being handled. */
    @GuardedBy("this")
    private boolean isBetweenElements;

    @GuardedBy("this")
    private long gapBeganNanos;

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    @GuardedBy("this")
    private boolean hasEnded;

    /** Receives the signals of the source, before the subscriber does. */
    public interface Reader {

        /** Receives an element. Must not throw. */
        void read(Object element);

        /** Called if the stream has ended normally. */
        void completed();
    }

    StreamWatch(Environment environment, Consumer<Throwable> abort) {
        this.environment = environment;
        this.abort = abort;
    }

    /** Passes the elements to a reader. */
    public void readBy(Reader elements) {
        reader = elements;
    }

    /** Fails the stream if a gap lasts for the given time. */
    public void limitGaps(long nanos, Supplier<Throwable> failure) {
        maxGapNanos = nanos;
        stallFailure = failure;
    }

    /** Records a request to the source. */
    synchronized void requested(long count) {
        boolean beginsGap = demand == 0 && isBetweenElements;
        demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
        if (beginsGap) {
            beginGap();
        }
    }

    /** Records an element, which {@link #handled} must follow. Returns false if the stream has ended before. */
    boolean arrived(Object element) {
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            isBetweenElements = false;
            demand = Math.max(0, demand - 1);
        }
        if (reader != null) {
            reader.read(element);
        }
        return true;
    }

    synchronized void handled() {
        isBetweenElements = true;
        if (demand > 0) {
            beginGap();
        }
    }

    @GuardedBy("this")
    private void beginGap() {
        if (maxGapNanos > 0 && !hasEnded) {
            gapBeganNanos = environment.clock().nanoTime();
            if (timer == null) {
                timer = environment.scheduler().schedule(maxGapNanos, this::checkGap);
            }
        }
    }

    private void checkGap() {
        synchronized (this) {
            timer = null;
            if (hasEnded || !isBetweenElements || demand == 0) {
                return;
            }
            long left = maxGapNanos - (environment.clock().nanoTime() - gapBeganNanos);
            if (left > 0) {
                timer = environment.scheduler().schedule(left, this::checkGap);
                return;
            }
            hasEnded = true;
        }
        if (stallFailure != null) {
            abort.accept(stallFailure.get());
        }
    }

    /** Records the end or the cancellation of the stream. Returns false if the stream has ended before. */
    boolean end(boolean isComplete) {
        synchronized (this) {
            if (hasEnded) {
                return false;
            }
            hasEnded = true;
            if (timer != null) {
                timer.cancel();
            }
        }
        if (isComplete && reader != null) {
            reader.completed();
        }
        return true;
    }
}
