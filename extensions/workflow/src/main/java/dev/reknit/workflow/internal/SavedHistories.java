package dev.reknit.workflow.internal;

import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.internal.engine.RunHandle;
import dev.reknit.workflow.internal.engine.ServedWorkflow;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Halt;
import dev.reknit.workflow.internal.testing.MockedSteps;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the history of a run as lines of text, and replays it. The first line has the format, the workflow and its
 * version; each further line has one record.
 *
 * @hidden Internal; not part of the API.
 */
public final class SavedHistories {
    private static final String FORMAT = "reknit-history-1";

    private SavedHistories() {}

    /** Returns the lines for a run. They omit its end, so that a replay treats it as unfinished. */
    public static List<String> save(WorkflowRun handle) {
        if (!(handle instanceof RunHandle own)) {
            throw new IllegalArgumentException("Pass a run from Workflows.start or Workflows.find, not a "
                    + handle.getClass().getName());
        }
        StoredRun run = own.current();
        return Stream.concat(
                        Stream.of(line(FORMAT, run.name(), run.version())
                                + (run.tenant().isEmpty() ? "" : "," + line(run.tenant()))),
                        own.store.history(run).stream()
                                .filter(each -> each.kind() != StoredRecord.Kind.END)
                                .map(SavedHistories::format))
                .toList();
    }

    /** Replays the unfinished runs of a store, and returns those that need the old branch of each patch. */
    public static Map<String, List<String>> replayUnfinished(Path store, @Nullable KeyProvider keys)
            throws IOException {
        return UnfinishedRuns.replay(store, keys);
    }

    private static String format(StoredRecord record) {
        return line(
                record.index(),
                record.position(),
                record.kind(),
                record.name(),
                record.time(),
                record.attempt(),
                record.error(),
                Base64.getUrlEncoder().withoutPadding().encodeToString(record.payload()));
    }

    private static StoredRecord parse(List<String> columns) {
        return new StoredRecord(
                Integer.parseInt(columns.get(0)),
                Integer.parseInt(columns.get(1)),
                StoredRecord.Kind.valueOf(columns.get(2)),
                columns.get(3),
                Long.parseLong(columns.get(4)),
                Integer.parseInt(columns.get(5)),
                columns.get(6),
                Base64.getUrlDecoder().decode(columns.get(7)));
    }

    private static String line(Object... columns) {
        return Stream.of(columns)
                .map(each -> URLEncoder.encode(each.toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(","));
    }

    private static List<String> columns(String line) {
        return Stream.of(line.split(",", -1))
                .map(each -> URLDecoder.decode(each, StandardCharsets.UTF_8))
                .toList();
    }

    /**
     * Replays saved lines on the served code.
     *
     * @param place the origin of the lines, such as a file name, for error messages
     * @throws AssertionError if the run could not resume
     */
    public static void replay(List<String> lines, String place) {
        StoredRun run;
        List<StoredRecord> history;
        try {
            List<String> header = columns(lines.get(0));
            if (!header.get(0).equals(FORMAT)) {
                throw new IllegalArgumentException("it does not begin with " + FORMAT);
            }
            run = new StoredRun(
                    header.get(1),
                    place,
                    UUID.randomUUID(),
                    Integer.parseInt(header.get(2)),
                    RunState.RUNNING,
                    /* created= */ 0,
                    /* due= */ 0,
                    /* keep= */ 0,
                    /* epoch= */ 0,
                    /* claims= */ 0,
                    /* cancelled= */ false,
                    /* reason= */ "",
                    header.size() > 3 ? header.get(3) : "");
            history = lines.stream().skip(1).map(each -> parse(columns(each))).toList();
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IllegalArgumentException(
                    place + " is not a saved history. Write it with WorkflowHistories.save", malformed);
        }
        ServedWorkflow served = Engines.served()
                .filter(each -> each.operation.versionedName().equals(run.workflow()))
                .findAny()
                .orElseThrow(() ->
                        new AssertionError("The run in " + place + " would not resume, because version " + run.version()
                                + " of " + run.name() + " is not served. Keep its method, and call Workflows.serve"));
        Execution.Verified replayed = new Execution(served, run, /* background= */ false).verify(history);
        Execution execution = replayed.execution();
        Halt stop = replayed.stop();
        if (stop.state == RunState.BLOCKED) {
            throw new AssertionError(
                    "The run in " + place + " would be blocked: "
                            + MockedSteps.of(execution).explain(stop),
                    stop.getCause());
        }
    }
}
