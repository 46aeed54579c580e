package dev.reknit.runtime.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the former names of settings. The message gives the new name, which is too different for a suggestion by
 * spelling.
 *
 * @hidden Internal; not part of the API.
 */
public final class FormerSettings {
    /** The present name of each renamed property of a store. */
    public static final Map<String, String> OF_STORE = Map.of(
            "patience", "timeout",
            "leaderTimeout", "electionTimeout",
            "giveUp", "skipEntries",
            "ship.patience", "ship.timeout",
            "backup.atEnd", "backup.onShutdown");

    private static final String THREADS = "reknit/threads/most";

    /** The properties of a store whose value can name an environment variable. */
    private static final List<String> WITH_VARIABLE = List.of("encryption", "secret", "secondarySecret");

    private static final String VARIABLE = "variable:";

    private FormerSettings() {}

    /** Throws {@link SettingException}, with the new name, if the key or the form of the value is a former one. */
    static void check(Setting setting) {
        String key = setting.key();
        if (key.equals(THREADS)) {
            throw new SettingException(setting, "was renamed; start Java with -Dreknit/threads/max=…");
        }
        if (key.startsWith(Key.STORE)) {
            check(setting, key.substring(key.indexOf('.', Key.STORE.length()) + 1));
        }
    }

    private static void check(@Nullable Setting setting, String property) {
        if (setting == null) {
            return;
        }
        if (OF_STORE.containsKey(property)) {
            throw new SettingException(setting, "was renamed; replace " + property + " by " + OF_STORE.get(property));
        }
        if (WITH_VARIABLE.contains(property) && setting.value().strip().startsWith(VARIABLE)) {
            throw new SettingException(setting, "the prefix was renamed; replace " + VARIABLE + " by env:");
        }
    }

    /** Checks the settings of the process. */
    static void checkProcess(Settings settings) {
        Setting threads = settings.find(List.of(THREADS));
        if (threads != null) {
            check(threads);
        }
    }

    /** Checks the settings of a store. Looks each key up, since an environment variable does not reveal its key. */
    static void checkStore(String prefix, Settings settings) {
        for (String each : OF_STORE.keySet()) {
            check(settings.find(List.of(prefix + each)), each);
        }
        for (String each : WITH_VARIABLE) {
            check(settings.find(List.of(prefix + each)), each);
        }
    }
}
