package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.MaxAttempts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The sources of settings, in descending priority. Immutable.
 *
 * @param sources the sources; none is empty
 */
record Settings(List<Source> sources) {
    /** Creates an instance from the given sources, leaving out those without settings. */
    static Settings of(List<Source> sources) {
        List<Source> some = new ArrayList<>();
        for (Source each : sources) {
            if (!each.isEmpty()) {
                some.add(each);
            }
        }
        return new Settings(some);
    }

    /** Returns these sources, followed by the given sources of lower priority. */
    Settings over(List<Source> weaker) {
        List<Source> all = new ArrayList<>(sources);
        all.addAll(weaker);
        return of(all);
    }

    boolean isEmpty() {
        return sources.isEmpty();
    }

    /** Returns the setting for the first key that any source has, from the strongest source that has it. */
    @Nullable
    Setting find(List<String> keys) {
        for (String key : keys) {
            for (Source source : sources) {
                Setting found = find(source, key);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /** Finds a key in one source. For a key of {@code maxRetries}, the one of {@link MaxAttempts} may stand in. */
    private static @Nullable Setting find(Source source, String key) {
        Setting found = source.find(key);
        if (found != null) {
            return found;
        }
        String attemptsKey = MaxAttempts.insteadOf(key);
        if (attemptsKey == null) {
            return null;
        }
        // The variable RETRY_MAXATTEMPTS may be the application's own, and must not override every annotation.
        boolean isGlobalVariable = source instanceof Source.Variables && attemptsKey.equals(MaxAttempts.KEY);
        return isGlobalVariable ? null : source.find(attemptsKey);
    }

    /** Returns whether any key begins with a prefix. */
    boolean hasPrefix(String prefix) {
        for (Source each : sources) {
            if (each.hasPrefix(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** As {@link Source#mayMention}. */
    boolean mayMention(String word) {
        for (Source each : sources) {
            if (each.mayMention(word)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a setting of a stronger source that loses because its key is less specific; null if there is none.
     *
     * @param keys the most specific first
     * @param winner the result of {@link #find} for them
     */
    @Nullable
    Setting beaten(List<String> keys, Setting winner) {
        for (Source source : sources) {
            Setting own = source.find(winner.key());
            boolean isWinnersSource = own != null
                    && own.origin().equals(winner.origin())
                    && own.value().equals(winner.value());
            if (isWinnersSource) {
                return null;
            }
            for (String key : keys) {
                Setting found = find(source, key);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /** Returns all settings whose keys are known. */
    List<Setting> all() {
        List<Setting> all = new ArrayList<>();
        for (Source source : sources) {
            for (Setting each : source.settings()) {
                all.add(each);
            }
        }
        return all;
    }

    /** As {@link Configuration#storeKeys}. */
    List<String> storeKeys() {
        List<String> keys = new ArrayList<>(values().keySet());
        for (Source source : sources) {
            if (source instanceof Source.Variables variables) {
                variables.byName().keySet().forEach(each -> keys.add(each.toLowerCase(Locale.ROOT)));
            }
        }
        keys.removeIf(each -> !each.startsWith(Key.STORE) && !each.startsWith("reknit_store_"));
        return keys;
    }

    /** As {@link Configuration#keysOfStore}. */
    List<String> keysOfStore(String name) {
        List<String> keys = new ArrayList<>();
        for (Source source : sources) {
            for (Setting each : source.settings()) {
                String key = each.key();
                int endOfName = key.startsWith(Key.STORE) ? key.indexOf('.', Key.STORE.length()) : -1;
                if (endOfName < 0) {
                    continue;
                }
                // The key applies if its source finds it when asked for the same property of the given store.
                Setting found = source.find(Key.STORE + name + key.substring(endOfName));
                if (found != null && found.key().equals(key)) {
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    /** As {@link Configuration#storeTypes}. */
    Map<String, String> storeTypes() {
        Pattern form = Pattern.compile("reknit[._]store[._]([^.]+)[._]type");
        Map<String, String> types = new HashMap<>();
        for (String key : storeKeys()) {
            Matcher name = form.matcher(key);
            Setting type = name.matches() ? find(List.of(Key.STORE + name.group(1) + ".type")) : null;
            if (type != null) {
                types.put(name.group(1), type.value().strip());
            }
        }
        return types;
    }

    /** Returns the effective value of each known key. */
    Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        for (Setting each : all()) {
            values.putIfAbsent(each.key(), each.value());
        }
        return values;
    }
}
