package dev.reknit.agent;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.weaver.report.WeaveReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The shutdown hook: writes the weave report, and publishes the pending events. */
final class ShutdownHook extends Thread {
    private final WeaveReporter weaveReporter;
    private final @Nullable WeaveReport report;
    private final @Nullable Path file;

    ShutdownHook(WeaveReporter weaveReporter, @Nullable WeaveReport report, @Nullable Path file) {
        super(null, null, "reknit-ending", 0, false);
        this.weaveReporter = weaveReporter;
        this.report = report;
        this.file = file;
    }

    @Override
    public void run() {
        if (report != null && file != null) {
            write(report, file);
        }
        weaveReporter.end();
    }

    private static void write(WeaveReport report, Path file) {
        try {
            Files.writeString(file, file.toString().endsWith(".json") ? report.json() : report.text());
        } catch (IOException | RuntimeException failure) {
            ErrorStream.print(RuntimeCode.AGENT_REPORT_FAILED.with(file, failure));
        }
    }
}
