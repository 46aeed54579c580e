package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Numbered;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Takes its number from a static counter. */
@Checkpointed(recoverFinals = true)
public class Invoice implements Numbered {
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    @Key
    private final String key;

    private final int number = NUMBERS.incrementAndGet();
    private final List<String> codes = List.of("I-" + number);
    private final int[] counts = new int[number];
    private final Body body = new Body(number, new ArrayList<>());

    private record Body(int number, List<Line> lines) {}

    private static final class Line {
        private String text;

        Line(String text) {
            this.text = text;
        }
    }

    public Invoice(String key) {
        this.key = key;
    }

    @Override
    public Runnable editor() {
        Line line = body.lines.get(0);
        return () -> line.text = "edited";
    }

    @Override
    @Journaled
    public void add(String text) {
        body.lines.add(new Line(text + number));
        counts[0]++;
    }

    @Override
    @Journaled
    public void removeFirst() {
        body.lines.remove(0);
    }

    @Override
    @Atomic(lockTimeout = 60)
    public void atomically(Runnable task) {
        task.run();
    }

    @Override
    public String describe() {
        return number + " " + codes + " " + body.number + " " + counts[0] + "/" + counts.length + " "
                + body.lines.stream().map(each -> each.text).toList();
    }

    /** Logs its calls as commands. */
    @Checkpointed(recoverFinals = true, journal = JournalMode.CALLS)
    public static class Replayed extends Invoice {
        public Replayed(String key) {
            super(key);
        }
    }
}
