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
 * Says how far long work has come: on a terminal a bar with the time that is left, {@code [#### ] 512 MiB of 1024 MiB,
 * 12 s left}; elsewhere a line each ten seconds. Safe for use by several threads.
 */
public final class WorkProgress implements Consumer<BackupProgress>, AutoCloseable {
    private static final int WIDTH = 30;
    private static final long BAR_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintWriter out;
    private final boolean isTerminal;
    private final LongSupplier nanos;
    private final long begun;
    private long lastReported;
    private int shown;

    /**
     * Creates one.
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
        long now = nanos.getAsLong();
        if (now - lastReported < (isTerminal ? BAR_NANOS : LINE_NANOS)) {
            return;
        }
        lastReported = now;
        String text = text(progress, now - begun);
        if (!isTerminal) {
            out.println(text);
        } else {
            int filled = progress.expected() == 0 ? 0 : (int) (progress.bytes() * WIDTH / progress.expected());
            String bar = "[" + "#".repeat(filled) + " ".repeat(WIDTH - filled) + "]  " + text;
            out.print("\r" + bar + " ".repeat(Math.max(0, shown - bar.length())));
            shown = bar.length();
        }
        out.flush();
    }

    /** Without an expectation that is more than what is done, nobody knows what is left. */
    private static String text(BackupProgress progress, long elapsed) {
        String done = Texts.size(progress.bytes());
        if (progress.expected() <= progress.bytes() || progress.bytes() == 0) {
            return progress.files() + " files, " + done;
        }
        double left = (double) elapsed * (progress.expected() - progress.bytes()) / progress.bytes();
        return done + " of " + Texts.size(progress.expected()) + ", " + time((long) left) + " left";
    }

    /** {@code 0.4 s}, {@code 12 s} or {@code 3 min}. */
    public static String time(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        if (millis < 10_000) {
            return millis / 1_000 + "." + millis / 100 % 10 + " s";
        }
        return millis < 120_000 ? millis / 1_000 + " s" : millis / 60_000 + " min";
    }

    /** Wipes the bar away. */
    @Override
    public synchronized void close() {
        if (shown > 0) {
            out.print("\r" + " ".repeat(shown) + "\r");
            shown = 0;
            out.flush();
        }
    }

    /** One on the error stream of a command; it says nothing beside JSON. */
    public static WorkProgress of(CommandLine command, boolean json) {
        return new WorkProgress(
                json ? new PrintWriter(Writer.nullWriter()) : command.getErr(),
                System.console() != null,
                System::nanoTime);
    }

    /** A folder whose bytes are the work, of which there will be about so many. Others may read ahead in it. */
    public Folder of(Folder folder, long expected) {
        AtomicLong done = new AtomicLong();
        return new CountingFolder(
                folder,
                bytes -> accept(
                        new BackupProgress(0, Math.min(done.addAndGet(bytes), Math.max(0, expected - 1)), expected)));
    }
}
