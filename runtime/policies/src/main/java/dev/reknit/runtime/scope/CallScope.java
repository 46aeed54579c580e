package dev.reknit.runtime.scope;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.BreakerScope;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@code scope} and {@code name} of a policy on one method: which calls share its state. Immutable. */
public final class CallScope {
    private final String policy;
    private final BreakerScope scope;
    private final String name;
    private final PlanContext context;

    /** The result of {@link #toString}, which each rejection needs; null until the first. */
    private @Nullable String description;

    private enum NoKey {
        NULL
    }

    /**
     * Checks a scope against its method.
     *
     * @param name empty for none
     * @throws IllegalArgumentException if the method lacks the key or the object that the scope needs
     */
    public CallScope(String policy, BreakerScope scope, String name, PlanContext context) {
        this.policy = policy;
        this.scope = scope;
        this.name = name.strip();
        this.context = context;
        String place = policy + ".scope = " + scope + " on " + context.method().site();
        if (scope == BreakerScope.INSTANCE
                && Modifier.isStatic(context.method().method().getModifiers())) {
            throw new IllegalArgumentException(
                    place + ": a static method has no instance; allowed: METHOD, CLASS, KEY, TENANT");
        }
        if (scope == BreakerScope.KEY && context.method().keyParameter() < 0) {
            throw new IllegalArgumentException(place + ": no parameter is marked as the key; mark one with @Key");
        }
    }

    /** Returns whether there is separate state for each key, tenant or object. */
    public boolean isKeyed() {
        return scope != BreakerScope.METHOD && scope != BreakerScope.CLASS;
    }

    /** Returns the argument for {@link #key}: the tenant of this thread for that scope, otherwise the given key. */
    public @Nullable Object argument(@Nullable Object key) {
        return scope == BreakerScope.TENANT ? Tenants.require(this) : key;
    }

    /** Like {@link #argument}, for a call that may have left its caller's thread. */
    public @Nullable Object argumentOf(Run run) {
        return scope == BreakerScope.TENANT ? run.tenant(this) : run.key();
    }

    /** Returns whether each tenant has its own state. */
    public boolean isByTenant() {
        return scope == BreakerScope.TENANT;
    }

    /** Returns the state of the name, the class or the method, and creates it on first use. */
    public <S> S state(Class<S> type, Supplier<S> create) {
        if (!name.isEmpty()) {
            return context.named(name, type, create);
        }
        return scope == BreakerScope.CLASS ? context.ofClass(type, create) : context.state(type, create);
    }

    /** Like {@link #state}, for state that is cheap to create. It links no lambda during the first call. */
    public <S> S stateOrElse(Class<S> type, S initial) {
        return context.stateOrElse(scope, name, type, initial);
    }

    /** Returns the key of a call. An object is represented by a random id, so that the state does not retain it. */
    public Object key(@Nullable Object self, @Nullable Object key) {
        if (scope == BreakerScope.INSTANCE) {
            return InstanceIds.ALL.get(Objects.requireNonNull(self), _ -> UUID.randomUUID());
        }
        return key == null ? NoKey.NULL : key;
    }

    /**
     * Returns the key of a call as text, for use by other processes.
     *
     * @throws IllegalArgumentException if the key has no text form
     */
    public String keyText(@Nullable Object self, @Nullable Object key) {
        try {
            return Keys.text(scope == BreakerScope.INSTANCE ? key(self, null) : key);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(this + ": " + e.getMessage(), e);
        }
    }

    /**
     * Records this method's settings for the shared state. Publishes {@code SettingsDiffer} if another method that
     * shares the state has different settings.
     */
    public void announce(Object settings) {
        Site site = context.method().site();
        Announced now = new Announced(site, scope, settings);
        Announcements known = stateOrElse(Announcements.class, new Announcements(new ConcurrentHashMap<>()));
        Announced before = known.byPolicy.put(policy, now);
        // A configuration change reaches the methods one by one, so only a method's first settings are compared.
        boolean isFirst = known.byPolicy.put(policy + " " + site, now) == null;
        if (isFirst
                && before != null
                && !before.site.equals(site)
                && !(before.scope == scope && before.settings.equals(settings))) {
            context.environment()
                    .publish(new Event.SettingsDiffer(
                            site, policy, name.isEmpty() ? context.bean().getName() : name, before.site));
        }
    }

    /**
     * Returns the phrase that messages append to the description of a limit. The phrase never contains the key, which
     * may be a credential.
     */
    public String qualifier() {
        return scope == BreakerScope.KEY
                ? " for this key"
                : isByTenant() ? " for this tenant" : isKeyed() ? " for this object" : "";
    }

    @Override
    public String toString() {
        String known = description;
        if (known == null) {
            known = policy + (name.isEmpty() ? "" : "(\"" + name + "\")") + " on "
                    + context.method().site();
            description = known;
        }
        return known;
    }

    private record Announced(Site site, BreakerScope scope, Object settings) {}

    private record Announcements(Map<String, Announced> byPolicy) {}

    /** A holder class, so that the cache is loaded only for the instance scope. */
    private static final class InstanceIds {
        static final Cache<Object, UUID> ALL =
                Caffeine.newBuilder().executor(Runnable::run).weakKeys().build();
    }
}
