package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.config.Change;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Inputs;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link Configuration} of an environment when it is requested, or when a source may have settings. Until
 * then, plans are built from annotations alone. Like the configuration, this class examines each source once.
 * Thread-safe.
 *
 * <p>The system environment must notice a file that appears later. So its first plan starts the <i>watching thread</i>,
 * which waits in {@link #run} until there is a configuration to do the polling.
 *
 * <p>This object is itself the listener of the configuration and the task of that thread, because lambdas would slow
 * down the first call.
 */
final class LazyConfiguration implements Runnable, Consumer<Object> {
    /** The default of {@code reknit/config/poll}; setting that key creates the configuration. */
    private static final long POLL_NANOS = 2_000_000_000;

    private final Environment environment;
    private volatile @Nullable Configuration configuration;

    // The class loaders that were found to have no configuration file.
    @GuardedBy("this")
    private final Set<ClassLoader> loadersWithoutFile = Collections.newSetFromMap(new WeakHashMap<>());

    /** Whether a probe has found no settings in the sources that all class loaders share. */
    @GuardedBy("this")
    private boolean processHasNoSettings;

    /** Whether the watching thread has been started. */
    private volatile boolean watching;

    private volatile long firstPollNanos;

    LazyConfiguration(Environment environment) {
        this.environment = environment;
    }

    /** Returns the configuration, creating it on first use. */
    Configuration get() {
        Configuration known = configuration;
        return known != null ? known : create();
    }

    private synchronized Configuration create() {
        Configuration known = configuration;
        if (known == null) {
            known = new Configuration(
                    Inputs.ofProgram(), new ConfigurablePolicies(), /* events= */ this, /* listener= */ this);
            if (processHasNoSettings) {
                known.assumeEmpty(loadersWithoutFile);
            }
            if (environment == Environment.system()) {
                known.watchedBy(environment.scheduler());
            }
            configuration = known;
        }
        return known;
    }

    /** Receives the events and the changes of the configuration. */
    @Override
    public void accept(Object eventOrChange) {
        if (eventOrChange instanceof Change change) {
            environment.replan(change::concerns);
        } else {
            environment.publish((Event) eventOrChange);
        }
    }

    /** Returns whether nothing is configured for the classes of a loader. */
    boolean isEmpty(@Nullable ClassLoader loader) {
        return isUnneeded(loader) || get().isEmpty(loader);
    }

    /**
     * Returns the configuration for building a plan; null if it does not exist and has no source. The system
     * environment begins to watch the file.
     */
    @Nullable
    Configuration forPlan(@Nullable ClassLoader loader) {
        Configuration needed = isUnneeded(loader) ? null : get();
        if (environment == Environment.system() && !watching) {
            // The configuration may publish events, so it is asked outside of the lock.
            startWatching(needed == null ? POLL_NANOS : needed.deferFirstPoll());
        }
        return needed;
    }

    /** Returns whether the configuration does not exist, and need not be created for a class loader. */
    private boolean isUnneeded(@Nullable ClassLoader loader) {
        return configuration == null && probeFindsNoSettings(loader);
    }

    /**
     * Returns whether no source has settings for a class loader, and remembers the sources that are empty. Uses the
     * same lock as {@link #create}, so that the configuration knows of every loader that was found empty.
     */
    private synchronized boolean probeFindsNoSettings(@Nullable ClassLoader loader) {
        if (configuration != null) {
            return false;
        }
        processHasNoSettings =
                processHasNoSettings || !SourceProbe.processMayHaveSettings(PolicyFactories.configurableNames());
        if (!processHasNoSettings) {
            return false;
        }
        if (loader != null && !loadersWithoutFile.contains(loader)) {
            if (SourceProbe.classPathMayHaveFile(loader)) {
                return false;
            }
            loadersWithoutFile.add(loader);
        }
        return true;
    }

    /**
     * Waits for the first poll on a plain thread, which starts much faster than the scheduler.
     *
     * @param nanos the time until that poll; 0 if polling is off, or has begun
     */
    private synchronized void startWatching(long nanos) {
        if (!watching && nanos > 0) {
            // Limit the sleep in a web application, which the thread would retain after it has been undeployed.
            firstPollNanos = Unloading.IS_POSSIBLE ? Math.min(nanos, POLL_NANOS) : nanos;
            Daemons.create("reknit-config", this).start();
            watching = true;
        }
    }

    /** Waits until the file or the configuration exists, and then leaves the polling to the configuration. */
    @Override
    public void run() {
        long nanos = firstPollNanos;
        do {
            try {
                TimeUnit.NANOSECONDS.sleep(nanos);
            } catch (InterruptedException _) {
                // Reloading must not end because an application interrupts all threads.
            }
            // The runtime has been shut down, so this thread must end. The task runs once the runtime is used again.
            if (SystemTime.isPaused()) {
                SystemTime.scheduleUpkeep(SystemTime.INSTANCE, 0, () -> get().watchNow());
                return;
            }
            nanos = POLL_NANOS;
        } while (configuration == null && !SourceProbe.workingFileMayExist());
        get().watchNow();
    }
}
