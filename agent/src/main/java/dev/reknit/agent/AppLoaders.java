package dev.reknit.agent;

import dev.reknit.runtime.encoding.types.LaterClasses;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.select.Configured;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The application's class loaders, held weakly. Safe for use by several threads. */
final class AppLoaders implements LaterClasses.Judge {
    private final Map<ClassLoader, AppLoader> known = new WeakHashMap<>();
    private final RuleFiles rules;
    private final Options options;
    private volatile boolean tracking;

    /** Whether the agent was attached from outside to a program that has run without it. */
    final boolean isProgramRunning;

    AppLoaders(RuleFiles rules, Options options, boolean isProgramRunning) {
        this.isProgramRunning = isProgramRunning;
        this.rules = rules;
        this.options = options;
    }

    /** Enables tracking, once all classes that were loaded earlier have been recorded. */
    void startTracking() {
        tracking = options.tracking();
    }

    Options options() {
        return options;
    }

    /** Whether a class may be tracked. */
    boolean mayTrack(String name) {
        return tracking && options.covers(name);
    }

    /**
     * Returns the weaver that uses no rules and no tracking. Hints appear only in the weave report, so the weaver skips
     * them if no report is written.
     */
    Weaver plainWeaver() {
        Weaver weaver = Weaver.standard().with(Configured.UNKNOWN);
        weaver = isProgramRunning ? weaver.inRunningProgram() : weaver;
        return options.report() == null ? weaver.withoutHints() : weaver;
    }

    /** Returns whether the options enable tracking. */
    boolean everTracks() {
        return options.tracking();
    }

    @Override
    public boolean mayBeMade(ClassLoader loader, String name, Set<String> allowed) {
        Set<String> known = new HashSet<>();
        for (String each : allowed) {
            known.add(each.replace('.', '/'));
        }
        return tracking && of(loader).mayBeMade(name.replace('.', '/'), known);
    }

    synchronized AppLoader of(ClassLoader loader) {
        AppLoader found = known.get(loader);
        if (found == null) {
            found = new AppLoader(loader, rules, this);
            known.put(loader, found);
        }
        return found;
    }

    /**
     * Returns a predicate that tests whether a supertype has annotations that subclasses inherit.
     *
     * @param loader the class loader of the subclass
     * @param domain the protection domain of the subclass, whose location is searched first
     */
    Predicate<String> parents(ClassLoader loader, @Nullable ProtectionDomain domain) {
        return new Parents(this, loader, domain);
    }

    // A record instead of a lambda, because the first use of a lambda slows down start-up.
    private record Parents(
            AppLoaders known, ClassLoader loader, @Nullable ProtectionDomain domain) implements Predicate<String> {
        @Override
        public boolean test(String superclass) {
            return known.of(loader).passesOnAnnotations(superclass, domain);
        }
    }
}
