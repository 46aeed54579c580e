package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the settings for stores that the application does not use. Stores open on first use, so a store is certainly
 * unused only when the application ends. The report is nevertheless made earlier: a minute after the first store has
 * opened, or immediately if a store opens without any settings, since its data then goes to a default folder,
 * unencrypted and without backups. Each key is reported once. Thread-safe.
 */
final class UnusedSettings {
    private static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int PREFIX_LENGTH = "reknit.store.".length();

    private final Environment environment;

    @GuardedBy("this")
    private final Set<String> used = new TreeSet<>();

    @GuardedBy("this")
    private final Set<String> usedKeys = new HashSet<>();
    /** The keys that were configured when a store opened, and are not reported yet. */
    @GuardedBy("this")
    private final Set<String> keys = new TreeSet<>();

    @GuardedBy("this")
    private final Set<String> reported = new HashSet<>();

    @GuardedBy("this")
    private boolean isScheduled;

    UnusedSettings(Environment environment) {
        this.environment = environment;
    }

    /** Notes that something has read the settings of a store. */
    void used(String name, @Nullable ClassLoader loader) {
        List<String> own = environment.configuration().keysOfStore(name, loader);
        synchronized (this) {
            used.add(name);
            usedKeys.addAll(own);
        }
    }

    /** Notes that a store opens, and may schedule the report. Reports at once if the store has no settings. */
    void opening(String name, @Nullable ClassLoader loader) {
        List<String> configured = environment.configuration().storeKeys(loader);
        boolean hasSettings =
                !environment.configuration().keysOfStore(name, loader).isEmpty();
        for (String each : configured) {
            hasSettings |= isOf(each, name);
        }
        synchronized (this) {
            keys.addAll(configured);
            dropKnown();
            if (!keys.isEmpty() && !isScheduled && environment == Environment.system()) {
                isScheduled = true;
                var _ = SystemTime.scheduleUpkeep(environment.scheduler(), DELAY_NANOS, this::report);
            }
        }
        if (!hasSettings) {
            report();
        }
    }

    void report() {
        List<String> unused;
        String stores;
        synchronized (this) {
            dropKnown();
            unused = new ArrayList<>(keys);
            reported.addAll(unused);
            stores = String.join(", ", used);
        }
        if (!unused.isEmpty()) {
            environment.publish(StoreCode.STORE_SETTINGS_UNUSED.at("stores", String.join(", ", unused), stores));
        }
    }

    @GuardedBy("this")
    private void dropKnown() {
        keys.removeAll(reported);
        keys.removeAll(usedKeys);
        for (String name : used) {
            keys.removeIf(each -> isOf(each, name));
        }
    }

    /** Returns whether a key, spelled as a property or as an environment variable, belongs to the named store. */
    private static boolean isOf(String key, String name) {
        boolean isVariable = key.charAt(PREFIX_LENGTH - 1) == '_';
        return key.startsWith(
                isVariable ? name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "_") + "_" : name + ".",
                PREFIX_LENGTH);
    }
}
