package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/** A durable diary that holds values of many types in nested collections. */
@Checkpointed(every = 6)
public class Diary {
    /** An appointment at a time of day. */
    record Appointment(LocalTime at, Duration length, Optional<String> with) implements Comparable<Appointment> {
        @Override
        public int compareTo(Appointment other) {
            return Comparator.comparing(Appointment::at).compare(this, other);
        }
    }

    /** The mood of a day. */
    enum Mood {
        GOOD,
        BAD
    }

    private NavigableMap<LocalDate, List<Appointment>> days = new TreeMap<>(Comparator.reverseOrder());
    private final Map<Mood, Set<Integer>> moods = new EnumMap<>(Mood.class);
    private final Map<String, Object> facts = new HashMap<>();
    private final Queue<Appointment> next = new PriorityQueue<>();
    private final BitSet free = new BitSet();
    private int[][] hours = new int[2][2];
    private final Date seen = new Date(0);

    Diary() {}

    @Journaled
    void appoint(int day, int minutes, String with) {
        Appointment one = new Appointment(
                LocalTime.of(8, 0).plusMinutes(minutes),
                Duration.ofMinutes(minutes),
                minutes % 2 == 0 ? Optional.of(with) : Optional.empty());
        days.computeIfAbsent(LocalDate.ofEpochDay(day), none -> new ArrayList<>())
                .add(one);
        next.add(one);
        free.flip(day);
    }

    @Journaled
    void feel(Mood mood, int day) {
        moods.computeIfAbsent(mood, none -> new LinkedHashSet<>()).add(day);
        if (moods.size() == 2 && day % 3 == 0) {
            throw new Refused("both at once");
        }
    }

    @Journaled
    void know(String name, Object fact) {
        facts.put(name, fact);
    }

    @Journaled
    void forget(String name) {
        facts.remove(name);
        next.poll();
        days = days.headMap(LocalDate.ofEpochDay(1), true).isEmpty() ? days : new TreeMap<>(days);
    }

    @Journaled
    void work(int[] more) {
        hours = new int[][] {hours[1], more};
    }

    int[] hours(int row) {
        return hours[row % hours.length];
    }

    Date seen() {
        return seen;
    }

    Map<String, Object> facts() {
        return facts;
    }
}
