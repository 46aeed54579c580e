package dev.reknit.runtime.circuitbreaker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.event.Site;
import org.jspecify.annotations.Nullable;

/** The current settings of a named breaker, and the method that supplied them. Thread-safe. */
final class NamedSettings {
    @GuardedBy("this")
    private @Nullable BreakerSettings settings;

    @GuardedBy("this")
    private @Nullable Site from;

    /**
     * Replaces the settings. If the previous settings were different and came from another method, returns that method;
     * otherwise returns null.
     */
    synchronized @Nullable Site replace(BreakerSettings next, Site site) {
        Site before = settings == null || settings.equals(next) || site.equals(from) ? null : from;
        settings = next;
        from = site;
        return before;
    }
}
