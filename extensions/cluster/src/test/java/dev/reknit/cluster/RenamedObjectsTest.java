package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.file.Path;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replicated objects cannot be renamed, and must not seem to be absent after such an update. */
@Timeout(300)
@Tag("integration")
class RenamedObjectsTest {
    @Test
    void objectUnderAFormerName_isFound_andRejectsCallsWithTheRemedy(@TempDir Path folder) throws Exception {
        try (TestCluster cluster =
                new TestCluster(folder, TestMember.members("a", "b", "c"), each -> each.set("electionTimeout", "3s"))) {
            cluster.startAll();
            cluster.member("a").make(IntUnaryOperator.class, "OldTally", "ann").applyAsInt(5);
            TestMember updated = cluster.member("b");
            Class<?> type = updated.type("RenamedTally");

            assertThat(updated.in(() -> Checkpoints.find(type, "bob"))).isEmpty();
            Object found = updated.in(() -> Checkpoints.find(type, "ann")).orElseThrow();
            assertThatThrownBy(() -> ((IntUnaryOperator) found).applyAsInt(1))
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("@Checkpointed(name = \"tally\")");
            assertThatThrownBy(() -> type.getMethod("sum").invoke(found))
                    .hasCauseInstanceOf(StateRecoveryException.class);

            // Nor does a member load a state whose field it has renamed without saying so.
            assertThatThrownBy(() -> cluster.member("c")
                            .make(IntUnaryOperator.class, "CarelessTally", "ann")
                            .applyAsInt(1))
                    .hasStackTraceContaining("@FormerNames(\"sum\")");

            // Nor one to which it would add a value of its own.
            assertThatThrownBy(() -> updated.make(IntUnaryOperator.class, "StampedTally", "ann")
                            .applyAsInt(1))
                    .hasStackTraceContaining("StampedTally.created reads a clock");
        }
    }
}
