package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.SavedRuns;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.process.FolderOwner;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.render.RunTexts;
import dev.reknit.cli.render.TraceSecrets;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Durations;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.operator.Remedies;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean;
import dev.reknit.workflow.internal.operator.WorkflowsMXBean.Changes;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Detail;
import dev.reknit.workflow.internal.store.RunReader.Entry;
import dev.reknit.workflow.internal.store.RunReader.Pending;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunReader.Recorded;
import dev.reknit.workflow.internal.store.RunReader.Report;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunReader.Summary;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit runs PLACE [ACTION [NAME [KEY [ITEM]]]]}. */
@Command(
        name = "runs",
        mixinStandardHelpOptions = true,
        description = {
            "Lists, shows and operates the runs of workflows. FOLDER may also be a process id.",
            "Without a KEY, an action changes all runs that NAME, --state, --since, --tenant and --key-contains select.",
            "Changes need a running application or the URL of a shared store. Exits with 1 if it prints a blocked run."
        })
public final class RunsCommand implements Callable<Integer> {
    private static final int PAGE = 1_000;
    private static final int NAME_COLUMNS = 60;
    private static final int REASON_COLUMNS = 160;

    enum Action {
        LIST,
        SHOW,
        RETRY,
        CANCEL,
        ABANDON,
        DELETE,
        PAUSE,
        RESUME,
        MESSAGES,
        SEND,
        DISCARD,
        COMPLETE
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

    @Parameters(
            index = "4",
            arity = "0..1",
            paramLabel = "ITEM",
            description = "The name of the message to SEND, the id of that to DISCARD, or the step to COMPLETE.")
    private String item = "";

    @ArgGroup(heading = "%nThe value for SEND or COMPLETE:%n")
    private @Nullable ValueArguments value;

    @Option(names = "--id", paramLabel = "ID", description = "Lets SEND ignore a second message with this id.")
    private @Nullable String id;

    @Option(names = "--values", description = "Lets SHOW and MESSAGES print arguments, results and payloads.")
    private boolean withValues;

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "Selects the runs in this state: ${COMPLETION-CANDIDATES}.")
    private @Nullable RunState state;

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Selects the runs whose latest record is at most this old, such as 1h.")
    private @Nullable String since;

    @Option(
            names = "--as-of",
            paramLabel = "INSTANT",
            description = "Omits the runs that have changed after this time, from which --since then counts.")
    private @Nullable Instant asOf;

    @Option(names = "--tenant", paramLabel = "TENANT", description = "Selects the runs of this tenant.")
    private @Nullable String tenant;

    @Option(names = "--ignore-case", description = "Lets --key-contains ignore upper and lower case.")
    private boolean ignoresCase;

    @Option(
            names = "--key-contains",
            paramLabel = "TEXT",
            description = "Selects the runs whose key contains this text.")
    private String keyPart = "";

    @Option(
            names = "--without-patch",
            paramLabel = "PATCH",
            description = "Lists only the unfinished runs that have not taken this patch.")
    private @Nullable String withoutPatch;

    @Option(
            names = "--force",
            description = "Lets RETRY or COMPLETE continue a run whose handler has called steps, which may have"
                    + " compensated it. Lets RETRY omit a change to an argument that a replay cannot repeat.")
    private boolean force;

    @Option(names = "--store", paramLabel = "NAME", description = "The store, if the process has runs in several.")
    private @Nullable String storeName;

    @Option(names = "--json", description = "Prints a line of JSON for each run.")
    private boolean json;

    private long earliest;

    @Override
    public Integer call() throws IOException {
        Long pid = store.pid();
        checkArguments(pid != null);
        earliest = parseSince();
        if (pid != null) {
            try (LiveProcess process = LiveProcess.of(pid)) {
                return operate(select(pid, process.workflows()));
            }
        }
        try (RunStore shared = store.place().sharedRuns(store.keys())) {
            if (shared != null) {
                return operateLocally(shared);
            }
        }
        boolean changes = action != Action.LIST && action != Action.SHOW && action != Action.MESSAGES;
        Path folder = store.place().pathIfAny();
        Long owner = changes ? FolderOwner.pid(folder) : null;
        if (owner != null && folder != null) {
            try (LiveProcess process = LiveProcess.of(owner)) {
                storeName = FolderOwner.storeName(process, folder);
                return operate(select(owner, process.workflows()));
            }
        }
        try (StoreView view = store.view()) {
            if (changes) {
                throw FolderOwner.notOpen(store.place());
            }
            return Math.max(
                    print(SavedRuns.withValues(
                            view,
                            StoreInventory.of(view),
                            store.place(),
                            (workflow, run) -> withValues && isSelected(workflow, run))),
                    store.reportDamage(view, spec.commandLine().getErr()));
        }
    }

    /** No application sees the events of such a change, and the log of a command is off, so this prints them. */
    private int operateLocally(RunStore shared) {
        Listener printer = event -> {
            if (!item.isEmpty() && event instanceof Notice notice && notice.condition() instanceof WorkflowCode) {
                spec.commandLine().getErr().println(Texts.plain(notice.text()));
            }
        };
        Environment.current().add(printer);
        try {
            return operate(new Operations(shared));
        } finally {
            Environment.current().remove(printer);
        }
    }

    private boolean isSelected(String workflow, String run) {
        return (name == null || name.equals(workflow))
                && (key == null ? query().contains(run, keyPart) : key.equals(run));
    }

    private void checkArguments(boolean isProcess) {
        switch (action) {
            case LIST -> require(key == null, "list takes no KEY; use show for one run");
            case PAUSE, RESUME ->
                require(name == null, word(action) + " applies to the whole store, and takes no NAME");
            case SHOW -> require(key != null, "show needs the NAME and KEY of a run");
            case MESSAGES ->
                require(
                        state == null && since == null && asOf == null && tenant == null,
                        "messages takes no --state, --since, --as-of or --tenant");
            case SEND ->
                require(
                        !item.isEmpty() && value != null && !value.isNull,
                        "send needs a NAME, a KEY, the name of the message, and a value such as --boolean true");
            case DISCARD -> require(!item.isEmpty(), "discard needs a NAME, a KEY and an id that messages lists");
            case COMPLETE -> require(!item.isEmpty(), "complete needs a NAME, a KEY and the name of the step");
            default ->
                require(
                        key != null || state != null,
                        word(action) + " needs the NAME and KEY of a run, or --state to change many");
        }
        require(
                (state == null && since == null && asOf == null && tenant == null && keyPart.isEmpty())
                        || (key == null && action != Action.PAUSE && action != Action.RESUME),
                "--state, --since, --as-of, --tenant and --key-contains select many runs, so they cannot be combined with a KEY,"
                        + " pause or resume");
        boolean takesValue = action == Action.SEND || action == Action.COMPLETE;
        require(item.isEmpty() || takesValue || action == Action.DISCARD, word(action) + " takes nothing after KEY");
        require(value == null || takesValue, "A value applies only to send and complete");
        require(id == null || action == Action.SEND, "--id applies only to send");
        require(
                !withValues || action == Action.SHOW || action == Action.MESSAGES,
                "--values applies only to show and messages");
        require(
                !force || action == Action.RETRY || action == Action.COMPLETE,
                "--force applies only to retry and complete");
        require(!force || key != null, "--force confirms the retry of one run, so it needs a NAME and KEY");
        require(withoutPatch == null || action == Action.LIST, "--without-patch applies only to list");
        require(name == null || !name.isEmpty(), "NAME is empty; omit it to select all workflows");
        require(tenant == null || !tenant.isEmpty(), "--tenant is empty; omit it to select all tenants");
        require(storeName == null || isProcess, "--store applies only to a process; append #NAME to a URL");
    }

    private long parseSince() {
        if (since == null) {
            return 0;
        }
        require(!since.matches("[\\d\\s]*"), "--since needs a unit, as in 30m or 1h");
        try {
            return (asOf == null ? System.currentTimeMillis() : asOf.toEpochMilli())
                    - Durations.parse(since, ChronoUnit.MILLIS, "--since");
        } catch (IllegalArgumentException malformed) {
            throw new ParameterException(
                    spec.commandLine(), "--since " + Texts.quoted(since) + " is not a duration such as 30m or 1h.");
        }
    }

    private Query query() {
        long until = asOf == null ? Long.MAX_VALUE : asOf.toEpochMilli();
        return new Query(
                Objects.requireNonNullElse(name, ""),
                state,
                keyPart,
                earliest,
                false,
                false,
                null,
                until,
                ignoresCase,
                Objects.requireNonNullElse(tenant, ""));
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
            if (key == null && state != null && action != Action.LIST) {
                return changeAll(runs);
            }
            switch (action) {
                case LIST, SHOW, MESSAGES -> {
                    return print(runs);
                }
                case RETRY -> retry(runs, workflow, run);
                case CANCEL -> runs.cancel(workflow, run);
                case ABANDON -> runs.abandon(workflow, run);
                case DELETE -> runs.delete(workflow, run);
                case SEND -> send(runs, workflow, run);
                case DISCARD -> runs.discard(workflow, run, item);
                case COMPLETE -> runs.complete(workflow, run, item, value == null ? null : value.encode(), force);
                case PAUSE, RESUME -> runs.setPaused(action == Action.PAUSE);
            }
        } catch (IllegalStateException | IllegalArgumentException refused) {
            throw new CannotException(Texts.plain(String.valueOf(refused.getMessage())));
        }
        String subject = key == null ? "all workflows" : RunTexts.label(workflow, run);
        spec.commandLine()
                .getOut()
                .println(
                        json ? Json.of(Map.of("recorded", word(action))) : "Recorded: " + word(action) + " " + subject);
        return 0;
    }

    private void retry(WorkflowsMXBean runs, String workflow, String run) {
        String obstacle = runs.whyChildIsNotRetried(workflow, run, force);
        if (force) {
            runs.forceRetry(workflow, run);
        } else {
            runs.retry(workflow, run);
        }
        if (!obstacle.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println("This retry only replays the run, because " + Texts.plain(obstacle)
                            + ". The run stops again unless its body now catches the child's exception.");
        }
    }

    private void send(WorkflowsMXBean runs, String workflow, String run) {
        byte[] payload = Objects.requireNonNull(value).encode();
        if (!runs.send(
                workflow,
                run,
                item,
                payload,
                id != null ? id : UUID.randomUUID().toString())) {
            spec.commandLine().getErr().println("The run already has a message with this id, and gets no second one.");
        }
    }

    private int changeAll(WorkflowsMXBean runs) {
        if (tenant != null
                && runs.search(query(), 1).stream()
                        .anyMatch(each -> !each.run().tenant().equals(tenant))) {
            throw new CannotException("The process runs a release that knows no tenants. Pass the store instead.");
        }
        List<Run> risky = action == Action.RETRY ? runs.needingForce(query()) : List.of();
        Changes changes = runs.applyToAll(WorkflowsMXBean.Action.valueOf(action.name()), query());
        long changed = changes.changed();
        long skipped = changes.skipped();
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            Map<String, Object> all =
                    new LinkedHashMap<>(Map.of("recorded", word(action), "changed", changed, "skipped", skipped));
            if (!risky.isEmpty()) {
                all.put("needForce", risky);
            }
            out.println(Json.of(all));
            return 0;
        }
        out.println("Recorded: " + word(action) + " " + changed + (changed == 1 ? " run" : " runs")
                + (skipped == 0 ? "" : ". Skipped " + skipped + " whose state or history does not allow it"));
        if (!risky.isEmpty()) {
            out.println("These runs may have been compensated. Check each, then abandon it, or retry it with --force:");
            risky.forEach(each -> out.println("  " + RunTexts.label(each.name(), each.key())));
        }
        return 0;
    }

    private int print(RunReader runs) {
        PrintWriter out = spec.commandLine().getOut();
        if (action == Action.MESSAGES) {
            List<RunStore.Address> keys = name != null && key != null
                    ? List.of(new RunStore.Address(name, key))
                    : runs.recipients().stream()
                            .filter(each -> isSelected(each.name(), each.key()))
                            .toList();
            RunValues.printMessages(runs, keys, withValues, json, out);
            return 0;
        }
        boolean blocked =
                name == null || key == null ? list(runs, out) : show(runs, RunTexts.report(runs, name, key), out);
        if (runs.isPaused()) {
            spec.commandLine().getErr().println("The store's workflows are paused. The action resume continues them.");
        }
        return blocked ? ExitCode.FOUND : 0;
    }

    /** Lists the runs, and returns whether any listed run is blocked. */
    private boolean list(RunReader runs, PrintWriter out) {
        Table table = new Table("WORKFLOW", "KEY", ">VERSION", "STATE", "STARTED", "DETAIL");
        boolean blocked = false;
        Query query = query();
        List<Summary> page = runs.search(query, PAGE);
        boolean found = false;
        while (!page.isEmpty()) {
            for (Summary each : page) {
                Run run = each.run();
                if (withoutPatch != null && (run.state().hasEnded() || hasPatch(runs, run))) {
                    continue;
                }
                found = true;
                blocked |= run.state() == RunState.BLOCKED;
                if (json) {
                    out.println(Json.of(fields(each)));
                } else {
                    table.add(
                            Texts.plain(run.name()),
                            Texts.plain(run.key()),
                            "" + run.version(),
                            word(run.state()),
                            time(run.created()),
                            Texts.cut(detail(each, Secrets::maskWhole), REASON_COLUMNS));
                }
            }
            if (!json && found) {
                table.print(out);
            }
            page = page.size() < PAGE
                    ? List.of()
                    : runs.search(query.following(page.get(PAGE - 1).run()), PAGE);
        }
        if (!found && !json) {
            out.println("No runs found.");
        }
        return blocked;
    }

    private boolean hasPatch(RunReader runs, Run run) {
        RunReader.History history = runs.find(run.name(), run.key());
        return history != null
                && history.records().stream()
                        .anyMatch(each ->
                                each.kind().equals("PATCH") && each.name().equals("patch " + withoutPatch));
    }

    /** Returns the fields of the run, followed by those of its situation. */
    private static Map<String, @Nullable Object> fields(Summary summary) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(Json.components(summary.run()));
        fields.putAll(Json.components(summary));
        fields.remove("run");
        return fields;
    }

    private static Map<String, @Nullable Object> fields(Detail record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(Json.components(record.entry()));
        fields.put("message", record.message());
        fields.put("trace", record.trace());
        return fields;
    }

    /** Shows a run, and returns whether it is blocked. */
    private boolean show(RunReader runs, Report stored, PrintWriter out) {
        UnaryOperator<String> mask = new TraceSecrets(stored.records())::mask;
        Report report = json ? stored : masked(stored, mask);
        Run run = report.summary().run();
        List<RunReader.Unread> unread = runs.unread(run.name(), run.key());
        List<Summary> children = RunTexts.awaitedChildren(runs, stored);
        String published = Operations.published(report);
        List<Recorded> values = withValues ? runs.values(run.name(), run.key()) : List.of();
        List<Pending> pending = withValues ? runs.pending(run.name(), run.key(), true) : List.of();
        Map<String, String> commands = run.state() == RunState.BLOCKED ? commands(stored) : Map.of();
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("run", fields(report.summary()));
            all.put(
                    "records",
                    report.records().stream().map(RunsCommand::fields).toList());
            all.put("unread", unread);
            if (withValues) {
                RunStore.Address to = new RunStore.Address(run.name(), run.key());
                all.put(
                        "unread",
                        pending.stream()
                                .map(each -> RunValues.fields(to, each, true))
                                .toList());
                all.put("values", values.stream().map(RunValues::fields).toList());
            }
            if (published != null) {
                all.put("published", published);
            }
            if (!commands.isEmpty()) {
                all.put("commands", commands);
            }
            if (!children.isEmpty()) {
                all.put("awaited", children.stream().map(RunsCommand::fields).toList());
            }
            out.println(Json.of(all));
        } else {
            out.println(headline(report.summary(), mask));
            if (!run.tenant().isEmpty()) {
                out.println("Tenant: " + Texts.plain(run.tenant()));
            }
            children.forEach(each -> out.println("Awaited child: " + headline(each, mask)));
            if (published != null) {
                out.println("Published: " + Texts.plain(published));
            }
            printRecords(report.records(), out);
            printUnread(unread, out);
            if (withValues) {
                RunValues.printAll(run.name(), values, pending, out);
            }
            Path folder = commands.isEmpty() || store.pid() != null
                    ? null
                    : store.place().pathIfAny();
            if (folder != null && FolderOwner.pid(folder) == null) {
                out.printf("%nStart the application before you run a command.%n");
            }
            commands.forEach((label, command) -> out.printf("%n%s:%n    %s%n", Texts.plain(label), command));
        }
        return run.state() == RunState.BLOCKED;
    }

    /** Returns the command lines that apply to a run, by their labels. */
    private Map<String, String> commands(Report report) {
        Long pid = store.pid();
        String prefix = pid != null
                ? RunTexts.commandPrefix(pid, storeName)
                : RunTexts.commandPrefix(store.place(), store.forCommand());
        Map<String, String> commands = new LinkedHashMap<>();
        report.remedies().forEach(each -> commands.put(each.label(), Remedies.command(prefix, each)));
        return commands;
    }

    private static Report masked(Report report, UnaryOperator<String> mask) {
        return new Report(
                report.summary(),
                report.records().stream()
                        .map(each -> new Detail(each.entry(), mask.apply(each.message()), mask.apply(each.trace())))
                        .toList(),
                /* remedies= */ List.of());
    }

    private static String headline(Summary summary, UnaryOperator<String> mask) {
        Run run = summary.run();
        String detail = detail(summary, mask);
        return RunTexts.label(run.name(), run.key()) + ", version " + run.version() + ", " + word(run.state())
                + (detail.isEmpty() ? "" : ": " + detail);
    }

    /** Prints the records of a run, followed by the latest stack trace. */
    private static void printRecords(List<Detail> records, PrintWriter out) {
        Table table = new Table("TIME", "RECORD", ">STEP", "NAME", ">ATTEMPT", "EXCEPTION");
        String trace = "";
        for (Detail record : records) {
            Entry each = record.entry();
            boolean isNote = each.kind().equals("PATCH");
            String exception = each.error()
                    + (each.error().isEmpty() || record.message().isEmpty() ? "" : ": " + record.message());
            table.add(
                    time(each.time()),
                    RunViews.word(each),
                    each.position() < 0 && !isNote ? "undo " + -each.position() : count(Math.max(0, each.position())),
                    RunViews.isStartOfChild(each)
                            ? RunTexts.label(each.name().substring(RunStore.CHILD_START.length()), record.message())
                            : Texts.cut(Texts.plain(each.name()), NAME_COLUMNS),
                    count(each.attempt()),
                    Texts.cut(Texts.plain(exception), REASON_COLUMNS));
            trace = record.trace().isEmpty() ? trace : record.trace();
        }
        table.print(out);
        if (!trace.isEmpty()) {
            out.println();
            trace.lines().forEach(line -> out.println(Texts.plain(line.replace("\t", "    "))));
        }
    }

    private static void printUnread(List<RunReader.Unread> unread, PrintWriter out) {
        if (!unread.isEmpty()) {
            Table table = new Table("SENT", "UNREAD MESSAGE");
            unread.forEach(each -> table.add(time(each.sent()), Texts.plain(each.name())));
            out.println();
            table.print(out);
        }
    }

    private static String detail(Summary summary, UnaryOperator<String> mask) {
        // Masks only the message, because "TokenException: expired" would look like the assignment of a secret.
        String message = summary.message();
        return Texts.plain(RunTexts.detail(summary, RunsCommand::time).replace(message, mask.apply(message)));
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
