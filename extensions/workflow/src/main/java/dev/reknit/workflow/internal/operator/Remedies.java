package dev.reknit.workflow.internal.operator;

import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.history.BlockedStep;
import dev.reknit.workflow.internal.history.ChildFailure;
import dev.reknit.workflow.internal.history.MapRecords;
import dev.reknit.workflow.internal.history.ParentLink;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.history.RetryRules;
import dev.reknit.workflow.internal.store.RunReader.Remedy;
import dev.reknit.workflow.internal.store.RunReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the commands that apply to a run, from its reason and its records alone. The log, {@code reknit runs} and
 * the console all show this answer. The first command lets the run continue, and repeats no step that has returned;
 * those that give the run up come last.
 *
 * @hidden Internal; not part of the API.
 */
public record Remedies(String name, String key, RunReason reason, List<StoredRecord> history) {
    /** Stands for the result in a command. The command line rejects it, so that it is never recorded by mistake. */
    public static final String VALUE = "VALUE";

    private static final String COMPLETE = "complete";
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");
    private static final Map<String, String> VALUE_OPTIONS = Map.of(
            "java.lang.String", "--string",
            "java.lang.Boolean", "--boolean",
            "java.lang.Integer", "--int",
            "java.lang.Long", "--long",
            "java.lang.Float", "--float",
            "java.lang.Double", "--double",
            "java.math.BigDecimal", "--decimal");

    /** Returns the commands that have an effect on the run in a state. */
    public List<Remedy> in(RunState state) {
        List<Remedy> all = new ArrayList<>();
        if (state == RunState.BLOCKED) {
            all.addAll(freeing());
        } else if (state == RunState.FAILED && !RetryRules.isCompensated(history) && ParentLink.in(history) == null) {
            all.add(retry(null));
        } else if (state == RunState.WAITING && reason.awaitsAttempt()) {
            all.add(remedy("Make the next attempt now", "retry"));
        }
        if (!state.hasEnded()) {
            if (state != RunState.UNDOING && history.stream().noneMatch(each -> each.kind() == Kind.UNDO)) {
                String condition = reason.isMisfit() ? ", once the code can replay them" : "";
                all.add(remedy("Give the run up, and compensate its steps" + condition, "cancel"));
            }
            all.add(remedy("End the run without compensation, so that the effects of its steps remain", "abandon"));
        } else if (state != RunState.DONE) {
            all.add(remedy("Delete the run's records, so that its key can start a new run", "delete"));
        }
        return all;
    }

    /** Returns the commands that let a blocked run continue. */
    public List<Remedy> freeing() {
        String message = reason.unreadMessage();
        if (message != null) {
            Remedy discard = remedy(
                    "Delete the unreadable message for good, and continue with the next one", "discard", message);
            // No version of the class makes a message of another type readable.
            return reason.hasCause(ClassCastException.class)
                    ? List.of(discard, retry(null))
                    : List.of(retry(null), discard);
        }
        if (reason.lacksChanges()) {
            return List.of(
                    remedy("Fix the argument's class or the body, then replay the run, which repeats no step", "retry"),
                    remedy(
                            "If the body does not use the argument after the step, continue without that change",
                            "retry --force"));
        }
        BlockedStep call = history.isEmpty() ? null : BlockedStep.of(reason, history);
        if (call == null) {
            return List.of(retry(null));
        } else if (reason.isInDoubt()) {
            return List.of(
                    complete("If the call took effect", call),
                    remedy("If it did not, execute " + call.name() + " again, with that call", "retry"));
        } else if (reason.lacksOutcomeOf(call.name())
                && latestRecord(call).filter(BlockedStep::isGiven).isPresent()) {
            return List.of(complete("The given result has the wrong type", call));
        } else if (reason.isUnrecorded(call.name())
                // An atomic step whose result cannot be saved has rolled back, and has left no record.
                || latestRecord(call)
                        .filter(each -> each.kind() == Kind.UNSAVED && reason.isUnsaved())
                        .isPresent()) {
            return List.of(
                    complete("The step has done its work", call),
                    remedy("Fix the cause, then execute " + call.name() + " a second time", "retry"));
        }
        return List.of(retry(call), complete("If the work was done by other means", call));
    }

    /** Returns whether a retry of a blocked run may repeat finished work, and so needs a decision of its own. */
    public boolean prefersCompletion() {
        return freeing().get(0).action().startsWith(COMPLETE);
    }

    private Optional<StoredRecord> latestRecord(BlockedStep call) {
        return MapRecords.expand(history.stream())
                .filter(each -> each.position() == call.position() && each.kind() != Kind.BLOCK)
                .reduce((earlier, later) -> later);
    }

    private Remedy retry(@Nullable BlockedStep call) {
        ChildFailure child = ChildFailure.in(history);
        String effect;
        if (child != null) {
            effect = "Fix the cause, then resume the run and its child, unless that was compensated or has expired";
        } else if (reason.isReplayedAutomatically()) {
            effect = "Fix the code or the cause, then replay the run now instead of later, which repeats no step";
        } else {
            effect = "Fix the cause, then resume the run, and execute "
                    + (call == null ? "any step that has not succeeded" : call.name()) + " again";
        }
        return confirmed(effect, "retry", child == null ? laterSteps() : child.handlerSteps(), "");
    }

    private Remedy complete(String condition, BlockedStep call) {
        String effect = condition + ": continue without executing " + call.name();
        if (call.type().equals(BlockedStep.VOID)) {
            return confirmed(effect, COMPLETE, laterSteps(), "", new Replay(history).label(call));
        }
        String option = VALUE_OPTIONS.getOrDefault(call.type(), VALUE);
        String hint = option.equals(VALUE)
                ? "--null or --string=TEXT (WorkflowRun.complete takes any object)"
                : option + "=…";
        return confirmed(
                effect + ", with its result as VALUE, such as " + hint,
                COMPLETE,
                laterSteps(),
                option,
                new Replay(history).label(call));
    }

    private String laterSteps() {
        return String.join(", ", RetryRules.stepsAfterBlockingStep(history));
    }

    /** Adds {@code --force} and its risk if a handler has called steps after the failure. */
    private Remedy confirmed(String effect, String action, String laterSteps, String valueOption, String... item) {
        boolean force = !laterSteps.isEmpty();
        return new Remedy(
                effect + (force ? ". First check that " + laterSteps + " has not reversed the run's work" : ""),
                force ? action + " --force" : action,
                valueOption,
                Stream.concat(Stream.of(name, key), Stream.of(item)).toList());
    }

    private Remedy remedy(String effect, String action, String... item) {
        return confirmed(effect, action, /* laterSteps= */ "", /* valueOption= */ "", item);
    }

    // ---- Command lines

    /** Returns the beginning of a command, given the location of the runs and the options for it. */
    public static String prefix(List<String> place) {
        return "reknit runs " + place.stream().map(Remedies::quoted).collect(Collectors.joining(" "));
    }

    /** Returns the command line of a remedy, after a {@link #prefix}. */
    public static String command(String prefix, Remedy remedy) {
        return prefix + " " + remedy.action() + (remedy.valueOption().isEmpty() ? "" : " " + VALUE)
                + arguments(remedy.arguments());
    }

    /** Returns positional arguments, each after a space. A leading {@code -} would begin an option. */
    public static String arguments(List<String> words) {
        return (words.stream().anyMatch(each -> each.startsWith("-")) ? " --" : "")
                + words.stream().map(each -> " " + quoted(each)).collect(Collectors.joining());
    }

    /** Quotes a word. A single {@code @} would name a file, and a terminal would obey a control character. */
    public static String quoted(String word) {
        return CONTROL.matcher(OperatingSystem.shellArgument(word.replaceFirst("(?s)^@(?=.)", "@@")))
                .replaceAll(each -> Matcher.quoteReplacement(
                        "'$'\\u%04x''".formatted((int) each.group().charAt(0))));
    }
}
