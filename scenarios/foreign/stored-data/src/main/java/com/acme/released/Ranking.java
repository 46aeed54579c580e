package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Has comparators that release cbcd321e saves whole, by the name of the field to which the constructor assigns them. */
@Checkpointed(name = "ranking")
final class Ranking {
    private static final Comparator<String> SHORTEST = Comparator.comparingInt(String::length);

    @Key
    private final String name;

    private TreeSet<String> constant = new TreeSet<>(SHORTEST);
    private TreeSet<String> wrapped =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed());
    private final List<TreeSet<String>> derived = new ArrayList<>();

    Ranking(String name) {
        this.name = name;
    }

    /** Returns all sets after adding the word to each. */
    @Journaled
    String add(String word) {
        if (derived.isEmpty()) {
            derived.add(new TreeSet<>(SHORTEST));
            derived.add(new TreeSet<>(wrapped.comparator()));
            derived.add(new TreeSet<>(Collections.reverseOrder(wrapped.comparator())));
        }
        constant.add(word);
        wrapped.add(word);
        derived.forEach(each -> each.add(word));
        return constant + " " + wrapped + " " + derived;
    }
}
