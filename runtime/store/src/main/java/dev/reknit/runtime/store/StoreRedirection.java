package dev.reknit.runtime.store;

import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.TestSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives a test temporary stores, except for those whose location the test itself has set.
 *
 * @param isOfTest tests whether the test, and not the application, has made a setting
 * @param isFree tests whether a store, given by its name and settings, may use the location that the test has set
 * @param folders returns the temporary folder for the name of a store, the same each time
 * @hidden Internal; not part of the API.
 */
public record StoreRedirection(
        Predicate<Setting> isOfTest, BiPredicate<String, Map<String, Setting>> isFree, Function<String, Path> folders) {
    /** Returns the settings that replace the configured ones of a store, which are given by property. */
    List<Setting> apply(String name, Map<String, Setting> configured) {
        Map<String, Setting> visible = TestSettings.of(configured, isOfTest);
        if (TestSettings.hasLocation(visible) && !isFree.test(name, visible)) {
            visible = TestSettings.of(configured, _ -> false);
        }
        if (!TestSettings.hasLocation(visible)) {
            // These belong to the application's data, and its keys may not exist where the test runs.
            for (String each : List.of("encryption", "skipEntries")) {
                visible.computeIfPresent(each, (property, setting) -> isOfTest.test(setting) ? setting : null);
            }
        }
        visible.computeIfAbsent(
                "folder", key -> new Setting(key, folders.apply(name).toString(), "the test"));
        List<Setting> settings = new ArrayList<>();
        visible.forEach((property, setting) ->
                settings.add(new Setting(StoreSettings.prefix(name) + property, setting.value(), setting.origin())));
        return settings;
    }
}
