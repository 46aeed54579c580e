package dev.reknit.libraries.threads;

import dev.reknit.libraries.threads.Shape.Other;
import dev.reknit.libraries.threads.Shape.Use;
import java.util.ArrayList;
import java.util.List;

/** One interleaving of a failing call with the write of another thread, and its oracle. */
record Cell(Shape shape, Use use, Order order) {
    static final int FAILED_AMOUNT = 1;
    static final int OTHER_AMOUNT = 10;

    /** When the other thread writes, relative to the failing call's use. The call has begun in either case. */
    enum Order {
        BEFORE,
        AFTER,
        NEVER
    }

    /** From best to worst. */
    enum Verdict {
        RIGHT(true),
        /** The other thread's write is kept, and both the failure and an event report the conflict. */
        REPORTED(true),
        /** A conflict is reported, although only one thread wrote. */
        FALSE_CONFLICT(false),
        SILENTLY_WRONG(false),
        ERASES_UNWRITTEN(false),
        ERASES_ANNOTATED(false),
        /** A call ended with an exception that the application did not throw. */
        BROKEN(false);

        final boolean isAccepted;

        Verdict(boolean isAccepted) {
            this.isAccepted = isAccepted;
        }
    }

    /** What a cell left behind: the two numbers, the caller's own counter, and the reports of a conflict. */
    record Outcome(long first, long second, int version, boolean suppressed, boolean event, String error) {
        static Outcome parse(String line) {
            String[] words = line.split(" ", 6);
            return new Outcome(
                    Long.parseLong(words[0]),
                    Long.parseLong(words[1]),
                    Integer.parseInt(words[2]),
                    Boolean.parseBoolean(words[3]),
                    Boolean.parseBoolean(words[4]),
                    words[5]);
        }

        Outcome recoveredAs(String line) {
            String[] words = line.split(" ", 2);
            return new Outcome(Long.parseLong(words[0]), Long.parseLong(words[1]), version, suppressed, event, error);
        }
    }

    static List<Cell> of(Shape shape) {
        List<Cell> cells = new ArrayList<>();
        for (Use use : shape.uses()) {
            cells.add(new Cell(shape, use, Order.AFTER));
            if (use != Use.NONE) {
                cells.add(new Cell(shape, use, Order.BEFORE));
            }
        }
        cells.add(new Cell(shape, Use.SAME_KEY, Order.NEVER));
        return cells;
    }

    String name() {
        return shape.name() + " " + use + " " + order;
    }

    /** Returns the line that {@code Interleavings} reads. */
    String instruction() {
        return String.join(
                " ",
                shape.caller(),
                shape.holder(),
                use.name(),
                order.name(),
                (shape.other().isAnnotated() ? Other.ANNOTATED : shape.other()).name(),
                String.valueOf(shape.isDurable()));
    }

    Verdict judge(Outcome outcome) {
        if (!outcome.error().isEmpty()) {
            return Verdict.BROKEN;
        }
        long returned = order == Order.NEVER ? 0 : OTHER_AMOUNT;
        if (outcome.first() < returned && shape.other().isAnnotated()) {
            return Verdict.ERASES_ANNOTATED;
        }
        if (outcome.first() < returned && use != Use.SAME_KEY) {
            return Verdict.ERASES_UNWRITTEN;
        }
        boolean bothWrite = use.writes() && order != Order.NEVER;
        if (!bothWrite && (outcome.suppressed() || outcome.event())) {
            return Verdict.FALSE_CONFLICT;
        }
        if (outcome.version() != 0) {
            return Verdict.SILENTLY_WRONG;
        }
        boolean isUndone = outcome.first() == returned && outcome.second() == 0;
        boolean isKept = outcome.first() == returned + (use == Use.SAME_KEY ? FAILED_AMOUNT : 0)
                && outcome.second() == (shape.writesSecond(use) ? FAILED_AMOUNT : 0);
        if ((isUndone || isKept) && outcome.suppressed() && outcome.event()) {
            return Verdict.REPORTED;
        }
        if (isUndone || (isKept && !shape.isState())) {
            return Verdict.RIGHT;
        }
        return Verdict.SILENTLY_WRONG;
    }
}
