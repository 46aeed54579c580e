package dev.reknit.runtime.store;

import dev.reknit.runtime.Services;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.StorageKeys;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Rejects the settings of a store that are misspelt, malformed or without effect, before the store creates a file. */
final class StoreChecks {
    private StoreChecks() {}

    /**
     * Returns the settings of a store once they have passed.
     *
     * @throws IllegalArgumentException otherwise
     */
    static StoreSettings checked(
            String name,
            Configuration configuration,
            Map<String, StoreProvider> providers,
            @Nullable ClassLoader loader,
            Supplier<StoreSettings> reader) {
        String prefix = StoreSettings.prefix(name);
        StoreSettings settings;
        try {
            configuration.checkKeys("store " + name, prefix, withParts(Stores.words(providers)), loader);
            settings = reader.get();
            settings.checkTargets();
            checkEffects(settings, providers);
        } catch (IllegalArgumentException mistake) {
            Path folder = storeInDefaultFolder(name); // Data may have been written before the mistake was rejected.
            throw folder == null
                    ? mistake
                    : new IllegalArgumentException(mistake.getMessage() + ". There is a store in the default folder "
                            + folder + ". If you set another location, first move the data there with reknit copy");
        }
        checkValues(settings);
        return settings;
    }

    /** Returns the properties of a store together with those of its backups, shipping and workflows. */
    static Set<String> withParts(Set<String> properties) {
        Set<String> all = new TreeSet<>(properties);
        all.addAll(StorageKeys.OF_PARTS);
        return all;
    }

    /**
     * A type that is set decides where the data goes, so the properties of other types may stay. A profile can
     * therefore replace a database by a folder.
     */
    private static void checkEffects(StoreSettings settings, Map<String, StoreProvider> providers) {
        Set<String> ofFolder = Stores.words(Map.of(FolderStoreProvider.TYPE, new FolderStoreProvider()));
        for (StoreProvider each : providers.values()) {
            Set<String> own = new TreeSet<>(each.words());
            own.removeAll(ofFolder);
            settings.checkHaveEffect(own, "type", each.type() + ", or to folder to run alone in a local folder");
        }
        for (String part : List.of("backup.", "ship.")) {
            List<String> properties = StorageKeys.OF_PARTS.stream()
                    .filter(each -> each.startsWith(part))
                    .toList();
            settings.checkHaveEffect(properties, part + "to", "a folder or URL, or to an empty value for no copies");
        }
    }

    /** Parses the values that are read only after the store has opened. */
    private static void checkValues(StoreSettings settings) {
        settings.bytes("maxLogBytes", 0, 0);
        settings.bytes("cacheBytes", 0, 0);
        settings.duration("cacheIdle", Duration.ZERO);
        if (!settings.textOfPart("backup.to").isEmpty()) {
            Services.of(StoreLayout.JournalPruner.class).forEach(each -> each.validate(settings));
        }
    }

    private static @Nullable Path storeInDefaultFolder(String name) {
        try {
            Path folder = Path.of(FolderStoreProvider.defaultFolder(name)).toAbsolutePath();
            return StoreLayout.isStore(folder) ? folder : null;
        } catch (IOException | InvalidPathException unreadable) {
            return null;
        }
    }
}
