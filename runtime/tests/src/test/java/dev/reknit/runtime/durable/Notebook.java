package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A keyed list of numbers, in each of the ways that an object can be saved. */
public interface Notebook {
    List<Class<? extends Notebook>> KINDS = List.of(Effects.class, Commands.class, Unjournaled.class);

    /** Adds a number, and drops the oldest beyond five. */
    void add(int number);

    List<Integer> numbers();

    static List<Integer> after(List<Integer> numbers, int added) {
        return Stream.concat(numbers.stream().skip(numbers.size() / 5), Stream.of(added))
                .toList();
    }

    /** A part that dies, so that compaction has garbage to drop. */
    final class Line {
        private final int number;

        Line(int number) {
            this.number = number;
        }

        public static void add(List<Line> lines, int number) {
            lines.add(new Line(number));
            if (lines.size() > 5) {
                lines.remove(0);
            }
        }

        public static List<Integer> numbers(List<Line> lines) {
            return lines.stream().map(each -> each.number).toList();
        }
    }

    /** Logs redo records. */
    @Checkpointed(name = "Effects")
    final class Effects implements Notebook {
        @Key
        private final String key;

        private final List<Line> lines = new ArrayList<>();

        public Effects(String key) {
            this.key = key;
        }

        @Journaled
        @Override
        public void add(int number) {
            Line.add(lines, number);
        }

        @Override
        public List<Integer> numbers() {
            return Line.numbers(lines);
        }
    }

    /** Logs commands, which compaction has to carry. */
    @Checkpointed(name = "Commands", journal = JournalMode.CALLS)
    final class Commands implements Notebook {
        @Key
        private final String key;

        private final List<Line> lines = new ArrayList<>();

        public Commands(String key) {
            this.key = key;
        }

        @Journaled
        @Override
        public void add(int number) {
            Line.add(lines, number);
        }

        @Override
        public List<Integer> numbers() {
            return Line.numbers(lines);
        }
    }

    /** Is saved by checkpoints alone. */
    @Checkpointed(name = "Unjournaled")
    final class Unjournaled implements Notebook {
        @Key
        private final String key;

        private final List<Line> lines = new ArrayList<>();

        Unjournaled(String key) {
            this.key = key;
        }

        @Override
        public void add(int number) {
            Line.add(lines, number);
        }

        @Override
        public List<Integer> numbers() {
            return Line.numbers(lines);
        }
    }
}
