package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.workflow.internal.WorkflowCode;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.values.Values;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a blocked run: its reason, and its event, whose field {@code fix} has the commands that free it. */
final class BlockNotice {
    private BlockNotice() {}

    /** Returns the reason to store. It omits the message of the cause if that may hold application data. */
    static String reason(String problem, @Nullable Throwable cause) {
        String detail = Bugs.chain(cause)
                .filter(Values.Loss.class::isInstance)
                .map(each -> ": " + each.getMessage())
                .findFirst()
                .orElse(cause == null ? "" : " (" + cause.getClass().getName() + ")");
        return (problem + detail).replace('\0', ' ');
    }

    static Notice of(Execution execution, String reason) {
        Notice general = WorkflowCode.WORKFLOW_BLOCKED.with(execution.run.name(), execution.run.key(), reason);
        Map<String, Object> values = new LinkedHashMap<>(general.values());
        values.put("fix", fix(execution, new RunReason(reason)).replaceAll("\\p{Cc}", " "));
        return new Notice(general.condition(), values);
    }

    private static String fix(Execution execution, RunReason reason) {
        String name = execution.run.name();
        String key = execution.run.key();
        UUID message = execution.waits.unaccepted();
        if (message != null) {
            return "deploy code that reads the message, or run: " + command("discard", name, key, message.toString());
        }
        int bug = execution.bugs.blockingStep();
        boolean needsForce = bug != Bugs.NO_STEP
                && !RetryRules.stepsAfter(bug, execution.records()).isEmpty();
        String force = needsForce ? " --force" : "";
        String retry = (needsForce ? "check that the later steps have not reversed its work, " : "")
                + "fix the cause, then run: " + command("retry" + force, name, key);
        BlockedStep call = execution.bugs.blockedCall();
        if (call == null && reason.isMisfit()) {
            call = BlockedStep.of(reason, execution.records());
        }
        if (call != null && reason.isInDoubt()) {
            return "find out whether the call took effect. If not, run: " + command("retry", name, key) + "; if so, run"
                    + completion(call, command("complete", name, key, call.name()));
        }
        return call == null
                ? retry
                : retry + "; or do the step's work by other means, and run"
                        + completion(call, command("complete" + force, name, key, call.name()));
    }

    /** The value is an option, so it must precede the {@code --} that ends the options. */
    static String completion(BlockedStep call, String command) {
        if (call.type().equals(BlockedStep.VOID)) {
            return ": " + command;
        }
        String withValue = command.replaceFirst("^(reknit runs PLACE complete( --force)?) -- ", "$1 VALUE -- ");
        return " with its result as VALUE, such as --string TEXT: "
                + (withValue.equals(command) ? command + " VALUE" : withValue);
    }

    /**
     * The command line takes a leading {@code -} for an option, and a single {@code @} for a file of arguments. A log
     * escapes quotes, which would let a shell execute the rest of a key, so such a key gets a placeholder.
     */
    static String command(String action, String... arguments) {
        return "reknit runs PLACE " + action
                + (Stream.of(arguments).anyMatch(each -> each.startsWith("-")) ? " -- " : " ")
                + Stream.of(arguments)
                        .map(each -> each.matches("[^'\"\\\\\\p{Cc}]*") ? each : "KEY")
                        .map(each -> OperatingSystem.shellArgument(each.replaceFirst("^@(?=.)", "@@")))
                        .collect(Collectors.joining(" "));
    }
}
