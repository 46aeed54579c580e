package dev.reknit.costs;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.reknit.costs.CostBuild.Cost;
import dev.reknit.costs.CostBuild.Mode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A call costs what it changes, whatever the size of the state, and an item costs the same in a longer call. */
@Tag("integration")
class AllocationGrowthTest {
    @ParameterizedTest
    @EnumSource(names = {"CHECKPOINTED", "DURABLE"})
    void tenTimesTheSize_allocatesAtMostTwiceAsMuchForEachItem(Mode mode, @TempDir Path folder) throws Exception {
        List<CostProgram> programs = Stream.of(CostProgram.values())
                .filter(each -> mode != Mode.DURABLE || each.canBeDurable())
                .toList();
        CostBuild build = new CostBuild(folder, mode);

        Map<CostProgram, Cost> small = build.measure(programs, 1, /* millis= */ 0);
        Map<CostProgram, Cost> large = build.measure(programs, 10, /* millis= */ 0);

        assertSoftly(softly -> small.forEach((program, cost) -> softly.assertThat(
                        Objects.requireNonNull(large.get(program)).bytes())
                .as("bytes for an item of %s", program)
                .isLessThanOrEqualTo(2 * cost.bytes())));
    }
}
