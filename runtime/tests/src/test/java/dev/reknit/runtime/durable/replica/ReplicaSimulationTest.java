package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.Mutant;
import dev.reknit.runtime.store.Mutation;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Under any replica faults, results are correct and acknowledged changes survive. Seeded defects are detected. */
@Tag("integration")
class ReplicaSimulationTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");

    @Test
    void replicasFailOrReturnWrongResults_guaranteesHold() {
        ReplicaSimulation.run(
                Long.getLong("reknit.seed", System.nanoTime()), Integer.getInteger("reknit.seeds", SLOW ? 2_500 : 10));
    }

    @Test
    void checkpointOfAFormerPrimaryIsRolledBack_rollbackRecordAppliesToTheObject() {
        ReplicaSimulation.run(1952, 1);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "changes from outside are not noticed, UnsavedState, changedOutside, markDiverged",
        "a standby keeps a call that was taken back, ReplicaCall$RepeatedUndo, undo, markDiverged",
        "a standby that has missed a change is trusted, ReplicaSet, findStrays, fallBehind",
        "a successor builds on the numbers of another, ReplicaCall, promote, succeed"
    })
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void seededDefect_isDetected(String name, String type, String method, String called) {
        Mutant mutant = new Mutant(List.of(new Mutation(type, method, Set.of(called), Mutation.SKIPPED)));

        assertThatThrownBy(() -> mutant.run(ReplicaSimulation.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("seed ");
    }
}
