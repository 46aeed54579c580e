package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.time.DayOfWeek;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A durable kitchen with dishes whose collections were created by the JDK. Callers change the dishes both before and
 * after the dishes become part of the state.
 */
@Checkpointed(every = 5)
public class Kitchen {
    /** A dish. */
    static final class Dish {
        private final Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        private final List<String> parts;
        private final Map<String, Integer> grams;
        private int price;

        Dish(String first) {
            parts = Stream.of(first).collect(Collectors.toList());
            grams = Stream.of(first).collect(Collectors.toMap(each -> each, String::length));
        }

        void serveOn(int day) {
            days.add(DayOfWeek.of(1 + day));
        }

        List<String> parts() {
            return parts;
        }

        void weigh(String part, int more) {
            grams.merge(part, more, Integer::sum);
        }

        void price(int cents) {
            price = cents;
        }
    }

    /** A record with mutable components. */
    record Pantry(List<String> goods, int[] visits) {}

    /** Initialized by the first call that needs it, which may fail. */
    private static final class Taxes {
        static final Map<Integer, Integer> BY_KIND = new HashMap<>();

        static {
            BY_KIND.put(0, 7);
            BY_KIND.put(1, 19);
        }
    }

    private final Deque<Dish> menu = new ArrayDeque<>();
    private final List<String[]> recipes = new ArrayList<>();
    private final Map<String, Pantry> pantries =
            Map.of("cold", new Pantry(new ArrayList<>(), new int[1]), "dry", new Pantry(new ArrayList<>(), new int[1]));
    private int taxes;

    Kitchen() {}

    @Journaled
    Dish cook(String first) {
        menu.add(new Dish(first));
        return menu.getLast();
    }

    @Journaled
    Dish draft(String first) {
        return new Dish(first);
    }

    @Journaled
    void offer(Dish dish) {
        menu.add(dish);
    }

    @Journaled
    Dish withdraw() {
        if (menu.isEmpty()) {
            throw new Refused("there is nothing on the menu");
        }
        return menu.remove();
    }

    @Journaled
    String[] note(String recipe) {
        recipes.add(recipe.split(",", -1));
        return recipes.get(0);
    }

    @Journaled
    void file(String[] recipe) {
        recipes.add(recipe);
    }

    @Journaled
    void stock(int where, String good) {
        pantry(where).goods().add(good + pantry(where).visits()[0]);
    }

    Pantry pantry(int where) {
        return Objects.requireNonNull(pantries.get(where % 2 == 0 ? "cold" : "dry"));
    }

    @Journaled
    void tax(int kind) {
        taxes += Taxes.BY_KIND.getOrDefault(kind % 2, 0);
        if (kind % 3 == 0) {
            throw new Refused("exempt");
        }
    }

    Deque<Dish> menu() {
        return menu;
    }
}
