package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Inputs;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.time.Daemons;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link Configuration} of an environment when it is requested, or when a source may have settings. Until
 * then, plans are built from annotations alone. Like the configuration, this class examines each source once.
 * Thread-safe.
 */
final class LazyConfiguration implements Runnable {
    /** The default of {@code reknit/config/poll}; setting that key creates the configuration. */
    private static final long POLL_MILLIS = 2_000;

    private final Environment environment;
    private volatile @Nullable Configuration configuration;

    // The class loaders that were found to have no configuration file.
    @GuardedBy("this")
    private final Set<ClassLoader> loadersWithoutFile = Collections.newSetFromMap(new WeakHashMap<>());

    @GuardedBy("this")
    private boolean processHasNoSettings;

    @GuardedBy("this")
    private boolean watching;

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
                    Inputs.ofProgram(),
                    PolicyFactories::configurable,
                    environment::publish,
                    change -> environment.replan(change::concerns));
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

    /** Returns whether nothing is configured for the classes of a loader. */
    boolean isEmpty(@Nullable ClassLoader loader) {
        return isUnneeded(loader) || get().isEmpty(loader);
    }

    /**
     * Returns the configuration for building a plan; null if it does not exist and has no source. In that case, the
     * system environment begins to watch for the file.
     */
    @Nullable
    Configuration forPlan(@Nullable ClassLoader loader) {
        if (!isUnneeded(loader)) {
            return get();
        }
        if (environment == Environment.system()) {
            watch();
        }
        return null;
    }

    private boolean isUnneeded(@Nullable ClassLoader loader) {
        return configuration == null && probe(loader);
    }

    /**
     * Returns whether no source has settings for a class loader. Uses the same lock as {@link #create}, so that the
     * configuration knows of every loader that was found empty.
     */
    private synchronized boolean probe(@Nullable ClassLoader loader) {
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

    private synchronized void watch() {
        if (!watching) {
            Daemons.create("reknit-config", this).start();
            watching = true;
        }
    }

    /** Waits until the file or the configuration exists, and then leaves the polling to the configuration. */
    @Override
    public void run() {
        do {
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException ignored) {
                // Reloading must not end because an application interrupts all threads.
            }
        } while (configuration == null && !SourceProbe.workingFileMayExist());
        get().watchNow();
    }
}
