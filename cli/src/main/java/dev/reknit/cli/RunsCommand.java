package dev.reknit.cli;

import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.Operations;
import dev.reknit.workflow.internal.RunReader;
import dev.reknit.workflow.internal.RunReader.Entry;
import dev.reknit.workflow.internal.RunReader.History;
import dev.reknit.workflow.internal.RunReader.Run;
import dev.reknit.workflow.internal.RunStore;
import dev.reknit.workflow.internal.WorkflowsMXBean;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit runs PLACE [ACTION [NAME [KEY]]]}. */
@Command(
        name = "runs",
        mixinStandardHelpOptions = true,
        description = {
            "Lists, shows and operates the runs of workflows. FOLDER may also be a process id.",
            "Changes need a process id or the URL of a shared store. Exits with 1 if it prints a blocked run."
        })
final class RunsCommand implements Callable<Integer> {
    private static final int PAGE = 1_000;
    private static final int REASON_COLUMNS = 60;

    enum Action {
        LIST,
        SHOW,
        RETRY,
        CANCEL,
        ABANDON,
        DELETE,
        PAUSE,
        RESUME
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments store = new StoreArguments();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "${COMPLETION-CANDIDATES}; LIST by default. CANCEL compensates the steps; ABANDON does not.")
    private Action action = Action.LIST;

    @Parameters(index = "2", arity = "0..1", paramLabel = "NAME", description = "The workflow, such as Shop.place.")
    private @Nullable String name;

    @Parameters(index = "3", arity = "0..1", paramLabel = "KEY", description = "The key of the run.")
    private @Nullable String key;

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "Lists only runs in this state: ${COMPLETION-CANDIDATES}.")
    private @Nullable RunState state;

    @Option(names = "--store", paramLabel = "NAME", description = "The store, if the process has runs in several.")
    private @Nullable String storeName;

    @Option(names = "--json", description = "Prints a line of JSON for each run.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Long pid = store.pid();
        checkArguments(pid != null);
        if (pid != null) {
            try (LiveProcess process = LiveProcess.of(pid)) {
                return operate(select(pid, process.workflows()));
            }
        }
        try (RunStore shared = store.place().sharedRuns(store.keys())) {
            if (shared != null) {
                return operate(new Operations(shared));
            }
        }
        try (StoreView view = store.view()) {
            if (action != Action.LIST && action != Action.SHOW) {
                throw new CannotException("Only the application can change the runs in " + store.place()
                        + ". Pass its process id instead.");
            }
            return Math.max(
                    print(new SavedRuns(view, Holdings.of(view))),
                    store.told(view, spec.commandLine().getErr()));
        }
    }

    private void checkArguments(boolean isProcess) {
        switch (action) {
            case LIST -> require(key == null, "list takes no KEY; use show for one run");
            case PAUSE, RESUME ->
                require(name == null, word(action) + " applies to the whole store, and takes no NAME");
            default -> require(key != null, word(action) + " needs the NAME and KEY of a run");
        }
        require(state == null || action == Action.LIST, "--state applies only to list");
        require(storeName == null || isProcess, "--store applies only to a process; append #NAME to a URL");
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message + ".");
        }
    }

    private WorkflowsMXBean select(long pid, Map<String, WorkflowsMXBean> stores) {
        if (stores.isEmpty()) {
            throw new CannotException("Process " + pid + " serves no workflows, or has JMX disabled.");
        }
        WorkflowsMXBean selected = storeName == null && stores.size() == 1
                ? stores.values().iterator().next()
                : stores.get(Objects.requireNonNullElse(storeName, ""));
        if (selected == null) {
            throw new CannotException(
                    "Select a store of process " + pid + " with --store: " + String.join(", ", stores.keySet()) + ".");
        }
        return selected;
    }

    private int operate(WorkflowsMXBean runs) {
        String workflow = String.valueOf(name);
        String run = String.valueOf(key);
        try {
            switch (action) {
                case LIST, SHOW -> {
                    return print(runs);
                }
                case RETRY -> runs.retry(workflow, run);
                case CANCEL -> runs.cancel(workflow, run);
                case ABANDON -> runs.abandon(workflow, run);
                case DELETE -> runs.delete(workflow, run);
                case PAUSE, RESUME -> runs.setPaused(action == Action.PAUSE);
            }
        } catch (IllegalStateException refused) {
            throw new CannotException(Texts.plain(String.valueOf(refused.getMessage())));
        }
        String subject = key == null ? "all workflows" : label(workflow, run);
        spec.commandLine()
                .getOut()
                .println(
                        json ? Json.of(Map.of("recorded", word(action))) : "Recorded: " + word(action) + " " + subject);
        return 0;
    }

    private int print(RunReader runs) {
        PrintWriter out = spec.commandLine().getOut();
        boolean blocked = name == null || key == null ? list(runs, out) : show(history(runs, name, key), out);
        if (runs.isPaused()) {
            spec.commandLine().getErr().println("The store's workflows are paused. The action resume continues them.");
        }
        return blocked ? Reknit.FOUND : 0;
    }

    /** Returns whether a listed run is blocked. */
    private boolean list(RunReader runs, PrintWriter out) {
        Table table = new Table("WORKFLOW", "KEY", ">VERSION", "STATE", "STARTED", "DETAIL");
        boolean blocked = false;
        List<Run> page = runs.list(name, state, "", "", PAGE);
        if (page.isEmpty() && !json) {
            out.println("No runs found.");
        }
        while (!page.isEmpty()) {
            blocked |= page.stream().anyMatch(each -> each.state() == RunState.BLOCKED);
            if (json) {
                page.forEach(each -> out.println(Json.of(each)));
            } else {
                page.forEach(each -> table.add(
                        Texts.plain(each.name()),
                        Texts.plain(each.key()),
                        "" + each.version(),
                        word(each.state()),
                        time(each.created()),
                        Texts.cut(detail(each), REASON_COLUMNS)));
                table.print(out);
            }
            Run last = page.get(page.size() - 1);
            page = runs.list(name, state, last.name(), last.key(), PAGE);
        }
        return blocked;
    }

    static History history(RunReader runs, String name, String key) {
        History history = runs.find(name, key);
        if (history == null) {
            throw new CannotException("There is no run " + label(name, key) + ". It may have ended and expired.");
        }
        return history;
    }

    /** Returns whether the run is blocked. */
    private boolean show(History history, PrintWriter out) {
        Run run = history.run();
        if (json) {
            out.println(Json.of(history));
        } else {
            out.println(label(run.name(), run.key()) + ", version " + run.version() + ", " + word(run.state())
                    + (detail(run).isEmpty() ? "" : ": " + detail(run)));
            Table table = new Table("TIME", "RECORD", ">STEP", "NAME", ">ATTEMPT", "EXCEPTION");
            for (Entry each : history.records()) {
                String step = each.position() < 0 ? "undo " + -each.position() : count(each.position());
                table.add(
                        time(each.time()),
                        word(each.kind()),
                        step,
                        Texts.plain(each.name()),
                        count(each.attempt()),
                        Texts.plain(each.error()));
            }
            table.print(out);
        }
        return run.state() == RunState.BLOCKED;
    }

    private static String detail(Run run) {
        return switch (run.state()) {
            case WAITING -> "until " + time(run.due());
            case RUNNING, UNDOING -> run.cancelled() ? "cancellation requested" : "";
            default -> Texts.plain(run.reason());
        };
    }

    private static String label(String name, String key) {
        return Texts.plain(name) + " " + Texts.quoted(key);
    }

    private static String count(int value) {
        return value == 0 ? "" : Integer.toString(value);
    }

    private static String time(long millis) {
        return Checkpoint.text(Instant.ofEpochMilli(millis));
    }

    private static String word(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT);
    }
}
