package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Has the state that release 6694f5d6 added: comparators with two names, enum arrays and initialized added fields. */
@Checkpointed(name = "shelf", initializeAddedFields = true)
final class Shelf {
    enum Size {
        SMALL {},
        LARGE {}
    }

    private static final Comparator<String> SHORTEST = Comparator.comparingInt(String::length);
    private static final Comparator<String> LONGEST = Comparator.comparingInt(title -> -title.length());

    @Key
    private final String name;

    private TreeSet<String> constant = new TreeSet<>(SHORTEST);
    private TreeSet<String> chosen;

    /** Its set uses the constant outside the field that the constructor has assigned, so it is saved with both names. */
    private final List<TreeSet<String>> derived = new ArrayList<>();

    private Enum<?>[] mixed = new Enum<?>[0];
    private Size[] sizes = new Size[0];
    private final List<Article> articles = new ArrayList<>();

    Shelf(String name) {
        this.name = name;
        chosen = new TreeSet<>(name.equals("logged") ? LONGEST : LONGEST.reversed());
    }

    @Journaled
    void add(String title) {
        if (derived.isEmpty()) {
            derived.add(new TreeSet<>(SHORTEST));
        }
        derived.get(0).add(title);
        constant.add(title);
        chosen.add(title);
        mixed = new Enum<?>[] {DayOfWeek.of(title.length()), Size.LARGE};
        sizes = Size.values();
        articles.add(new Article(title));
    }

    @Checkpointed(readOnly = true)
    String describe() {
        return constant + " " + chosen + " " + derived + " " + describe(mixed) + " " + describe(sizes) + " " + articles;
    }

    private static String describe(Object[] array) {
        return array.getClass().getComponentType().getSimpleName() + Arrays.toString(array);
    }
}
