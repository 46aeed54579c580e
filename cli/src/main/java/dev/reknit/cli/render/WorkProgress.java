package dev.reknit.cli.render;

import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.BackupProgress;
import dev.reknit.runtime.store.Folder;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import picocli.CommandLine;

/**
 * Displays the progress of long work. On a terminal it is one line, which has a bar if the total is known, such as
 * {@code [#####     ] 512 MiB of 1024 MiB, 12 s left}; elsewhere, one line every ten seconds. Thread-safe.
 */
public final class WorkProgress implements Consumer<BackupProgress>, AutoCloseable {
    private static final int WIDTH = 10;
    private static final long BAR_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintWriter out;
    private final boolean isTerminal;
    private final LongSupplier nanos;
    private final long begun;
    private long lastReported;
    private int shown;

    /**
     * Creates a display.
     *
     * @param nanos a clock like {@link System#nanoTime}
     */
    public WorkProgress(PrintWriter out, boolean isTerminal, LongSupplier nanos) {
        this.out = out;
        this.isTerminal = isTerminal;
        this.nanos = nanos;
        this.begun = nanos.getAsLong();
        this.lastReported = begun;
    }

    @Override
    public synchronized void accept(BackupProgress progress) {
        if (isDue()) {
            show(progress.bytes(), progress.expected(), text(progress, lastReported - begun));
        }
    }

    /**
     * Begins a step that is counted in objects, and shown only on a terminal.
     *
     * @param verb such as {@code copied}
     * @param expected 0 if the number is unknown
     * @return a task to run after each object
     */
    public Runnable counting(String verb, long expected) {
        AtomicLong done = new AtomicLong();
        return () -> count(verb, done.incrementAndGet(), expected);
    }

    private synchronized void count(String verb, long done, long expected) {
        if (isTerminal && isDue()) {
            show(done, expected, done + (expected == 0 ? "" : " of " + expected) + " objects " + verb);
        }
    }

    /** Names a step whose work is not counted. A terminal shows it until the next progress. */
    public synchronized void announce(String step) {
        if (isTerminal) {
            show(0, 0, step);
        }
    }

    private boolean isDue() {
        long now = nanos.getAsLong();
        boolean is = now - lastReported >= (isTerminal ? BAR_NANOS : LINE_NANOS);
        lastReported = is ? now : lastReported;
        return is;
    }

    private void show(long done, long expected, String text) {
        if (!isTerminal) {
            out.println(text);
        } else {
            String line = text;
            if (expected > 0 && done <= expected) {
                int filled = (int) (done * WIDTH / expected);
                line = "[" + "#".repeat(filled) + " ".repeat(WIDTH - filled) + "]  " + text;
            }
            out.print("\r" + line + " ".repeat(Math.max(0, shown - line.length())));
            shown = line.length();
        }
        out.flush();
    }

    /** Formats the progress. The remaining time is shown only if the expected total exceeds the finished bytes. */
    private static String text(BackupProgress progress, long elapsed) {
        String done = Texts.size(progress.bytes());
        if (progress.expected() <= progress.bytes() || progress.bytes() == 0) {
            return progress.files() + " files, " + done;
        }
        double left = (double) elapsed * (progress.expected() - progress.bytes()) / progress.bytes();
        return done + " of " + Texts.size(progress.expected()) + ", " + time((long) left) + " left";
    }

    /** Formats a duration as {@code 0.4 s}, {@code 12 s} or {@code 3 min}. */
    public static String time(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        if (millis < 10_000) {
            return millis / 1_000 + "." + millis / 100 % 10 + " s";
        }
        return millis < 120_000 ? millis / 1_000 + " s" : millis / 60_000 + " min";
    }

    @Override
    public void close() {
        erase();
    }

    /** Erases the bar if stdout is on the terminal too. */
    public void beforeOutput() {
        if (System.console() != null) {
            erase();
        }
    }

    /** Erases the bar until the next progress. */
    public synchronized void erase() {
        if (shown > 0) {
            out.print("\r" + " ".repeat(shown) + "\r");
            shown = 0;
            out.flush();
        }
    }

    /** Returns a display on a command's stderr, which is silent with JSON output. */
    public static WorkProgress of(CommandLine command, boolean json) {
        return new WorkProgress(
                json ? new PrintWriter(Writer.nullWriter()) : command.getErr(), isOnTerminal(), System::nanoTime);
    }

    /** As {@link #of(CommandLine, boolean)}, but silent except on a terminal. */
    public static WorkProgress onTerminal(CommandLine command, boolean isSilent) {
        return of(command, isSilent || !isOnTerminal());
    }

    /** The launcher reports whether stderr is a terminal. Java knows only whether both stdin and stdout are. */
    private static boolean isOnTerminal() {
        String reported = System.getProperty("stderr.terminal");
        return reported == null ? System.console() != null : Boolean.parseBoolean(reported);
    }

    /**
     * Wraps a folder so that its transferred bytes count as progress. There is no total, because a command may read a
     * file several times. Other threads may read ahead in the folder.
     */
    public Folder of(Folder folder) {
        AtomicLong done = new AtomicLong();
        return new CountingFolder(folder, bytes -> transferred(done.addAndGet(bytes)));
    }

    private synchronized void transferred(long bytes) {
        if (isDue()) {
            show(bytes, 0, Texts.size(bytes) + " processed");
        }
    }
}
