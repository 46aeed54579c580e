package dev.reknit.runtime.reliability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.reliability.Estimate.Range;
import dev.reknit.runtime.view.Json;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Estimates of reliability and their confidence bounds, against published values and simulations, and their reports.
 */
class EstimateTest {
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    /** Returns an estimate at a confidence level of 90 %. */
    private static Estimate estimate(long failures, long upNanos, long repairs, long downNanos) {
        return new Lifetimes("x", failures, upNanos, repairs, downNanos, 0, 0).estimate(0.9);
    }

    /** The expected values come from published tables of the distribution. */
    @Test
    void quantiles_matchThePublishedTables() {
        assertThat(ChiSquare.quantile(0.95, 2)).isCloseTo(5.991, within(0.0005));
        assertThat(ChiSquare.quantile(0.05, 10)).isCloseTo(3.940, within(0.0005));
        assertThat(ChiSquare.quantile(0.95, 10)).isCloseTo(18.307, within(0.0005));
        assertThat(ChiSquare.quantile(0.975, 20)).isCloseTo(34.170, within(0.0005));
        assertThat(ChiSquare.quantile(0.5, 100)).isCloseTo(99.334, within(0.0005));
        assertThat(ChiSquare.quantile(0.95, 20_000)).isBetween(20_300.0, 20_350.0);
    }

    /** The factors for two failures and 90 % in the NIST handbook, section 8.4.5.1, are 0.3177 and 5.6281. */
    @Test
    void twoFailures_haveTheBoundsOfTheHandbook() {
        Estimate estimate = estimate(2, 800 * HOUR, 0, 0);
        Range mtbf = estimate.hoursBetweenFailures();
        assertThat(mtbf.value()).isCloseTo(400, within(1e-9));
        assertThat(mtbf.low()).isCloseTo(400 * 0.3177, within(0.05));
        assertThat(mtbf.high()).isCloseTo(400 * 5.6281, within(0.1));
        assertThat(estimate.isSignificant()).isFalse();
        assertThat(estimate.isTelling()).isFalse();
        assertThat(estimate.reliability(400).value()).isCloseTo(Math.exp(-1), within(1e-9));
    }

    @Test
    void noFailure_hasALowerBoundOnly() {
        Estimate estimate = estimate(0, 100 * HOUR, 0, 0);
        assertThat(estimate.hoursBetweenFailures().low()).isCloseTo(100 / 2.9957, within(0.01));
        assertThat(estimate.hoursBetweenFailures().value()).isInfinite();
        assertThat(estimate.availability().value()).isEqualTo(1);
    }

    @Test
    void structures_matchTheTextbookFormulas() {
        assertThat(Structure.series(0.9, 0.8)).isCloseTo(0.72, within(1e-12));
        assertThat(Structure.parallel(0.9, 0.8)).isCloseTo(0.98, within(1e-12));
        // Triple modular redundancy: 3R² - 2R³.
        assertThat(Structure.atLeast(2, 0.9, 0.9, 0.9)).isCloseTo(0.972, within(1e-12));
        assertThat(Structure.atLeast(0, 0.1)).isCloseTo(1, within(1e-12));
    }

    /**
     * Systems with known rates fail and are repaired at random; the bounds must contain the true rate at their
     * confidence level.
     */
    @Test
    void simulatedSystems_areWithinTheirBounds() {
        Random random = new Random(25);
        int runs = 1_000;
        int mtbfHeld = 0;
        int availabilityHeld = 0;
        for (int run = 0; run < runs; run++) {
            AvailabilityHistory line = new AvailabilityHistory(0);
            long now = 0;
            while (now < 1_000 * HOUR) {
                now += exponential(random, 100);
                line.fails(Math.min(now, 1_000 * HOUR));
                now += exponential(random, 5);
                if (now < 1_000 * HOUR) {
                    line.works(now);
                }
            }
            Estimate estimate = Lifetimes.of("x", line.seen(1_000 * HOUR, AvailabilityHistory.EVER), 0, 0)
                    .estimate(0.9);
            mtbfHeld += holds(estimate.hoursBetweenFailures(), 100) ? 1 : 0;
            availabilityHeld += holds(estimate.availability(), 100 / 105.0) ? 1 : 0;
        }
        assertThat(mtbfHeld).isBetween(870, 970);
        assertThat(availabilityHeld).isGreaterThan(870);
    }

    private static boolean holds(Range range, double truth) {
        return range.low() <= truth && truth <= range.high();
    }

    private static long exponential(Random random, double meanHours) {
        return (long) (-Math.log(1 - random.nextDouble()) * meanHours * HOUR);
    }

    @Test
    void plot_isAnImageWithTheConfidenceBand() throws Exception {
        String svg = ReliabilityPlot.svg(new Lifetimes("Map<a>.b", 2, 800 * HOUR, 2, HOUR, 0, 0).estimate(0.9), 1_000);
        var document = javax.xml.parsers.DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new java.io.ByteArrayInputStream(svg.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
        assertThat(document.getElementsByTagName("path").getLength()).isEqualTo(2);
        assertThat(document.getElementsByTagName("text").item(0).getTextContent())
                .startsWith("Map<a>.b");
        assertThat(svg).contains("too few failures for an estimate");
    }

    @Test
    void report_showsTheActualAndTheAchievableAvailabilityOfAPool() {
        ReliabilityReport report = new ReliabilityReport(
                List.of(
                        new Lifetimes("Downloads.mirror", 0, 1_000 * HOUR, 0, 0, 2, 1),
                        new Lifetimes("Downloads.mirror/north", 9, 900 * HOUR, 9, 100 * HOUR, 0, 0),
                        new Lifetimes("Downloads.mirror/south", 4, 800 * HOUR, 4, 200 * HOUR, 0, 0),
                        new Lifetimes("Downloads.fetch", 5, 1_000 * HOUR, 0, 0, 0, 0)),
                0.9,
                24);
        assertThat(report.text().lines())
                .containsExactly(
                        "SUBJECT                 FAILURES    MTBF       90 % BETWEEN    MTTR  AVAILABLE  EXPECTED  R(24.0 h)",
                        "Downloads.mirror *             0       ∞       13.9 d and ∞       -   100.00 %   98.00 %   100.00 %",
                        "Downloads.mirror/north         9  4.17 d  2.39 d and 7.99 d  11.1 h    90.00 %              78.66 %",
                        "Downloads.mirror/south         4  8.33 d  3.64 d and 24.4 d  2.08 d    80.00 %              88.69 %",
                        "Downloads.fetch                5  8.33 d  3.96 d and 21.1 d       -          -              88.69 %",
                        "* Fewer than three failures: only the bounds are meaningful.");
        assertThat(Json.of(report.values())).contains("\"hoursBetweenFailures\":{\"low\":333.8");
    }

    @Test
    void times_useAFittingUnit() {
        assertThat(ReliabilityPlot.time(1 / 3600.0)).isEqualTo("1.00 s");
        assertThat(ReliabilityPlot.time(0.5)).isEqualTo("30.0 min");
        assertThat(ReliabilityPlot.time(12)).isEqualTo("12.0 h");
        assertThat(ReliabilityPlot.time(240)).isEqualTo("10.0 d");
    }

    @Test
    void billionFailures_haveTheBoundsOfTheNormalDistribution() {
        assertThat((ChiSquare.quantile(0.95, 2_000_000_000L) - 2e9) / Math.sqrt(4e9))
                .isBetween(1.644, 1.646);
    }

    @Test
    void windows_matchAPerSecondCount() {
        long second = HOUR / 3_600;
        Random random = new Random(7);
        AvailabilityHistory line = new AvailabilityHistory(0);
        BitSet down = new BitSet();
        for (int now = 0; now < 200_000; now++) {
            if (now % 600 == 0) {
                int window = 60 * (1 + random.nextInt(1_440));
                assertThat(line.seen(now * second, window * second).downNanos())
                        .isEqualTo(down.get(Math.max(0, now - window), now).cardinality() * second);
            }
            down.set(now, line.isDown() ^ random.nextInt(200) == 0);
            if (down.get(now)) {
                line.fails(now * second);
            } else {
                line.works(now * second);
            }
        }
    }

    @Test
    void report_showsAllNines() {
        Lifetimes seen =
                Lifetimes.of("pool", new AvailabilityHistory.Tally(3, 99_999_000_000_000L, 3, 1_000_000_000L), 0, 0);
        assertThat(new ReliabilityReport(List.of(seen), 0.999, 1).text()).contains("99.9 % BETWEEN", "99.999 %");
    }
}
