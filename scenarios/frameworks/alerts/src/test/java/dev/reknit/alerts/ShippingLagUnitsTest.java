package dev.reknit.alerts;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The alert and the dashboard read the shipping lag as Micrometer exports it, and as OpenTelemetry does. */
@Tag("integration")
@EnabledIf("dev.reknit.alerts.Promtool#isExpected")
class ShippingLagUnitsTest {
    @ParameterizedTest
    @CsvSource({"seconds, 59, 61", "nanoseconds, 59000000000, 61000000000"})
    void lagAboveAMinute_fires_andIsPlottedInSeconds(String unit, long below, long above, @TempDir Path folder)
            throws Exception {
        String panel = Pattern.compile("\"expr\": (\".*ship_lag.*\")")
                .matcher(Files.readString(ScrapedApplication.RULES.resolveSibling("grafana-dashboard.json")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String test = """
                rule_files: ['%1$s']
                tests:
                  - interval: 1m
                    input_series:
                      - {series: 'ft_store_ship_lag_%2$s{store="near"}', values: '%3$d+0x10'}
                      - {series: 'ft_store_ship_lag_%2$s{store="far"}', values: '%4$d+0x10'}
                    promql_expr_test:
                      - expr: max by (alertname, store) (ALERTS{alertstate="firing"})
                        eval_time: 10m
                        exp_samples: [{labels: '{alertname="ReknitShippingLags", store="far"}', value: 1}]
                      - expr: %5$s
                        eval_time: 10m
                        exp_samples: [{labels: '{store="near"}', value: 59}, {labels: '{store="far"}', value: 61}]
                """.formatted(ScrapedApplication.RULES, unit, below, above, panel);

        assertThatCode(() -> Promtool.test(folder, test)).doesNotThrowAnyException();
    }
}
