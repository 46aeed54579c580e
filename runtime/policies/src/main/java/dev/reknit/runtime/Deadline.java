package dev.reknit.runtime;

import dev.reknit.runtime.time.Watch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The time by which the current call must finish: the earliest limit that {@code @Timeout} and
 * {@code @Retry(maxDuration)} set for it and its enclosing calls.
 *
 * <pre>{@code
 * Duration left = Deadline.remaining().orElse(Duration.ofSeconds(10));
 * HttpRequest request = HttpRequest.newBuilder(uri).timeout(left).build();
 * }</pre>
 *
 * <p>A deadline belongs to a thread. It propagates to the threads on which Reknit runs attempts. To pass it to your own
 * threads, use {@link #current} and {@link #bind}. Thread-safe.
 */
public final class Deadline {
    /** No deadline. */
    public static final Deadline NONE = new Deadline(/* environment= */ null, /* atNanos= */ 0);

    /** The number of bound deadlines in all threads. While it is 0, the thread local is skipped. */
    private static final AtomicInteger BINDINGS = new AtomicInteger();

    private static final ThreadLocal<@Nullable Deadline> BOUND = new ThreadLocal<>();

    /** The environment that supplies the clock; null if there is no deadline. */
    private final @Nullable Environment environment;

    private final long atNanos;

    /** The attempt that this deadline limits only until it has its outcome; null for a deadline that always applies. */
    private final @Nullable LazyStage awaited;

    /** The deadline that applies beside that of {@link #awaited}, and after it. */
    private final @Nullable Deadline enclosing;

    private Deadline(@Nullable Environment environment, long atNanos) {
        this(environment, atNanos, /* awaited= */ null, /* enclosing= */ null);
    }

    private Deadline(
            @Nullable Environment environment,
            long atNanos,
            @Nullable LazyStage awaited,
            @Nullable Deadline enclosing) {
        this.environment = environment;
        this.atNanos = atNanos;
        this.awaited = awaited;
        this.enclosing = enclosing;
    }

    /**
     * Returns the time left until this thread's deadline, never negative; empty if there is none. At zero, the call has
     * timed out and its result will probably be discarded.
     */
    public static Optional<Duration> remaining() {
        long left = remainingNanos(Environment.current());
        return left == Watch.NEVER ? Optional.empty() : Optional.of(Duration.ofNanos(left));
    }

    /**
     * Returns the time left like {@link #remaining}, without allocating.
     *
     * @param environment supplies the clock
     * @return nanoseconds, 0 or more; {@link Watch#NEVER} if there is no deadline
     */
    public static long remainingNanos(Environment environment) {
        long watched = environment.nearestNanos();
        Deadline bound = BINDINGS.get() == 0 ? null : BOUND.get();
        return bound == null ? watched : Math.min(watched, bound.leftNanos());
    }

    /** Returns this thread's deadline, which may be unlimited, for binding to another thread. */
    public static Deadline current() {
        Environment environment = Environment.current();
        if (remainingNanos(environment) == Watch.NEVER) {
            return NONE;
        }
        Deadline bound = BINDINGS.get() == 0 ? null : BOUND.get();
        if (bound != null && bound.awaited != null && bound.leftNanos() <= environment.nearestNanos()) {
            return bound; // A copy would outlast the attempt.
        }
        // Read the clock before the remaining time, so that a pause in between cannot make the deadline later.
        long now = environment.clock().nanoTime();
        return new Deadline(environment, now + Math.min(remainingNanos(environment), Watch.LONGEST));
    }

    /** Returns the deadline that is the given number of nanoseconds from now; {@link Watch#NEVER} means no deadline. */
    public static Deadline in(Environment environment, long nanos) {
        return nanos == Watch.NEVER
                ? NONE
                : new Deadline(environment, environment.clock().nanoTime() + Math.min(nanos, Watch.LONGEST));
    }

    /**
     * Returns the deadline of a call that this thread is in, given its ticket from the environment's {@link Watch}.
     *
     * @hidden Internal; not part of the API.
     */
    public static Deadline ofCall(Environment environment, long ticket) {
        return new Deadline(environment, environment.watch().endNanos(ticket));
    }

    /** Returns the deadline at a time of the environment's clock. */
    static Deadline at(Environment environment, long nanos) {
        return new Deadline(environment, nanos);
    }

    /** Returns the earlier of this deadline and the given deadline. */
    Deadline or(Deadline other) {
        if (environment == null || other.environment == null) {
            return other.environment == null ? this : other;
        }
        return other.leftNanos() < leftNanos() ? other : this;
    }

    /**
     * Returns the time left in nanoseconds, 0 or more; {@link Watch#NEVER} if this deadline is unlimited.
     *
     * @hidden Internal; not part of the API.
     */
    public long leftNanos() {
        long left = environment == null || (awaited != null && awaited.isDone() && !awaited.isCancelled())
                ? Watch.NEVER
                : Math.max(0, atNanos - environment.clock().nanoTime());
        return enclosing == null ? left : Math.min(left, enclosing.leftNanos());
    }

    /**
     * Binds this deadline to the current thread until the returned binding is closed. The binding must be closed on the
     * same thread.
     */
    public Environment.Binding bind() {
        Deadline before = environment == null ? null : BOUND.get();
        if (environment == null || (before != null && before.leftNanos() <= leftNanos())) {
            return () -> {};
        }
        return replace(before);
    }

    /**
     * Binds this deadline for the start of an attempt. A source may go on emitting on the same stack, and neither its
     * later elements nor its subscriber are subject to the limit.
     */
    Environment.Binding bindWhileAwaiting(LazyStage attempt) {
        return environment == null
                ? () -> {}
                : new Deadline(environment, atNanos, attempt, current()).replace(BOUND.get());
    }

    private Environment.Binding replace(@Nullable Deadline before) {
        BOUND.set(this);
        BINDINGS.incrementAndGet();
        return () -> {
            BOUND.set(before); // After a removal, the next binding would have to allocate an entry.
            BINDINGS.decrementAndGet();
        };
    }

    /** Removes this thread's bound deadline until the returned binding is closed. */
    static Environment.Binding unbind() {
        Deadline before = BOUND.get();
        if (before == null) {
            return () -> {};
        }
        BOUND.remove();
        return () -> BOUND.set(before);
    }

    @Override
    public String toString() {
        return environment == null ? "Deadline[none]" : "Deadline[in " + Duration.ofNanos(leftNanos()) + "]";
    }
}
