package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** A game that mostly computes: a unit searches four moves ahead for food, and then makes one. */
public class Game {
    private final List<Unit> units = new ArrayList<>();
    private int[] food = {};

    static class Unit {
        private int cell;
        private long score;
    }

    @Checkpointed
    void populate(int cells) {
        food = new int[cells];
        for (int cell = 0; cell < cells; cell++) {
            food[cell] = Rules.regrown(cell);
            if (cell % 10 == 0) {
                units.add(new Unit());
                units.get(cell / 10).cell = cell;
            }
        }
    }

    @Checkpointed
    void turn(int number) {
        Unit unit = units.get(number % units.size());
        List<Move> moves = new ArrayList<>();
        for (Direction each : Direction.ALL) {
            int cell = each.from(unit.cell, food.length);
            moves.add(new Move(cell, outlook(cell, 3)));
        }
        unit.cell = Collections.max(moves, Comparator.comparingInt(Move::value)).cell();
        unit.score += food[unit.cell];
        food[unit.cell] = Rules.regrown(number);
    }

    private int outlook(int cell, int depth) {
        int best = 0;
        for (int i = 0; depth > 0 && i < Direction.ALL.length; i++) {
            best = Math.max(best, outlook(Direction.ALL[i].from(cell, food.length), depth - 1));
        }
        return Rules.value(food[cell], best);
    }

    public static IntConsumer workload(int size) {
        Game game = new Game();
        game.populate(size);
        return game::turn;
    }
}

record Move(int cell, int value) {}

enum Direction {
    NORTH(-30), EAST(1), SOUTH(30), WEST(-1);

    static final Direction[] ALL = values();

    private final int offset;

    Direction(int offset) { this.offset = offset; }

    int from(int cell, int cells) { return Math.floorMod(cell + offset, cells); }
}

class Rules {
    static int regrown(int seed) { return (seed * 0x9E3779B9) >>> 25; }

    static int value(int now, int later) { return now + later * 9 / 10; }
}
