package dev.reknit.scenarios.durable;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the observable state of a JDK object as a string, which is equal for indistinguishable objects. */
final class Look {
    /** And what has no name of its own. */
    private static final Set<String> UNORDERED = Set.of(
            "HashMap",
            "HashSet",
            "Hashtable",
            "IdentityHashMap",
            "ConcurrentHashMap",
            "KeySetView",
            "PriorityQueue",
            "AbstractSet",
            "AbstractMap");

    private Look() {}

    static String at(@Nullable Object object) {
        return object == null ? "null" : name(object.getClass()) + ' ' + contents(object);
    }

    /** That of the class which a program has named. */
    private static String name(Class<?> type) {
        Class<?> named = type;
        while (!Modifier.isPublic(named.getModifiers()) || named.getName().startsWith("dev.reknit.runtime")) {
            if (List.class.isAssignableFrom(named) && !Modifier.isPublic(named.getModifiers())) {
                return "List";
            }
            named = named.getSuperclass();
        }
        return named.getSimpleName();
    }

    private static String contents(Object object) {
        if (object.getClass().isArray()) {
            List<String> all = new ArrayList<>();
            for (int i = 0; i < Array.getLength(object); i++) {
                all.add(at(Array.get(object, i)));
            }
            return all.toString();
        }
        if (object instanceof Map<?, ?> map) {
            List<String> all = new ArrayList<>();
            map.forEach((key, value) -> all.add(at(key) + '=' + at(value)));
            return order(object, object instanceof SortedMap<?, ?> sorted ? sorted.comparator() : null, all);
        }
        if (object instanceof Collection<?> collection) {
            List<String> all = new ArrayList<>();
            collection.forEach(each -> all.add(at(each)));
            return order(object, object instanceof SortedSet<?> sorted ? sorted.comparator() : null, all);
        }
        if (object instanceof Comparator<?> order) {
            return compare(order, "a", "B")
                    + compare(order, "b", "a")
                    + compare(order, null, "a")
                    + compare(order, "a", null);
        }
        if (object instanceof Optional<?> optional) {
            return at(optional.orElse(null));
        }
        if (object instanceof AtomicReference<?> reference) {
            return at(reference.get());
        }
        if (object instanceof BigDecimal number) {
            return at(number.unscaledValue()) + " by " + number.scale();
        }
        if (object instanceof Calendar calendar) {
            return calendar.getTime().toInstant() + " " + calendar.getTimeZone().getID() + " " + calendar.getWeekYear();
        }
        if (object instanceof Locale locale) {
            return locale + " " + locale.toLanguageTag();
        }
        if (object instanceof Pattern pattern) {
            return pattern + " " + pattern.flags();
        }
        if (object instanceof Random random) {
            return random.nextLong() + " " + random.nextGaussian() + ' ' + random.nextGaussian();
        }
        return object.toString();
    }

    private static String order(Object object, @Nullable Comparator<?> order, List<String> contents) {
        if (UNORDERED.contains(name(object.getClass()))) {
            contents.sort(null);
        }
        return contents + (object instanceof Set ? " a set" : "") + (order == null ? "" : at(order));
    }

    @SuppressWarnings("unchecked")
    private static String compare(Comparator<?> order, @Nullable String one, @Nullable String other) {
        try {
            return Integer.signum(((Comparator<@Nullable String>) order).compare(one, other)) + " ";
        } catch (NullPointerException e) {
            return "no null ";
        }
    }
}
