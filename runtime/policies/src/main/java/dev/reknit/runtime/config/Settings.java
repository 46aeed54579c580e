package dev.reknit.runtime.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sources, strongest first. Immutable.
 *
 * @param sources the sources; none is empty
 */
record Settings(List<Source> sources) {
    /** Leaves out the sources without settings. */
    static Settings of(List<Source> sources) {
        // A plain loop: this is part of every first call, in a JVM that is cold as a rule.
        List<Source> some = new ArrayList<>();
        for (Source each : sources) {
            if (!each.isEmpty()) {
                some.add(each);
            }
        }
        return new Settings(some);
    }

    /** These, and weaker ones. */
    Settings over(List<Source> weaker) {
        List<Source> all = new ArrayList<>(sources);
        all.addAll(weaker);
        return of(all);
    }

    boolean isEmpty() {
        return sources.isEmpty();
    }

    /** What is set for the first of some keys for which any source has something; from the strongest that has. */
    @Nullable
    Setting find(List<String> keys) {
        for (String key : keys) {
            for (Source source : sources) {
                Setting found = source.find(key);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /**
     * What a stronger source sets for a less specific key, and so in vain; null if nothing.
     *
     * @param keys the most specific first
     * @param winner what {@link #find} gives for them
     */
    @Nullable
    Setting beaten(List<String> keys, Setting winner) {
        for (Source source : sources) {
            if (winner.equals(source.find(winner.key()))) {
                return null;
            }
            for (String key : keys) {
                Setting found = source.find(key);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /** All settings whose keys can be told. */
    List<Setting> all() {
        List<Setting> all = new ArrayList<>();
        for (Source source : sources) {
            source.settings().forEach(all::add);
        }
        return all;
    }

    /** As {@link Configuration#storeTypes}. */
    Map<String, String> storeTypes() {
        List<String> keys = new ArrayList<>(values().keySet());
        for (Source source : sources) {
            if (source instanceof Source.Variables variables) {
                variables.byName().keySet().forEach(each -> keys.add(each.toLowerCase(Locale.ROOT)));
            }
        }
        Pattern form = Pattern.compile("reknit[._]store[._]([^.]+)[._]type");
        Map<String, String> types = new HashMap<>();
        for (String key : keys) {
            Matcher name = form.matcher(key);
            Setting type = name.matches() ? find(List.of(Key.STORE + name.group(1) + ".type")) : null;
            if (type != null) {
                types.put(name.group(1), type.value().strip());
            }
        }
        return types;
    }

    /** The value of each key that can be told. */
    Map<String, String> values() {
        Map<String, String> values = new HashMap<>();
        for (Setting each : all()) {
            values.putIfAbsent(each.key(), each.value());
        }
        return values;
    }
}
