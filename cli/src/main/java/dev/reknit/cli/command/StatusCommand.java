package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.text.Table;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code reknit status PID}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Shows the status of a running application: guarded methods, breakers, limits, pools and"
                    + " durable objects.",
            "Exits with 1 if one of its stores has failed."
        })
public final class StatusCommand implements Callable<Integer> {
    /** The attributes that are shown of each type of bean. */
    private static final Map<String, List<String>> POLICIES = new LinkedHashMap<>();

    static {
        POLICIES.put("Method", List.of("Policies", "Returned", "Thrown", "Retries", "Fallbacks"));
        POLICIES.put(
                "CircuitBreaker", List.of("State", "WindowFailures", "WindowCalls", "Failures", "Rejected", "Opened"));
        POLICIES.put("Bulkhead", List.of("Limit", "Running", "Waiting", "Accepted", "Rejected"));
        POLICIES.put("RateLimit", List.of("Description", "Accepted", "Rejected"));
        POLICIES.put("Pool", List.of("InUse", "Ejected", "Members"));
        POLICIES.put(
                "Atomic", List.of("Committed", "RolledBack", "InDoubt", "Objects", "Waits", "Timeouts", "Deadlocks"));
    }

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "PID", converter = ProcessId.class, description = "The process id.")
    private long pid;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    static final class ProcessId implements ITypeConverter<Long> {
        @Override
        public Long convert(String value) {
            try {
                return Long.valueOf(value);
            } catch (NumberFormatException other) {
                throw new TypeConversionException("'" + value + "' is not a process id. Name a running application,"
                        + " as jcmd lists it, or read a store with: reknit list FOLDER");
            }
        }
    }

    @Override
    public Integer call() throws IOException {
        try (LiveProcess process = LiveProcess.of(pid)) {
            Map<String, StoreMXBean> stores = process.storesIfAny();
            String program = process.program();
            if (stores.isEmpty() && program.isEmpty()) {
                throw new CannotException("Process " + pid
                        + " has no method that Reknit guards, and no store of durable objects open. Methods appear"
                        + " half a second after the first one needs its policies, and never with"
                        + " -Dreknit/jmx/enabled=false.");
            }
            PrintWriter out = spec.commandLine().getOut();
            if (json) {
                Map<String, Object> map = new LinkedHashMap<>();
                stores.forEach((name, store) -> map.put(name, asMap(store)));
                Map<String, Object> all = new LinkedHashMap<>(Map.of("stores", map));
                if (!program.isEmpty()) {
                    all.put("countingSuccesses", countsSuccesses(process));
                }
                String own = Json.of(all);
                out.println(program.isEmpty() ? own : withProgram(own, program));
            } else {
                for (Map.Entry<String, List<String>> each : POLICIES.entrySet()) {
                    print(process, each.getKey(), each.getValue(), out);
                }
                if (!countsSuccesses(process) && !process.beans("Method").isEmpty()) {
                    out.println("Calls that succeed at once are not counted, since no metrics reader is active.");
                }
                stores.forEach((name, store) -> print(name, store, out));
            }
            return stores.values().stream().anyMatch(StoreMXBean::isEnded) ? ExitCode.FOUND : 0;
        }
    }

    private static boolean countsSuccesses(LiveProcess process) throws IOException {
        return !process.beans("Runtime", "CountingSuccesses").containsValue(List.of("false"));
    }

    /** Adds the entry {@code program} to a JSON object. */
    private static String withProgram(String object, String program) {
        return object.substring(0, object.length() - 1) + ",\"program\":" + program + "}";
    }

    private static void print(LiveProcess process, String type, List<String> attributes, PrintWriter out)
            throws IOException {
        Map<String, List<String>> beans = process.beans(type, attributes.toArray(String[]::new));
        if (beans.isEmpty()) {
            return;
        }
        List<String> columns = new ArrayList<>(List.of(type.toUpperCase(Locale.ROOT)));
        attributes.forEach(each -> columns.add(each.toUpperCase(Locale.ROOT)));
        Table table = new Table(columns.toArray(String[]::new));
        beans.forEach((name, values) -> {
            List<String> cells = new ArrayList<>(List.of(name));
            cells.addAll(values);
            table.add(cells.toArray(String[]::new));
        });
        table.print(out);
        out.println();
    }

    private static void print(String name, StoreMXBean store, PrintWriter out) {
        out.println("Store " + name + " in " + store.getWhere() + (store.isEnded() ? " HAS FAILED" : "")
                + ": durable up to position " + store.getSafePosition() + ", longest pause "
                + store.getLongestPauseNanos() / 1_000 + " µs");
        Table table = new Table("OBJECT", "STATE", ">SINCE CHECKPOINT", ">CHECKPOINTS", ">FAILED", "LAST");
        for (String each : store.getObjects()) {
            Map<String, String> status = store.status(each);
            table.add(
                    each,
                    status.getOrDefault("state", ""),
                    status.getOrDefault("unsaved", ""),
                    status.getOrDefault("checkpoints", ""),
                    status.getOrDefault("failed", ""),
                    status.getOrDefault("last", "-"));
        }
        table.print(out);
    }

    private static Map<String, Object> asMap(StoreMXBean store) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("where", store.getWhere());
        map.put("ended", store.isEnded());
        map.put("safePosition", store.getSafePosition());
        map.put("unsaved", store.getUnsaved());
        map.put("checkpoints", store.getCheckpoints());
        map.put("failedCheckpoints", store.getFailedCheckpoints());
        map.put("longestPauseNanos", store.getLongestPauseNanos());
        Map<String, Object> objects = new LinkedHashMap<>();
        for (String each : store.getObjects()) {
            objects.put(each, new TreeMap<>(store.status(each)));
        }
        map.put("objects", objects);
        return map;
    }
}
