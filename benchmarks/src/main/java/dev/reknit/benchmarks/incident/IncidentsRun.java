package dev.reknit.benchmarks.incident;

import dev.reknit.benchmarks.incident.Incident.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Runs each {@link Contender} through each {@link Incident} and {@link Situation}, and prints Markdown tables. See
 * {@code incidents.sh}.
 */
public final class IncidentsRun {
    private static final Map<String, String> DEFAULTS = Map.of(
            "rates",
            "200,2,2000",
            "clients",
            "1,10",
            "incidents",
            ".*",
            "guards",
            ".*",
            "http",
            "false",
            "seed",
            "1",
            "plot",
            "");

    private static final String BEGIN = "<!-- figures of the plot: written by benchmarks/incidents.sh -->";
    private static final String END = "<!-- end of figures of the plot -->";

    private final Map<String, String> options = new HashMap<>(DEFAULTS);

    private IncidentsRun(String[] arguments) {
        for (String each : arguments) {
            String[] pair = each.split("=", 2);
            if (pair.length < 2 || options.put(pair[0], pair[1]) == null) {
                throw new IllegalArgumentException("Unknown option " + each + "; the defaults are " + DEFAULTS);
            }
        }
    }

    /** Takes options of the form {@code name=value}. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length == 1 && arguments[0].startsWith("page=")) {
            new IncidentsRun(new String[0]).update(Path.of(arguments[0].substring("page=".length())));
        } else {
            new IncidentsRun(arguments).run();
        }
    }

    /** Writes the dot plot beside a page, and its figures into the page. */
    private void update(Path page) throws IOException {
        String text = Files.readString(page);
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IOException(page + " has no place for the figures; add the lines " + BEGIN + " and " + END);
        }
        Traffic traffic = Traffic.of(200, 1);
        var rows = measureAll(Incident.standard(traffic), IncidentsRun::contenders);
        String figures = table("% answered", rows, Incident::name, Outcomes::answered, "%.0f")
                .replaceAll("@\\w+", "`$0`");
        Files.writeString(page, text.substring(0, begin) + BEGIN + "\n\n" + figures + text.substring(end));
        Files.writeString(page.resolveSibling("answered.svg"), DotPlot.of(rows));
    }

    private static Map<String, Function<Client, Endpoint>> contenders(Traffic traffic) {
        Map<String, Function<Client, Endpoint>> guards = new LinkedHashMap<>();
        for (Contender each : Contender.values()) {
            guards.put(each.title, client -> each.guard(client, traffic));
        }
        return guards;
    }

    private void run() throws IOException {
        for (String rate : option("rates").split(",", -1)) {
            for (String clients : option("clients").split(",", -1)) {
                Traffic traffic = Traffic.of(Integer.parseInt(rate), Integer.parseInt(clients));
                compare(
                        rate + " calls a second, clients: " + clients,
                        Incident.standard(traffic),
                        IncidentsRun::contenders,
                        Incident::possible);
            }
        }
        Traffic traffic = Traffic.of(200, 1);
        compare("A pool of five, 200 calls a second", Pools.incidents(traffic), Pools::guards, any -> 100);
        if (!Boolean.parseBoolean(option("http"))) {
            compare("Request handlers, 100 calls a second", Situation.handlers());
            compare("Batches", Situation.batches());
        }
    }

    private void compare(String title, List<Situation> situations) {
        Map<String, Application.Guards> guards = new LinkedHashMap<>();
        for (Contender each : Contender.values()) {
            guards.put(each.title, Application.guards(each));
            if (each == Contender.RESILIENT) {
                guards.put("guide's form", Application::asInTheGuide);
            }
        }
        long seed = Long.parseLong(option("seed"));
        Map<Situation, Map<String, Application.Result>> rows = new LinkedHashMap<>();
        for (Situation situation : situations) {
            guards.forEach((name, guard) -> {
                if (situation.name().matches(option("incidents")) && name.matches(option("guards"))) {
                    rows.computeIfAbsent(situation, any -> new LinkedHashMap<>())
                            .put(name, Application.run(situation, guard, seed));
                }
            });
        }
        if (!rows.isEmpty()) {
            System.out.println("## " + title + "\n");
            System.out.print(
                    table("% of good calls answered", rows, Situation::name, Application.Result::answered, "%.1f"));
            System.out.print(table("requests for 100 calls", rows, Situation::name, Application.Result::load, "%.0f"));
            System.out.print(table(
                    "% of unrelated requests served", rows, Situation::name, Application.Result::unrelated, "%.0f"));
            System.out.print(table("seconds", rows, Situation::name, Application.Result::seconds, "%,.0f"));
        }
    }

    private void compare(
            String title,
            List<Incident> incidents,
            Function<Traffic, Map<String, Function<Client, Endpoint>>> guards,
            ToDoubleFunction<Incident> possible)
            throws IOException {
        var rows = measureAll(incidents, guards);
        if (rows.isEmpty()) {
            return;
        }
        System.out.println("## " + title + "\n");
        System.out.print(table(
                "% answered (possible)",
                rows,
                each -> each.name() + " (" + Math.round(possible.applyAsDouble(each)) + ")",
                Outcomes::answered,
                "%.0f"));
        System.out.print(table("99th percentile, ms", rows, Incident::name, Outcomes::p99Millis, "%,.0f"));
        System.out.print(table("requests for 100 calls", rows, Incident::name, Outcomes::load, "%.0f"));
        System.out.print(table("seconds to recover", rows, Incident::name, Outcomes::recoverySeconds, "%.1f"));
        if (!option("plot").isEmpty()) {
            var first = rows.entrySet().iterator().next();
            Files.writeString(Path.of(option("plot")), TimePlot.of(first.getKey(), first.getValue()));
        }
    }

    private Map<Incident, Map<String, Outcomes>> measureAll(
            List<Incident> incidents, Function<Traffic, Map<String, Function<Client, Endpoint>>> guards) {
        Map<Incident, Map<String, Outcomes>> rows = new LinkedHashMap<>();
        for (Incident incident : incidents) {
            guards.apply(incident.traffic()).forEach((name, guard) -> {
                if (incident.name().matches(option("incidents")) && name.matches(option("guards"))) {
                    rows.computeIfAbsent(incident, any -> new LinkedHashMap<>()).put(name, measure(incident, guard));
                }
            });
        }
        return rows;
    }

    private Outcomes measure(Incident incident, Function<Client, Endpoint> guard) {
        long seed = Long.parseLong(option("seed"));
        return Boolean.parseBoolean(option("http"))
                ? Trial.overHttp(incident, guard, seed)
                : Trial.inVirtualTime(incident, guard, seed);
    }

    private static <R, C> String table(
            String title,
            Map<R, Map<String, C>> rows,
            Function<R, String> label,
            ToDoubleFunction<C> figure,
            String format) {
        StringBuilder body = new StringBuilder();
        rows.forEach((incident, row) -> {
            List<String> cells = row.values().stream()
                    .map(figure::applyAsDouble)
                    .map(value -> value.isNaN() ? "" : String.format(Locale.ROOT, format, value))
                    .toList();
            if (!cells.stream().allMatch(String::isEmpty)) {
                body.append("| " + label.apply(incident) + " | " + String.join(" | ", cells) + " |\n");
            }
        });
        var columns = rows.values().iterator().next().keySet();
        String header =
                "| " + title + " | " + String.join(" | ", columns) + " |\n|---|" + "--:|".repeat(columns.size());
        return body.isEmpty() ? "" : header + "\n" + body + "\n";
    }

    private String option(String name) {
        return options.getOrDefault(name, "");
    }
}
