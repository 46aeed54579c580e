package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.event.Notice;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Remedies;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a blocked run: its reason, and its event, whose field {@code fix} has the commands that free it. */
final class BlockNotice {
    private BlockNotice() {}

    /** Returns the reason to store. It omits the message of the cause if that may hold application data. */
    static String reason(String problem, @Nullable Throwable cause) {
        String detail = BugClassifier.chain(cause)
                .filter(Values.Loss.class::isInstance)
                .map(each -> ": " + each.getMessage())
                .findFirst()
                .orElse(cause == null ? "" : " (" + cause.getClass().getName() + ")");
        return (problem + detail).replace('\0', ' ');
    }

    /** Returns the event of a run that was just released with a halt. */
    static Notice of(Execution execution, Halt stop) {
        StoredRun run = execution.run;
        List<StoredRecord> history = Stream.concat(execution.records().stream(), Stream.ofNullable(stop.unwritten))
                .toList();
        String prefix = Remedies.prefix(
                List.of(Long.toString(ProcessHandle.current().pid()), "--store=" + execution.engine.name()));
        String fix = new Remedies(run.name(), loggable(run.key()), new RunReason(stop.reason), history)
                .freeing().stream()
                        .map(each -> each.label() + ": " + Remedies.command(prefix, each))
                        .collect(Collectors.joining("; "));
        Notice general = WorkflowCode.WORKFLOW_BLOCKED.with(run.name(), run.key(), stop.reason);
        Map<String, Object> values = new LinkedHashMap<>(general.values());
        values.put("fix", fix.replaceAll("\\p{Cc}", " "));
        return new Notice(general.condition(), values);
    }

    /** A log escapes quotes, which would let a shell execute the rest of a key, so such a key gets a placeholder. */
    static String loggable(String key) {
        return key.matches("[^'\"\\\\\\p{Cc}]*") ? key : "KEY";
    }
}
