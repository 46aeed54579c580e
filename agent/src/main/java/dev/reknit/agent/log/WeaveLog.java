package dev.reknit.agent.log;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.time.Daemons;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Delays the events of weaving until the application has started its log. Initializing SLF4J while a class loads, or
 * before Spring Boot has configured it, would change how the application logs. An event is queued until the application
 * has used SLF4J; a warning or error is also held until the log accepts it. No event is delayed for more than half a
 * minute, or beyond the exit of the JVM. Thread-safe.
 */
public final class WeaveLog {
    /** How long events are held after the application's first use of SLF4J, while it configures its log. */
    private static final long SETTLING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How long an event waits for the application to use SLF4J at all. */
    private static final long WAIT_FOR_SLF4J_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SHUTDOWN_MILLIS = 2_000;

    /**
     * The maximum number of queued events. The limit does not apply to warnings: each warning is queued only once, and
     * must not be displaced by a flood of events about woven classes.
     */
    private static final int MAX_QUEUED = 10_000;

    private final ApplicationLog log;
    private final BlockingQueue<Waiting> queue = new LinkedBlockingQueue<>();

    /** The warnings and errors queued so far, without their class loaders, so that each is queued once. */
    private final Set<Event> reported = ConcurrentHashMap.newKeySet();

    /** The thread that publishes the events; null until the first is queued. Guarded by {@code this}. */
    private @Nullable Thread publisher;

    private volatile boolean slf4jUsed;
    private volatile long slf4jUsedAt;
    private volatile boolean ending;

    /** The event that has left the queue, but is not due yet. It survives a failure. Confined to the publisher. */
    private @Nullable Waiting taken;

    private record Waiting(Event event, long since) {}

    /** Creates a queue that asks a log whether it accepts events yet. */
    public WeaveLog(ApplicationLog log) {
        this.log = log;
    }

    /** Records that the application uses SLF4J. */
    public void slf4jUsed() {
        if (!slf4jUsed) {
            slf4jUsedAt = System.nanoTime();
            slf4jUsed = true;
        }
    }

    /** Queues an event that reports a woven class. */
    public void woven(ClassLoader loader, String className, int methods) {
        post(new Event.ClassWoven(loader, className, methods));
    }

    /** Queues an event that reports a class or member that was not woven. Each reason is reported once. */
    public void refused(ClassLoader loader, String className, String reason) {
        if (reported.add(new Event.ClassRefused(null, className, reason))) {
            post(new Event.ClassRefused(loader, className, reason));
        }
    }

    /** Queues a warning about a class, once for each reason. */
    public void doubtful(ClassLoader loader, String className, String reason) {
        if (reported.add(new Event.AnnotationDoubtful(null, className, reason))) {
            post(new Event.AnnotationDoubtful(loader, className, reason));
        }
    }

    /**
     * Queues an event that reports a rule without effect, either on one member or at all. Each reason is reported once.
     */
    public void ruleWithoutEffect(@Nullable ClassLoader loader, String rule, String reason) {
        Event event = new Event.RuleWithoutEffect(loader, rule, reason);
        if (reported.add(new Event.RuleWithoutEffect(null, rule, reason))) {
            post(event);
        }
    }

    private void post(Event event) {
        if (!log.isOff() && (isWarning(event) || queue.size() < MAX_QUEUED)) {
            queue.add(new Waiting(event, System.nanoTime()));
            start();
        }
    }

    private synchronized void start() {
        if (publisher == null && !ending) {
            Thread thread = new Publisher();
            thread.start();
            publisher = thread;
        }
    }

    private final class Publisher extends Thread {
        Publisher() {
            super(null, null, "reknit-weave-log", 0, false);
            setDaemon(true);
            setContextClassLoader(null);
        }

        @Override
        public void run() {
            Daemons.supervised(new Publishing()).run();
        }
    }

    /** A class is faster to load than a lambda. */
    private final class Publishing implements Runnable {
        @Override
        public void run() {
            publishAll();
        }
    }

    /** Publishes the pending events. Called at exit. */
    public void end() {
        ending = true;
        Thread thread;
        synchronized (this) {
            thread = publisher;
        }
        if (thread == null) {
            return;
        }
        thread.interrupt();
        try {
            thread.join(SHUTDOWN_MILLIS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private void publishAll() {
        while (true) {
            Waiting next = taken != null ? taken : take();
            if (next == null) {
                return;
            }
            taken = next;
            while (!isDue(next)) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            taken = null;
            // Clears the interrupt flag that end() has set, so that logging is not interrupted.
            var _ = Thread.interrupted();
            // At the exit of an application that never used SLF4J, only warnings and errors are published.
            if (slf4jUsed || isWarning(next.event()) || !ending) {
                Environment.system().publish(next.event());
            }
        }
    }

    private @Nullable Waiting take() {
        try {
            return ending ? queue.poll() : queue.take();
        } catch (InterruptedException ended) {
            return queue.poll();
        }
    }

    private boolean isDue(Waiting waiting) {
        long now = System.nanoTime();
        if (ending || now - waiting.since() > MAX_DELAY_NANOS || !log.reachesSlf4j(waiting.event())) {
            return true;
        }
        if (!slf4jUsed) {
            return now - waiting.since() > WAIT_FOR_SLF4J_NANOS;
        }
        return now - slf4jUsedAt > SETTLING_NANOS && (!isWarning(waiting.event()) || log.takes(waiting.event()));
    }

    private static boolean isWarning(Event event) {
        return event.severity().compareTo(Severity.WARN) >= 0;
    }
}
