package dev.reknit.runtime.config;

import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The configuration. Its sources, in descending priority: values {@linkplain #set set} by the application, system
 * properties, environment variables, values that a framework {@linkplain #supply supplies}, {@code reknit.properties}
 * in the working directory, and {@code reknit.properties} on the class path of the guarded class. The most specific key
 * wins, whatever its source; see {@code docs/reference/configuration.md}.
 *
 * <p>Sources are read on first use. Changes take effect atomically. Each invalid setting is reported once, as an event.
 * Thread-safe.
 */
public final class Configuration {
    // Reading: overrides() returns the settings of a method, and named() those of a component such as a store.
    // Changing: set(), remove(), supply(), reload() and poll() all go through change(), which compares the values
    //   before and after, and notifies the changeListener of a difference.
    // Polling: watchedBy() provides the scheduler, and the first call of overrides() schedules the first poll. Starting
    //   the scheduler would slow down the first guarded call, so a caller can deferFirstPoll(), wait on a thread of its
    //   own, and then call watchNow().
    // Reporting: inspect() finds the keys that have no effect on a class. A problem is published once, and again after
    //   one of its keys has changed.
    //
    // A "bean" is the class of a method's receiver. A "guard" is a named chain of policies around a lambda.

    private final Supplier<Policies> policies;
    private final Sources sources;
    private final Consumer<? super Event> events;
    private final Consumer<? super Change> changeListener;

    /** The keys of each problem that has been reported, by its text. */
    private final Map<String, Set<String>> reportedProblems = new ConcurrentHashMap<>();

    /** Why settings are not in effect, by the qualified name of their method or field, or by their key. */
    private final Map<String, String> rejections = new ConcurrentHashMap<>();

    /**
     * Events that the sources queue while they read, since they hold locks then. {@link #publishSourceEvents} publishes
     * them; after a method that does not call it, they wait for the next one that does.
     */
    private final Queue<Event> sourceEvents = new ConcurrentLinkedQueue<>();

    /** Held during a change and its notification, so that {@link #changeListener} receives changes in order. */
    private final Object changeLock = new Object();

    /** The thread that is in {@link #withdraw}; null if there is none. */
    private volatile @Nullable Thread withdrawing;

    /** The class names from keys that have been checked, each combined with its class loader. */
    private final Set<String> checkedClasses = ConcurrentHashMap.newKeySet();

    /** The classes for whose methods settings were requested. */
    private final Set<Class<?>> inspected = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The scheduler that will poll the file; null if there is none, and once polling has begun. */
    private final AtomicReference<@Nullable Scheduler> pendingPollScheduler = new AtomicReference<>();

    /** Set by {@link #deferFirstPoll}, so that a request for settings does not start polling. */
    private volatile boolean firstPollDeferred;

    /**
     * Creates a configuration.
     *
     * @param policies supplies the configurable annotations on first use
     * @param events receives errors and changes
     * @param changeListener is notified of each change after it has taken effect, on the thread that made it
     * @hidden Internal; not part of the API.
     */
    public Configuration(
            Inputs inputs,
            Supplier<Policies> policies,
            Consumer<? super Event> events,
            Consumer<? super Change> changeListener) {
        this.policies = policies;
        this.sources = new Sources(inputs, policies, sourceEvents);
        this.events = events;
        this.changeListener = changeListener;
    }

    /**
     * Starts from empty sources, because plans were built without settings before this object existed. A setting that
     * has appeared since then counts as a change when it is read, so those plans are rebuilt.
     *
     * @param loaders the class loaders that had no file
     * @hidden Internal; not part of the API.
     */
    public void assumeEmpty(Collection<ClassLoader> loaders) {
        sources.assumeEmpty(loaders);
    }

    /**
     * Returns the configurable annotations.
     *
     * @hidden Internal; not part of the API.
     */
    public Policies policies() {
        return policies.get();
    }

    /**
     * Returns a configuration that has the given settings and reads no other source.
     *
     * @hidden Internal; not part of the API.
     */
    public Configuration only(List<Setting> settings) {
        Configuration only = new Configuration(Inputs.ofProgram(), policies, events, change -> {});
        only.sources.fix(settings);
        return only;
    }

    // ---- reading settings

    /**
     * Returns whether nothing at all is configured for the classes of a loader.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isEmpty(@Nullable ClassLoader loader) {
        boolean empty = sources.isEmpty(loader);
        publishSourceEvents();
        return empty;
    }

    /**
     * Returns the settings of a method for a receiver class.
     *
     * @hidden Internal; not part of the API.
     */
    public Overrides overrides(Method method, Class<?> bean) {
        return overrides(Target.of(method, bean), method, bean);
    }

    /**
     * Returns the settings of a target that keys name differently from its method, such as a guard.
     *
     * @param method the method that has the annotations
     * @param bean the class whose loader finds classes and files
     * @hidden Internal; not part of the API.
     */
    public Overrides overrides(Target target, Method method, Class<?> bean) {
        Settings settings = sources.of(bean.getClassLoader());
        publishSourceEvents();
        if (!settings.isEmpty()) {
            inspectOnce(bean, settings);
        }
        scheduleFirstPollIfDue();
        return new Overrides(settings, target, method, bean, policies.get(), this);
    }

    /**
     * Returns the settings of a named component, such as a store, by property. Keys with the prefix and an unknown
     * property are reported.
     *
     * @param prefix the key up to the last dot, such as {@code reknit.store.default.}
     * @param properties the known properties
     * @param loader the loader whose class path is read too; null for none
     * @hidden Internal; not part of the API.
     */
    public Map<String, Setting> named(String prefix, Collection<String> properties, @Nullable ClassLoader loader) {
        Settings settings = sources.of(loader);
        publishSourceEvents();
        Map<String, Setting> found = new HashMap<>();
        for (String each : properties) {
            Setting setting = settings.find(List.of(prefix + each));
            if (setting != null) {
                found.put(each, setting);
            }
        }
        for (Setting each : settings.all()) {
            if (!each.key().startsWith(prefix)) {
                continue;
            }
            String property = each.key().substring(prefix.length());
            // A property with a dot is not of this component. A setting that was found above is known, even if its key
            // is spelled differently.
            if (property.indexOf('.') < 0 && !properties.contains(property) && !found.containsValue(each)) {
                reportUnmatched(
                        loader,
                        each.key(),
                        each + ": there is no " + property + Key.suggestionOrList("; allowed: ", property, properties));
            }
        }
        return found;
    }

    /**
     * Returns the configured types of stores, by name. A name that occurs only in an environment variable is returned
     * in lower case.
     *
     * @hidden Internal; not part of the API.
     */
    public Map<String, String> storeTypes(@Nullable ClassLoader loader) {
        return sources.of(loader).storeTypes();
    }

    /**
     * Returns the keys of all settings for stores. The name of an environment variable is in lower case.
     *
     * @hidden Internal; not part of the API.
     */
    public List<String> storeKeys(@Nullable ClassLoader loader) {
        return sources.of(loader).storeKeys();
    }

    /**
     * Returns the keys that apply to one store, including those in which a framework accepts another spelling of its
     * name. Environment variables that Reknit reads itself are not included.
     *
     * @hidden Internal; not part of the API.
     */
    public List<String> keysOfStore(String name, @Nullable ClassLoader loader) {
        return sources.of(loader).keysOfStore(name);
    }

    /**
     * Checks that no setting is lost, before something is opened whose defaults would put data in the wrong place.
     *
     * @param subject for the message, such as {@code store default}
     * @param prefix as for {@link #named}
     * @throws IllegalArgumentException if a file exists but could not be read, and has no earlier values in effect; or
     *     if a key is misspelt, malformed or has a former name
     * @hidden Internal; not part of the API.
     */
    public void checkKeys(String subject, String prefix, Collection<String> properties, @Nullable ClassLoader loader) {
        UnreadFile file = sources.unread(loader);
        publishSourceEvents();
        if (file != null) {
            throw new IllegalArgumentException("Cannot open " + subject + ": its settings may be in " + file.name()
                    + ", which cannot be read: " + file.reason()
                    + ". Fix or remove the file, then restart or call Reknit.configuration().reload()");
        }
        Settings settings = sources.of(loader);
        if (!settings.isEmpty() && prefix.startsWith(Key.STORE)) {
            FormerSettings.checkProcess(settings);
            FormerSettings.checkStore(prefix, settings);
        }
        String mistake = sources.mistake(prefix, properties, loader);
        if (mistake != null) {
            throw new IllegalArgumentException("Cannot open " + subject + ": " + mistake);
        }
    }

    // ---- changing settings

    /**
     * Sets or replaces a value.
     *
     * @throws IllegalArgumentException if the policy or attribute is unknown, or the value cannot be parsed; nothing is
     *     changed then. An unknown class or method, or a value that is invalid for a method, is reported as an event
     */
    public void set(String key, String value) {
        set(Map.of(key, value));
    }

    /** Sets several values atomically; see {@link #set(String, String)}. */
    public void set(Map<String, String> values) {
        Map<String, @Nullable Setting> settings = new HashMap<>();
        values.forEach((key, value) -> {
            Setting setting = new Setting(key, value, Setting.PROGRAM);
            SettingValidation.check(setting, policies.get());
            settings.put(key, setting);
        });
        change(() -> sources.set(settings));
    }

    /** Removes a value that the application has {@linkplain #set set}, if there is one. */
    public void remove(String key) {
        Map<String, @Nullable Setting> removed = new HashMap<>();
        removed.put(key, null);
        change(() -> sources.set(removed));
    }

    /**
     * Replaces the settings that a framework has read from its own files. They take precedence over
     * {@code reknit.properties}, but not over system properties and environment variables.
     *
     * @param loader the loader of the classes that keys name
     * @throws SettingException if a key has no effect, or a value cannot be parsed; nothing has changed then
     * @hidden Internal; not part of the API.
     */
    public void supply(List<Setting> settings, @Nullable ClassLoader loader) {
        supply(settings, loader, UnaryOperator.identity());
    }

    /**
     * Supplies settings whose keys have several spellings.
     *
     * @param canonical maps all spellings of a key, or of a key's prefix, to the same string
     * @hidden Internal; not part of the API.
     */
    public void supply(List<Setting> settings, @Nullable ClassLoader loader, UnaryOperator<String> canonical) {
        supply(settings, loader, canonical, /* announced= */ true);
    }

    /**
     * Supplies settings, and publishes the change only on request.
     *
     * @param announced false for the settings with which an application starts, which are no change to its operator
     * @hidden Internal; not part of the API.
     */
    public void supply(
            List<Setting> settings, @Nullable ClassLoader loader, UnaryOperator<String> canonical, boolean announced) {
        List<SettingException> wrong = new ArrayList<>();
        for (Setting each : settings) {
            try {
                KeyValidation.check(SettingValidation.check(each, policies.get()), loader, policies.get());
            } catch (SettingException refused) {
                wrong.add(refused);
            } catch (IllegalArgumentException withoutEffect) {
                wrong.add(new SettingException(each, String.valueOf(withoutEffect.getMessage())));
            }
        }
        SettingException.throwAny(wrong);
        change(() -> sources.supply(new RelaxedSource(settings, canonical)), announced);
    }

    /**
     * Runs a change that removes the settings of a closed application. The application's methods are not reported for
     * lacking those settings.
     *
     * @hidden Internal; not part of the API.
     */
    public void withdraw(Runnable change) {
        withdrawing = Thread.currentThread();
        try {
            change.run();
        } finally {
            withdrawing = null;
        }
    }

    /**
     * Reloads files and system properties. If the file in the working directory cannot be read or parsed, its previous
     * values remain.
     */
    public void reload() {
        change(sources::reload);
    }

    private void change(Runnable edit) {
        change(edit, /* announced= */ true);
    }

    private void change(Runnable edit, boolean announced) {
        synchronized (changeLock) {
            Set<ClassLoader> loaders = sources.loaders();
            Map<ClassLoader, Map<String, String>> before = sources.values(loaders);
            edit.run();
            Set<String> changed = Sources.difference(before, sources.values(loaders));
            publishSourceEvents();
            if (changed.isEmpty()) {
                return;
            }
            // A problem that remains after its keys have changed is reported again.
            reportedProblems.values().removeIf(each -> !Collections.disjoint(each, changed));
            rejections.keySet().removeAll(changed);
            for (Class<?> each : List.copyOf(inspected)) {
                inspect(each, sources.of(each.getClassLoader()));
            }
            changeListener.accept(new Change(changed, policies.get()));
            // Publish the event last, so that its receivers find the change in effect.
            if (announced) {
                events.accept(new ConfigurationEvent.Changed(changed));
            }
        }
    }

    // ---- polling the file

    /**
     * Enables polling of the file in the working directory, every two seconds unless {@code reknit/config/poll} is set.
     * It begins with the first request for {@link #overrides}.
     *
     * @hidden Internal; not part of the API.
     */
    public Configuration watchedBy(Scheduler scheduler) {
        pendingPollScheduler.set(scheduler);
        return this;
    }

    /**
     * Leaves the first poll to the caller, which calls {@link #watchNow} after the returned time.
     *
     * @return the interval of the polls in nanoseconds; 0 if polling is off, or has begun
     * @hidden Internal; not part of the API.
     */
    public long deferFirstPoll() {
        long wait = pendingPollScheduler.get() == null ? 0 : pollNanos();
        publishSourceEvents();
        if (wait > 0) {
            firstPollDeferred = true;
        }
        return wait;
    }

    /**
     * Starts polling the file now, unless polling has already started or no scheduler was {@linkplain #watchedBy set}.
     *
     * @hidden Internal; not part of the API.
     */
    public void watchNow() {
        Scheduler scheduler = pendingPollScheduler.getAndSet(null);
        if (scheduler != null) {
            Daemons.supervised(scheduler, () -> pollAndRepeat(scheduler)).run();
        }
    }

    private void scheduleFirstPollIfDue() {
        Scheduler scheduler = firstPollDeferred ? null : pendingPollScheduler.getAndSet(null);
        if (scheduler != null) {
            schedulePoll(scheduler);
        }
    }

    private void schedulePoll(Scheduler scheduler) {
        long wait = pollNanos();
        if (wait > 0) {
            Daemons.scheduleUpkeep(scheduler, wait, () -> pollAndRepeat(scheduler));
        }
    }

    private void pollAndRepeat(Scheduler scheduler) {
        poll();
        schedulePoll(scheduler);
    }

    /**
     * Reloads the file in the working directory if it has changed since it was last read, and has stayed unchanged
     * since the previous poll.
     */
    void poll() {
        change(sources::poll);
    }

    /** Returns the interval of the polls; 0 if polling is off. Reports an invalid value, and then uses the default. */
    private long pollNanos() {
        Setting setting = sources.of(null).find(List.of(Key.POLL));
        try {
            return setting == null ? SettingValidation.DEFAULT_POLL_NANOS : SettingValidation.pollNanos(setting);
        } catch (SettingException refused) {
            reportUnmatched(null, Key.POLL, String.valueOf(refused.getMessage()));
            return SettingValidation.DEFAULT_POLL_NANOS;
        }
    }

    // ---- reporting problems

    private void publishSourceEvents() {
        for (Event each = sourceEvents.poll(); each != null; each = sourceEvents.poll()) {
            events.accept(each);
        }
    }

    /** Inspects a class and its superclasses, except for those of the bootstrap loader and those already inspected. */
    private void inspectOnce(Class<?> bean, Settings settings) {
        for (Class<?> each = bean; each != null && each.getClassLoader() != null; each = each.getSuperclass()) {
            if (inspected.add(each)) {
                inspect(each, settings);
            }
        }
    }

    /** Reports keys without effect: malformed ones, and those that name a method or policy which a class lacks. */
    private void inspect(Class<?> type, Settings settings) {
        for (Setting each : settings.all()) {
            try {
                Key key = Key.parse(each.key(), policies.get());
                if (key.type().equals(type.getName())) {
                    KeyValidation.check(key, type, policies.get());
                } else {
                    checkClass(key, type.getClassLoader());
                }
            } catch (IllegalArgumentException withoutEffect) {
                String reason = each + ": " + withoutEffect.getMessage();
                rejections.put(each.key(), reason);
                reportUnmatched(type.getClassLoader(), each.key(), reason);
            } catch (LinkageError unloadable) {
                // The class refers to a missing class. That error is reported when the plan of its method is built.
                continue;
            }
        }
    }

    /** Checks once that the class of a key exists. Looks for its file, because loading it could have side effects. */
    private void checkClass(Key key, @Nullable ClassLoader loader) {
        String name = key.type();
        if (name.isEmpty() || loader == null) {
            return;
        }
        boolean isFirstCheck = checkedClasses.add(name + "@" + System.identityHashCode(loader));
        if (isFirstCheck && !classExists(name, loader)) {
            throw new IllegalArgumentException("there is no class " + name + suggestClass(name, loader));
        }
    }

    private boolean classExists(String name, ClassLoader loader) {
        return loader.getResource(name.replace('.', '/') + ".class") != null
                || List.copyOf(inspected).stream()
                        .anyMatch(each -> each.getName().equals(name));
    }

    /** Suggests a class name: that of a nested class written with dots, or the nearest spelling. */
    private String suggestClass(String name, ClassLoader loader) {
        String nested = name;
        for (int dot = name.lastIndexOf('.'); dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
            nested = nested.substring(0, dot) + '$' + nested.substring(dot + 1);
            if (classExists(nested, loader)) {
                return "; was " + nested + " meant?";
            }
        }
        return Spelling.nearest(name, List.copyOf(inspected).stream().map(Class::getName))
                .map(each -> "; was " + each + " meant?")
                .orElse("");
    }

    /** Reports a setting that loses against a more specific one from a source of lower priority. */
    void shadowed(Setting setting, Setting by, Class<?> bean, Target target) {
        reportUnmatched(
                bean.getClassLoader(),
                setting.key(),
                setting + ": has no effect on " + bean.getName() + "." + target.method() + ", because " + by
                        + " is more specific; set " + by.key());
    }

    /** Reports, once, a key that has no effect. */
    private void reportUnmatched(@Nullable ClassLoader loader, String key, String reason) {
        if (reportedProblems.putIfAbsent(reason, Set.of(key)) == null) {
            events.accept(new ConfigurationEvent.Unmatched(loader, reason));
        }
    }

    /**
     * Reports, once, a policy that can never act.
     *
     * @param overrides the settings of the plan
     * @hidden Internal; not part of the API.
     */
    public void withoutEffect(Site site, Overrides overrides, UnreachedDurations.Found found) {
        String reason = found.attribute() + " " + found.message()
                + (overrides.isUsed() ? "; set: " + overrides.usedSettings() : "");
        if (withdrawing != Thread.currentThread() && recordIfNew(site, overrides, found.policy() + "." + reason)) {
            events.accept(new Event.PolicyWithoutEffect(site, found.policy(), reason));
        }
    }

    /**
     * Reports, once, that the settings of a method are invalid.
     *
     * @param overrides the settings of the plan
     * @param failure why they were rejected
     * @hidden Internal; not part of the API.
     */
    public void rejected(Site site, Overrides overrides, Throwable failure) {
        Throwable reason = failure instanceof SettingException
                ? failure
                : new IllegalArgumentException(failure.getMessage() + "; set: " + overrides.usedSettings(), failure);
        rejections.put(qualified(site), String.valueOf(reason.getMessage()));
        if (recordIfNew(site, overrides, String.valueOf(reason.getMessage()))) {
            events.accept(new Event.PlanRejected(site, reason));
        }
    }

    /**
     * Notes that the current settings of a method are valid.
     *
     * @hidden Internal; not part of the API.
     */
    public void accepted(Site site) {
        if (!rejections.isEmpty()) {
            rejections.remove(qualified(site));
        }
    }

    /**
     * Returns why settings are not in effect, by their key, or by the method, field or file that has them.
     *
     * @hidden Internal; not part of the API.
     */
    public Map<String, String> rejections() {
        Map<String, String> all = new TreeMap<>(rejections);
        all.putAll(sources.unreadable());
        return all;
    }

    private static String qualified(Site site) {
        return site.owner().getName() + "." + site.member();
    }

    /** Records a problem of a method, and returns whether it has not been reported yet. */
    private boolean recordIfNew(Site site, Overrides overrides, String report) {
        Collection<String> keys = overrides.used().stream().map(Setting::key).toList();
        return reportedProblems.putIfAbsent(
                        site + "@" + System.identityHashCode(site.owner()) + ": " + report, Set.copyOf(keys))
                == null;
    }
}
