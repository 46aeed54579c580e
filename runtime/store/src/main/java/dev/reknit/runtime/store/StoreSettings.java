package dev.reknit.runtime.store;

import dev.reknit.runtime.Parts;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.internal.Locations;
import java.nio.file.Path;
import java.time.Duration;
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
            String name, String part, Set<String> words, @Nullable ClassLoader loader, Configuration configuration) {
        this.configuration = configuration;
        this.name = name;
        this.loader = loader;
        this.settings = Map.copyOf(configuration.named(PREFIX + name + "." + part, words, loader));
    }

    /** Returns a group of properties: {@code reknit.store.<name>.<part>.<property>}. */
    public StoreSettings part(String part, Set<String> words) {
        return new StoreSettings(name, part + ".", words, loader, configuration);
    }

    /**
     * Returns one property of a group, such as {@code backup.to}, without validating the others; empty if it is not
     * set.
     */
    public String textOfPart(String key) {
        Setting setting =
                configuration.named(PREFIX, Set.of(name + "." + key), loader).get(name + "." + key);
        return setting == null ? "" : setting.value().strip();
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
        return Parts.of(type, loader);
    }

    /**
     * Returns the name to read a renamed property by: its alias if only that is set, otherwise its current name.
     *
     * @hidden Internal; not part of the API.
     */
    public String nameOrAlias(String word, String alias) {
        return settings.containsKey(alias) && !settings.containsKey(word) ? alias : word;
    }

    /** Returns a trimmed string. */
    public String text(String word, String otherwise) {
        Setting setting = settings.get(word);
        return setting == null ? otherwise : setting.value().strip();
    }

    /** Returns a local file or folder, read as {@code docs/reference/configuration.md} specifies for paths. */
    public Path path(String word, String otherwise) {
        try {
            return settings.containsKey(word) ? Locations.path(text(word, "")) : Path.of(otherwise);
        } catch (LocationException e) {
            throw refused(word, e.reason());
        }
    }

    /** Returns the file of a value {@code file:<path>}, or null if the value has another form or is not set. */
    public @Nullable Path fileReference(String word) {
        try {
            return Locations.fileReference(text(word, ""));
        } catch (LocationException e) {
            throw refused(word, e.reason());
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

    /** Returns a boolean. */
    public boolean flag(String word, boolean otherwise) {
        Setting setting = settings.get(word);
        return setting == null ? otherwise : Values.flag(setting);
    }

    /** Returns an integer within a range. */
    public int number(String word, int least, int most, int otherwise) {
        Setting setting = settings.get(word);
        return setting == null ? otherwise : Values.number(setting, least, most);
    }

    /** Returns a number of bytes, which has to be at least {@code least}. */
    public long bytes(String word, long least, long otherwise) {
        if (!settings.containsKey(word)) {
            return otherwise;
        }
        String text = text(word, "");
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < least) {
            throw refused(word, "allowed: a number of bytes, " + least + " or more");
        }
        return Long.parseLong(text);
    }

    /** Returns a duration. */
    public Duration duration(String word, Duration otherwise) {
        Setting setting = settings.get(word);
        return setting == null ? otherwise : Values.duration(setting);
    }

    /** Returns an enum constant. */
    public <E extends Enum<E>> E choice(String word, E otherwise) {
        Setting setting = settings.get(word);
        return setting == null ? otherwise : Values.choice(setting, otherwise.getDeclaringClass());
    }

    /**
     * Creates the exception for a value that the provider rejects.
     *
     * @param reason what is wrong with it, and what is allowed
     */
    public IllegalArgumentException refused(String word, String reason) {
        Setting setting = settings.get(word);
        return setting == null ? new IllegalArgumentException(reason) : new SettingException(setting, reason);
    }
}
