package dev.reknit.suites.run;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Records the result of each test as one tab-separated line: the outcome, the test's unique id, and its exception. A
 * class or other container gets a line if it was itself skipped or failed.
 */
final class Recorder implements TestExecutionListener {
    private static final int MAX_OF_A_MESSAGE = 300;

    private final Map<String, String> lines = new ConcurrentSkipListMap<>();

    /** The lines, ordered by id. */
    Iterable<String> lines() {
        return lines.values();
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        record(test, "SKIPPED", reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String failure = result.getThrowable().map(Throwable::toString).orElse("");
        switch (result.getStatus()) {
            case SUCCESSFUL -> {
                if (test.isTest()) {
                    record(test, "PASSED", "");
                }
            }
            case ABORTED -> record(test, "SKIPPED", failure);
            case FAILED -> record(test, "FAILED", failure);
        }
    }

    private void record(TestIdentifier test, String outcome, String failure) {
        String message = failure.substring(0, Math.min(failure.length(), MAX_OF_A_MESSAGE));
        lines.put(test.getUniqueId(), outcome + '\t' + inOneCell(test.getUniqueId()) + '\t' + inOneCell(message));
    }

    private static String inOneCell(String text) {
        StringBuilder cell = new StringBuilder(text.length());
        for (char each : text.toCharArray()) {
            if (each < ' ' || each > '~') {
                cell.append(String.format("\\u%04x", (int) each));
            } else {
                cell.append(each);
            }
        }
        return cell.toString();
    }
}
