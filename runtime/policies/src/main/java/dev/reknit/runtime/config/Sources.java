package dev.reknit.runtime.config;

import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All sources of a configuration, read on first use. Thread-safe. */
final class Sources {
    private final Inputs inputs;
    private final Supplier<Policies> policies;
    private final ClassPathFiles classPath;
    private final WorkingFile file;
    private final Queue<Event> events;

    /** The values that the application has set. */
    private final Map<String, Setting> ofProgram = new LinkedHashMap<>();

    /** Whether {@link #fix} has replaced all sources. */
    private volatile boolean fixed;

    /** The settings that a framework has supplied. */
    private Source supplied = Source.of(List.of());

    private boolean hasFramework;

    /** The sources that are the same for all class loaders; null until they are read. */
    private volatile @Nullable Settings common;

    /**
     * Creates the sources without reading them.
     *
     * @param events receives the problems with files
     */
    Sources(Inputs inputs, Supplier<Policies> policies, Queue<Event> events) {
        this.inputs = inputs;
        this.policies = policies;
        this.events = events;
        this.classPath = new ClassPathFiles(events);
        this.file = new WorkingFile(inputs.file(), events);
    }

    /** Returns whether nothing is set for the classes of a loader. */
    boolean isEmpty(@Nullable ClassLoader loader) {
        return common().isEmpty() && classPath.of(loader).isEmpty();
    }

    /** Returns the settings for the classes of a loader. */
    Settings of(@Nullable ClassLoader loader) {
        return fixed ? common() : common().over(classPath.of(loader));
    }

    /** Returns a file whose settings are missing from {@link #of}, or null if there is none. */
    synchronized @Nullable UnreadFile unread(@Nullable ClassLoader loader) {
        common();
        UnreadFile working = file.unread();
        if (working != null) {
            return working;
        }
        List<UnreadFile> others = classPath.unread(loader);
        return others.isEmpty() ? null : others.get(0);
    }

    /** Returns the reason for each file whose last reading has failed, by its name. */
    synchronized Map<String, String> unreadable() {
        Map<String, String> reasons = new HashMap<>();
        Stream.concat(
                        Stream.ofNullable(file.failed()),
                        loaders().stream().flatMap(each -> classPath.unread(each).stream()))
                .forEach(each -> reasons.put(each.name(), each.reason()));
        return reasons;
    }

    /** As {@link StorageKeys#mistake}. */
    synchronized @Nullable String mistake(String prefix, Collection<String> properties, @Nullable ClassLoader loader) {
        return new StorageKeys(of(loader), prefix, properties).mistake(inputs, hasFramework);
    }

    private Settings common() {
        Settings known = common;
        return known != null ? known : readFirst();
    }

    private synchronized Settings readFirst() {
        Settings known = common;
        if (known == null) {
            file.read();
            known = assemble();
            Source variables = Source.of(inputs.environment(), policies.get());
            if (!variables.isEmpty() && variables instanceof Source.Variables named) {
                for (String each : named.misspelt(policies.get())) {
                    events.add(new ConfigurationEvent.Unmatched(null, each));
                }
            }
        }
        return known;
    }

    private synchronized Settings assemble() {
        Settings now = Settings.of(List.of(
                new Source.Keys(Map.copyOf(ofProgram)),
                Source.of(inputs.properties().get(), policies),
                Source.of(inputs.environment(), policies.get()),
                supplied,
                file.settings()));
        common = now;
        return now;
    }

    /** Treats all sources as already read and empty. Class paths are treated this way only for the given loaders. */
    synchronized void assumeEmpty(Collection<ClassLoader> loaders) {
        common = Settings.of(List.of());
        for (ClassLoader each : loaders) {
            classPath.assumeNone(each);
        }
    }

    /** Replaces all sources with the given settings. */
    void fix(List<Setting> settings) {
        common = Settings.of(List.of(Source.of(settings)));
        fixed = true;
    }

    /** Sets the application's own values, and removes those that are null. */
    synchronized void set(Map<String, @Nullable Setting> settings) {
        common();
        settings.forEach((key, setting) -> {
            if (setting == null) {
                ofProgram.remove(key);
            } else {
                ofProgram.put(key, setting);
            }
        });
        assemble();
    }

    /** Replaces the framework's settings. */
    synchronized void supply(Source settings) {
        common();
        supplied = settings;
        hasFramework = true;
        assemble();
    }

    /** Reads the file in the working directory if it has changed, and is no longer changing. */
    synchronized void poll() {
        if (common != null && file.isToBeRead()) {
            file.read();
            assemble();
        }
    }

    /** Reads all sources again. */
    synchronized void reload() {
        file.read();
        classPath.clear();
        assemble();
    }

    /** Returns the value of each key, by class loader. Environment variables are omitted, since they do not change. */
    Map<ClassLoader, Map<String, String>> values(Set<ClassLoader> loaders) {
        Map<ClassLoader, Map<String, String>> values = new HashMap<>();
        for (ClassLoader each : loaders) {
            values.put(each, of(each).values());
        }
        return values;
    }

    /** Returns the class loaders whose class paths were read; never empty. */
    Set<ClassLoader> loaders() {
        Set<ClassLoader> loaders = classPath.loaders();
        // This loader has no file, and so represents the sources that all loaders share.
        loaders.add(ClassLoader.getPlatformClassLoader());
        return loaders;
    }

    /** Returns the keys whose values differ for any class loader. */
    static Set<String> difference(
            Map<ClassLoader, Map<String, String>> before, Map<ClassLoader, Map<String, String>> after) {
        Set<String> changed = new TreeSet<>();
        before.forEach((loader, old) -> {
            Map<String, String> now = after.getOrDefault(loader, Map.of());
            Set<String> keys = new HashSet<>(old.keySet());
            keys.addAll(now.keySet());
            keys.removeIf(each -> Objects.equals(old.get(each), now.get(each)));
            changed.addAll(keys);
        });
        return changed;
    }
}
