package dev.reknit.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.metrics.MeterType.Unit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table in docs/reference/metrics.md matches the code. */
class MetricsDocumentTest {
    private final Metrics metrics = new Metrics(() -> {}, (listener, failure) -> {});

    @Test
    void table_hasEachMeterWithItsTagsAndTheirValues() throws IOException {
        Map<String, List<String>> table = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of("..", "..", "docs", "reference", "metrics.md"))) {
            // The gauges of workflows belong to an extension, and have a table of their own.
            if (line.startsWith("| `ft.") && !line.startsWith("| `ft.workflow.")) {
                String[] cells = line.split(" *\\| *", -1);
                String tags = Arrays.stream(cells[4].split("; "))
                        .map(each -> new TreeSet<>(Arrays.asList(each.split(" = |, "))).toString())
                        .collect(Collectors.joining(";"));
                table.put(cells[1], List.of(cells[2], cells[3], tags));
            }
        }
        assertThat(table).isEqualTo(code());
    }

    private Map<String, List<String>> code() {
        List<Object> held = everything();
        Map<String, List<String>> code = new TreeMap<>();
        for (MeterType each : Catalogue.all()) {
            String unit = each.unit() == Unit.NANOSECONDS ? "ns" : "";
            String tags = each.tags().stream().map(tag -> tag(each, tag)).collect(Collectors.joining(";"));
            String kind = each.kind().name().toLowerCase(Locale.ROOT);
            code.put("`" + each.name() + "`", List.of(kind, unit, tags));
        }
        assertThat(held).isNotEmpty();
        return code;
    }

    /** A tag and its values, sorted; the first, and the id of a member, have any value. */
    private String tag(MeterType type, String tag) {
        Set<String> found = new TreeSet<>();
        found.add("`" + tag + "`");
        if (!tag.equals(type.tags().get(0)) && !tag.equals("member")) {
            metrics.meters().stream()
                    .filter(each -> each.type().equals(type))
                    .forEach(each -> found.add("`" + each.tags().get(tag) + "`"));
        }
        return found.toString();
    }

    /** All meters that policies create. They are retained here, because the registry does not retain them. */
    private List<Object> everything() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        metrics.show(set);
        List<Function<MeterSet, Object>> all = List.of(
                each -> new InvocationMeters(each, false),
                each -> new InvocationMeters(each, true),
                RetryMeters::new,
                TimeoutMeters::new,
                each -> new BreakerMeters(each, () -> null, () -> 0, () -> 0, () -> 0),
                each -> new BulkheadMeters(each, () -> 0, () -> 0),
                RateLimitMeters::new,
                HedgeMeters::new,
                RedundantMeters::new,
                LockMeters::new,
                each -> pool(each),
                _ -> new MemberMeters(metrics, "a.B.pool", "first", () -> 0),
                each -> new BackupMeters(metrics, "default", () -> 0),
                each -> ClusterMeters.of(metrics, "default", any -> 0),
                each -> new StoreMeters(metrics, "default", () -> 0, () -> 0, () -> 0),
                each -> new BudgetMeters(metrics, "shared"),
                each -> new AtomicMeters(metrics, "a.B.c", () -> 0),
                each -> new RecoveredMeters(metrics, "default"));
        return all.stream().map(each -> List.of(set, each.apply(set))).collect(Collectors.toList());
    }

    /** The meters of a field's pool. */
    private static MeterSet pool(MeterSet set) {
        set.gauge(Catalogue.INSTANCES, () -> 0, "inUse");
        set.gauge(Catalogue.INSTANCES, () -> 0, "ejected");
        for (String fault : List.of("threw", "wrong", "hung", "dissented")) {
            set.counter(Catalogue.FAULTS, fault);
        }
        Outages.show(set, () -> AvailabilityHistory.Tally.NONE);
        return set;
    }
}
