package dev.reknit.runtime.circuitbreaker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.event.Event.SettingsDiffer;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.ReplanAware;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Warns if the methods of a named breaker have different settings. A change of the configuration reaches them one by
 * one, so they are compared when it has reached them all. Thread-safe.
 *
 * <p>When the configuration changes, {@link #replanning} names the methods whose plans are rebuilt. Each that still has
 * this breaker confirms that by {@link Use#activate}, or by {@link #keeping} if its old plan stays. {@link #replanned}
 * then forgets the others, and compares the rest. The predicates test the {@link PlanContext} of a method.
 */
final class NamedSettings implements ReplanAware {
    /**
     * The methods that use the name, the latest last. They are held weakly, so that their classes can be unloaded; each
     * method's plan holds its own use strongly.
     */
    @GuardedBy("this")
    private final Map<String, WeakReference<Use>> uses = new LinkedHashMap<>();

    /** The methods whose plans are being rebuilt, and that have not confirmed that they still use this name. */
    @GuardedBy("this")
    private final Set<String> unconfirmed = new HashSet<>();

    /** The settings of the method that was activated last, which the breaker now has. */
    @GuardedBy("this")
    private @Nullable BreakerSettings settings;

    /** Whether the settings have changed since the methods were compared. */
    @GuardedBy("this")
    private boolean changed;

    /** The number of rebuilds of plans that are in progress. */
    @GuardedBy("this")
    private int replans;

    /** The settings that one method gives the breaker. */
    final class Use {
        private final String name;
        private final BreakerSettings methodSettings;
        private final PlanContext context;

        Use(String name, BreakerSettings methodSettings, PlanContext context) {
            this.name = name;
            this.methodSettings = methodSettings;
            this.context = context;
        }

        /** Records that these are now the settings of the breaker. */
        void activate() {
            add(this);
            report();
        }

        private Site site() {
            return context.method().site();
        }
    }

    private record Conflict(Use latest, Use other) {}

    private synchronized void add(Use use) {
        String method = use.context.bean().getName() + "/" + use.site().member();
        uses.remove(method);
        unconfirmed.remove(method);
        uses.put(method, new WeakReference<>(use));
        changed |= settings != null && !settings.equals(use.methodSettings);
        settings = use.methodSettings;
    }

    @Override
    public synchronized void replanning(Predicate<Object> concerned) {
        replans++;
        unconfirmed.addAll(methods(concerned));
    }

    @Override
    public synchronized void keeping(Predicate<Object> kept) {
        methods(kept).forEach(unconfirmed::remove);
    }

    private synchronized List<String> methods(Predicate<Object> plans) {
        List<String> methods = new ArrayList<>();
        uses.values().removeIf(each -> each.get() == null);
        uses.forEach((method, each) -> {
            Use use = each.get();
            if (use != null && plans.test(use.context)) {
                methods.add(method);
            }
        });
        return methods;
    }

    @Override
    public void replanned() {
        synchronized (this) {
            replans--;
            if (replans == 0) {
                uses.keySet().removeAll(unconfirmed);
                unconfirmed.clear();
            }
        }
        report();
    }

    private void report() {
        Conflict found = takeConflict();
        if (found != null) {
            Environment environment = found.latest.context.environment();
            if (environment.wants(SettingsDiffer.class)) {
                environment.publish(new SettingsDiffer(
                        found.latest.site(), "CircuitBreaker", found.latest.name, found.other.site()));
            }
        }
    }

    private synchronized @Nullable Conflict takeConflict() {
        if (!changed || replans > 0) {
            return null;
        }
        changed = false;
        Use latest = null;
        Use other = null;
        for (WeakReference<Use> each : uses.values()) {
            Use use = each.get();
            if (use != null && use.methodSettings.equals(settings)) {
                latest = use;
            } else if (use != null) {
                other = use;
            }
        }
        return latest == null || other == null || latest.site().equals(other.site())
                ? null
                : new Conflict(latest, other);
    }
}
