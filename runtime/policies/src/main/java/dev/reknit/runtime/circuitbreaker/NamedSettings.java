package dev.reknit.runtime.circuitbreaker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.event.Site;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The current settings of a named breaker, and the method that supplied them. Thread-safe. */
final class NamedSettings {
    @GuardedBy("this")
    private @Nullable BreakerSettings settings;

    @GuardedBy("this")
    private @Nullable Site from;

    @GuardedBy("this")
    private final Set<String> methods = new HashSet<>();

    /**
     * Replaces the settings. If they are the first of their method, and the previous ones were different, returns the
     * method that supplied those; otherwise returns null. Later settings are not compared, because a change of the
     * configuration reaches the methods one by one.
     */
    synchronized @Nullable Site replace(BreakerSettings next, Site site) {
        boolean first = methods.add(site.owner().getName() + "/" + site.member());
        Site before = first && settings != null && !settings.equals(next) ? from : null;
        settings = next;
        from = site;
        return before;
    }
}
