package dev.reknit.runtime.durable.outbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Delivery;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Loads the objects of one class that have outbox messages but are not in memory, such as the objects of a process that
 * has crashed. Loading starts their delivery; a failed load is retried after a pause. A <i>pass</i> goes through all
 * candidates, one page of keys at a time; two pages never run at once.
 *
 * <p>The sweep ends after a pass without failures, unless other processes write to the store and may leave new messages
 * behind. While too many of the loaded objects are still delivering, it postpones the next page.
 */
public final class OutboxSweep {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAGE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PAGE = 64;

    /**
     * The maximum number of loaded objects that are still delivering. It bounds heap use while a receiver is down,
     * since an object with messages stays in memory.
     */
    private static final int MAX_DELIVERING = 1_000;

    private final ObjectHome home;
    private final Environment environment;
    /** The classes of the exceptions that were reported; each is reported once. */
    private final Set<Class<?>> reportedFailures = new HashSet<>();

    private final DurableClass type;
    /** Loads the object with a key. */
    private final Function<String, @Nullable Object> loader;

    private final List<ObjectContext> delivering = new ArrayList<>();

    /** The key after which the next page begins; null at the start of a pass. */
    private @Nullable String lastKeyOfPage;

    /** The keys of the objects that failed to load in this pass; at most one page of keys. */
    private final List<String> failedKeys = new ArrayList<>();

    /** The keys to retry in the next pass; empty if the next pass searches the store instead. */
    private List<String> keysToRetry = List.of();

    @GuardedBy("this")
    private @Nullable Cancellable timer;

    private volatile boolean stopped;

    public OutboxSweep(
            ObjectHome home, Environment environment, DurableClass type, Function<String, @Nullable Object> loader) {
        this.home = home;
        this.environment = environment;
        this.type = type;
        this.loader = loader;
    }

    public void start() {
        schedule(0);
    }

    private synchronized void schedule(long nanos) {
        if (!stopped) {
            timer = Daemons.reschedule(timer, environment.scheduler(), nanos, this::run);
        }
    }

    public synchronized void stop() {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Loads one page, and schedules the next run. If the page is postponed or the store fails, it is tried again. */
    private void run() {
        boolean hasMorePages = false;
        boolean runsAgain = true; // These two values stay if the page is postponed, or the store fails.
        try (Environment.Binding here = environment.bind()) {
            delivering.removeIf(this::isDone);
            if (delivering.size() < MAX_DELIVERING) {
                boolean hasOtherWriters = home.hasOtherWriters();
                List<String> keys = keysToRetry.isEmpty() ? candidates() : keysToRetry;
                keys.forEach(this::load);
                hasMorePages = keys.size() == PAGE;
                lastKeyOfPage = hasMorePages ? keys.get(PAGE - 1) : null;
                runsAgain = hasMorePages || hasOtherWriters || !failedKeys.isEmpty();
                if (!hasMorePages) {
                    endPass(hasOtherWriters);
                }
            }
        } catch (StoreException unavailable) {
            // The store reports its outage.
        } finally {
            if (runsAgain) {
                schedule(hasMorePages ? PAGE_PAUSE_NANOS : PAUSE_NANOS);
            } else {
                delivering.clear();
            }
        }
    }

    /**
     * Decides whether the next pass retries only the failed keys. It searches the store again if other processes may
     * add messages, or if the list of failures may be incomplete.
     */
    private void endPass(boolean hasOtherWriters) {
        boolean mayLackFailures = failedKeys.size() == PAGE;
        keysToRetry = hasOtherWriters || mayLackFailures ? List.of() : List.copyOf(failedKeys);
        failedKeys.clear();
    }

    /** Returns the next page of keys. A class without keys has one object, for which a dummy key stands. */
    private List<String> candidates() {
        return type.key() == null ? List.of("") : home.undelivered(type, lastKeyOfPage, PAGE);
    }

    private boolean isDone(ObjectContext context) {
        Object object = context.object();
        return object == null
                || context.state() == ObjectState.CLOSED
                || !OutboxFields.of(type).hasMessages(object);
    }

    /**
     * Loads one object. Synchronized, so that no object is loaded after {@link #stop}; such a load would open the store
     * again.
     */
    private synchronized void load(String key) {
        try {
            stopped |= home instanceof StoreHome open && open.isClosed();
            Object object = stopped ? null : loader.apply(key);
            if (object != null) {
                ObjectContext loaded =
                        Objects.requireNonNull(DurableObject.of(object)).context();
                if (loaded.isMovable()) {
                    // Every process may have a copy of this object. Resuming asks the shared store for the right to
                    // deliver, and the object does not count towards MAX_DELIVERING.
                    Delivery.opened(loaded).forEach(Delivery::resume);
                } else {
                    delivering.add(loaded);
                }
            }
        } catch (StoreLockedException takenMeanwhile) {
            retryLater(key); // Retry in case the process that holds the object does not deliver the messages.
        } catch (RuntimeException | Error failure) {
            retryLater(key);
            if (reportedFailures.add(failure.getClass())) {
                environment.publish(StoreCode.OUTBOX_NOT_LOADED.at(
                        home, new Identity(type.name(), type.key() == null ? null : key), failure));
            }
        }
    }

    private void retryLater(String key) {
        if (failedKeys.size() < PAGE) {
            failedKeys.add(key);
        }
    }
}
