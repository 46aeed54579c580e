package dev.reknit.runtime.store;

import dev.reknit.runtime.Services;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.internal.Locations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one store, by property: {@code folder} for {@code reknit.store.<name>.folder}. Each getter takes
 * a property and its default, and throws {@link SettingException} for an invalid value. Immutable.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class StoreSettings {
    private static final String PREFIX = "reknit.store.";

    private final Configuration configuration;
    private final String name;
    private final @Nullable ClassLoader loader;
    private final Map<String, Setting> settings;

    /** Reads the properties under {@code reknit.store.<name>.<part>}. The part is empty, or ends with a dot. */
    StoreSettings(
            String name,
            String part,
            Set<String> properties,
            @Nullable ClassLoader loader,
            Configuration configuration) {
        this.configuration = configuration;
        this.name = name;
        this.loader = loader;
        this.settings = Map.copyOf(configuration.named(prefix(name) + part, properties, loader));
    }

    /** Returns the start of the keys of a store. */
    static String prefix(String name) {
        return PREFIX + name + ".";
    }

    /** Returns a group of properties: {@code reknit.store.<name>.<part>.<property>}. */
    public StoreSettings part(String part, Set<String> properties) {
        return new StoreSettings(name, part + ".", properties, loader, configuration);
    }

    /**
     * Returns one property of a group, such as {@code backup.to}, without validating the others; empty if it is not
     * set.
     */
    public String textOfPart(String key) {
        Setting setting = find(key);
        return setting == null ? "" : setting.value().strip();
    }

    private @Nullable Setting find(String key) {
        return configuration.named(PREFIX, Set.of(name + "." + key), loader).get(name + "." + key);
    }

    /** Returns the class loader of the class that requested the store, or null. */
    public @Nullable ClassLoader loader() {
        return loader;
    }

    /** Returns the name of the store. */
    public String name() {
        return name;
    }

    /**
     * Returns the services of a type: first those of the runtime's class loader, then those of the class that requested
     * the store.
     */
    public <S> List<S> service(Class<S> type) {
        return Services.of(type, loader);
    }

    /** Returns a trimmed string. */
    public String text(String property, String otherwise) {
        Setting setting = settings.get(property);
        return setting == null ? otherwise : setting.value().strip();
    }

    /** Returns a local file or folder, read as {@code docs/reference/configuration.md} specifies for paths. */
    public Path path(String property, String otherwise) {
        try {
            return settings.containsKey(property) ? Locations.path(text(property, "")) : Path.of(otherwise);
        } catch (LocationException e) {
            throw refused(property, e.reason());
        }
    }

    /** Returns the file of a value {@code file:<path>}, or null if the value has another form or is not set. */
    public @Nullable Path fileReference(String property) {
        try {
            return Locations.fileReference(text(property, ""));
        } catch (LocationException e) {
            throw refused(property, e.reason());
        }
    }

    /** Rejects a bad backup or shipping target before the store creates anything. */
    void checkTargets() {
        List<String> keys = List.of(name + ".backup.to", name + ".ship.to", name + ".ship.quorum");
        for (Setting each : configuration.named(PREFIX, keys, loader).values()) {
            try {
                LocationKeys.check(each.key(), each.value());
            } catch (LocationException e) {
                throw new SettingException(each, e.reason());
            }
        }
    }

    /**
     * Rejects those of some properties that have a value, unless the property that they depend on is set.
     *
     * @param remedy completes "Set it to"
     */
    void checkHaveEffect(Collection<String> properties, String needed, String remedy) {
        if (find(needed) != null) {
            return;
        }
        for (String each : properties) {
            Setting setting = find(each);
            if (setting != null && !setting.value().isBlank()) {
                throw new IllegalArgumentException("Cannot open store " + name + ": " + setting.key() + " ("
                        + setting.origin() + ") has no effect without " + prefix(name) + needed + ". Set it to "
                        + remedy);
            }
        }
    }

    /** Returns a boolean. */
    public boolean flag(String property, boolean otherwise) {
        Setting setting = settings.get(property);
        return setting == null ? otherwise : Values.flag(setting);
    }

    /** Returns an integer within a range. */
    public int number(String property, int min, int max, int otherwise) {
        Setting setting = settings.get(property);
        return setting == null ? otherwise : Values.number(setting, min, max);
    }

    /** Returns a number of bytes, which has to be at least {@code min}. */
    public long bytes(String property, long min, long otherwise) {
        if (!settings.containsKey(property)) {
            return otherwise;
        }
        String text = text(property, "");
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < min) {
            throw refused(property, "allowed: a number of bytes, " + min + " or more");
        }
        return Long.parseLong(text);
    }

    /** Returns a duration. */
    public Duration duration(String property, Duration otherwise) {
        Setting setting = settings.get(property);
        return setting == null ? otherwise : Values.duration(setting);
    }

    /** Returns an enum constant. */
    public <E extends Enum<E>> E choice(String property, E otherwise) {
        Setting setting = settings.get(property);
        return setting == null ? otherwise : Values.choice(setting, otherwise.getDeclaringClass());
    }

    /**
     * Creates the exception for a value that the provider rejects.
     *
     * @param reason what is wrong with it, and what is allowed
     */
    public IllegalArgumentException refused(String property, String reason) {
        Setting setting = settings.get(property);
        return setting == null ? new IllegalArgumentException(reason) : new SettingException(setting, reason);
    }
}
