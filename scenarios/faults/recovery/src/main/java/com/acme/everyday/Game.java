package com.acme.everyday;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** A board game with a grid, several kinds of player, and moves that can be undone. */
@Checkpointed(every = 4)
public class Game {
    /** A player. */
    sealed interface Player permits Human, Robot {
        char sign();
    }

    /** A player with a mutable name. */
    static final class Human implements Player {
        StringBuilder name = new StringBuilder();

        @Override
        public char sign() {
            return name.isEmpty() ? '?' : name.charAt(0);
        }
    }

    /** A player that is a value. */
    record Robot(char sign, long strength) implements Player {}

    /** An inner class, which refers to its game. */
    private final class Move {
        private final int row;
        private final int column;
        private final char before;

        Move(int row, int column) {
            this.row = row;
            this.column = column;
            before = grid[row][column];
        }

        void back() {
            grid[row][column] = before;
            moves++;
        }
    }

    private final char[][] grid = new char[3][];
    private final Deque<Move> made = new ArrayDeque<>();
    private Player[] players = {new Human(), new Robot('r', 1L << 40)};
    private List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3));
    private int moves;

    Game() {
        for (int row = 0; row < grid.length; row++) {
            grid[row] = new char[] {'.', '.', '.'};
        }
    }

    @Journaled
    void move(int row, int column) {
        made.push(new Move(row % 3, column % 3));
        grid[row % 3][column % 3] = players[moves++ % players.length].sign();
        if (grid[0][0] == grid[1][1] && grid[0][0] != '.') {
            throw new Refused("that would win");
        }
    }

    @Journaled
    void back() {
        if (!made.isEmpty()) {
            made.pop().back();
        }
    }

    @Journaled
    void join(Player player) {
        players = Arrays.copyOf(players, players.length + 1);
        players[players.length - 1] = player;
    }

    /** Shuffles with a given seed. */
    @Journaled
    void shuffle(int seed) {
        Collections.shuffle(order, new Random(seed));
        Arrays.sort(grid[seed % 3]);
        order.subList(0, 1).clear();
        order.add(seed);
    }

    @Journaled
    void turn() {
        char[] first = grid[0];
        System.arraycopy(grid, 1, grid, 0, 2);
        grid[2] = first;
    }

    Player player(int number) {
        return players[number % players.length];
    }

    char[][] grid() {
        return grid;
    }

    List<Integer> order() {
        return order;
    }
}
