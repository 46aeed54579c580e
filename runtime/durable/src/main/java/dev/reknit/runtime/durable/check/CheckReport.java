package dev.reknit.runtime.durable.check;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The differences between a store and a build, with the number of durable objects that each affects. Not thread-safe.
 */
public final class CheckReport {
    /** The limit of descriptions for one item. They may quote stored values, and so differ for each object. */
    private static final int MAX_TEXTS = 5;

    private final Set<String> accepted;
    private final Map<String, Item> items = new HashMap<>();
    private long objects;

    /** All differences with one {@linkplain Difference#name name}. */
    public static final class Item {
        private final Difference first;
        private final @Nullable Identity example;
        private final boolean isAccepted;
        private final Set<String> texts = new LinkedHashSet<>();
        private long objects;

        /** The ordinal of the last object that was counted in {@link #objects}. */
        private long lastCounted = -1;

        private boolean hasFailing;

        private Item(Difference first, @Nullable Identity example, boolean isAccepted) {
            this.first = first;
            this.example = example;
            this.isAccepted = isAccepted;
        }

        public boolean fails() {
            return hasFailing && !isAccepted;
        }

        public Map<String, Object> asMap() {
            return new TreeMap<>(Map.of(
                    "name",
                    first.name(),
                    "objects",
                    objects,
                    "example",
                    example == null ? "" : example.toString(),
                    "accepted",
                    isAccepted,
                    "fails",
                    fails(),
                    "texts",
                    List.copyOf(texts)));
        }

        private String heading() {
            return verdict() + first.name() + affectedObjects();
        }

        private String verdict() {
            if (fails()) {
                return "FAIL  ";
            }
            return isAccepted ? "ok    " : "note  ";
        }

        private String affectedObjects() {
            if (example == null) {
                return "";
            }
            boolean showsExample = fails() && example.key() != null;
            return " (" + count(objects, "object") + (showsExample ? ", such as " + example : "") + ")";
        }
    }

    /** Creates an empty report in which the differences with the given names do not fail the check. */
    public CheckReport(Collection<String> accepted) {
        this.accepted = new TreeSet<>(accepted);
    }

    void add(Identity object, Set<Difference> differences) {
        objects++;
        for (Difference each : differences) {
            Item item = add(each, object);
            // Count an object once for each item, even if it has several differences with that name.
            if (item.lastCounted != objects) {
                item.objects++;
                item.lastCounted = objects;
            }
        }
    }

    /** Adds a difference that concerns no single object. */
    public void add(Difference difference) {
        Item _ = add(difference, null);
    }

    private Item add(Difference difference, @Nullable Identity example) {
        Item item = items.computeIfAbsent(
                difference.name(), name -> new Item(difference, example, accepted.contains(name)));
        item.hasFailing |= difference.fails();
        if (item.texts.size() < MAX_TEXTS) {
            item.texts.add(difference.text());
        }
        return item;
    }

    /** Returns the number of stored objects. */
    public long objects() {
        return objects;
    }

    /** Returns the items, the most serious first. */
    public List<Item> items() {
        return items.values().stream()
                .sorted(Comparator.comparing((Item each) -> each.first.effect())
                        .thenComparing(each -> each.first.subject()))
                .toList();
    }

    public boolean contains(Difference difference) {
        return items.containsKey(difference.name());
    }

    public boolean passes() {
        return items.values().stream().noneMatch(Item::fails);
    }

    /** Returns whether the store has objects that no class would find, even if that is accepted. */
    public boolean hasUnclaimed() {
        return has(Effect.UNCLAIMED);
    }

    /** Returns whether recovery would reject an object, even if that is accepted. */
    public boolean hasRejected() {
        return has(Effect.REJECTED);
    }

    private boolean has(Effect effect) {
        return items.values().stream().anyMatch(each -> each.first.effect() == effect);
    }

    /** Returns the accepted names that match no difference. */
    public List<String> unused() {
        return accepted.stream().filter(each -> !items.containsKey(each)).toList();
    }

    /**
     * Returns the report as text.
     *
     * @param howToAccept the syntax for accepting a difference, with {@code %s} for its name
     */
    public List<String> lines(String howToAccept) {
        List<String> lines = new ArrayList<>();
        for (Item each : items()) {
            lines.add(each.heading());
            if (!each.isAccepted) {
                each.texts.forEach(text -> lines.add("      " + text));
            }
        }
        unused().forEach(each -> lines.add("note  " + each + " is accepted, but does not occur"));
        List<Item> failing = items().stream().filter(Item::fails).toList();
        String checked = count(objects, "object") + " checked. ";
        if (!failing.isEmpty()) {
            lines.add(checked + count(failing.size(), "difference") + " found. To accept an intended one: "
                    + howToAccept.formatted(failing.getLast().first.name()));
        } else if (unused().size() < accepted.size()) {
            lines.add(checked + "All differences are accepted.");
        } else {
            lines.add(checked + "Every stored value arrives" + (has(Effect.UNCHECKED) ? ", as far as checked." : "."));
        }
        return lines;
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
