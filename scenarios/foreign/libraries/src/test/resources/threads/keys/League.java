package com.acme;

import dev.reknit.*;
import java.util.*;
import org.library.Declined;

/** Seeded journaled calls that change keys. Prints the recovered state and the last one, and halts. */
@Checkpointed(recoverFinals = true)
public class League {
    private final List<Player> players = new ArrayList<>();
    private final Map<Player, Integer> goals = new HashMap<>();
    private final Set<Player> arrivals = new LinkedHashSet<>();
    private final Set<Player> ranking = new TreeSet<>();

    static class Player implements Comparable<Player> {
        private int number;
        private int games;

        @Override
        public int compareTo(Player other) { return number - other.number; }

        @Override
        public boolean equals(Object other) { return other instanceof Player that && number == that.number; }

        @Override
        public int hashCode() { return number; }

        @Override
        public String toString() { return number + "/" + games; }
    }

    @Journaled
    void play(long seed, int depth) {
        Random random = new Random(seed);
        while (players.size() < 40) players.add(new Player());
        for (int left = random.nextInt(5); left > 0; left--) {
            Player player = players.get(random.nextInt(players.size()));
            if (random.nextBoolean()) player.games++;
            goals.remove(player);
            arrivals.remove(player);
            ranking.remove(player);
            if (depth == 0 && random.nextInt(4) == 0) renumber(player, random.nextInt(90));
            if (random.nextBoolean()) player.number = random.nextInt(90);
            if (random.nextInt(4) > 0) enter(player);
            if (depth == 0 && random.nextInt(3) == 0) tryToPlay(this, random.nextLong(), 1);
        }
        if (random.nextInt(3) == 0) throw new Declined();
    }

    @Checkpointed
    void renumber(Player player, int number) { player.number = number; }

    private void enter(Player player) {
        goals.merge(player, player.games, Integer::sum);
        arrivals.add(player);
        ranking.add(player);
    }

    static void tryToPlay(League league, long seed, int depth) {
        try {
            league.play(seed, depth);
        } catch (Declined declined) {
            if (declined.getSuppressed().length > 0) throw new AssertionError(declined);
        }
    }

    @Override
    public String toString() {
        return goals.keySet().containsAll(ranking) + " " + ranking.containsAll(arrivals) + " " + new TreeMap<>(goals)
                + arrivals + ranking;
    }

    public static void main(String[] args) {
        League league = new League();
        System.out.println(league);
        Random random = new Random(Long.getLong("reknit.seed", 1) + args[0].hashCode());
        for (int i = 0; i < 150; i++) tryToPlay(league, random.nextLong(), 0);
        System.out.println(league);
        Runtime.getRuntime().halt(0);
    }
}
