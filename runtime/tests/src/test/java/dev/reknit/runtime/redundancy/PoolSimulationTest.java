package dev.reknit.runtime.redundancy;

import static dev.reknit.runtime.store.Mutation.SKIPPED;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.Mutant;
import dev.reknit.runtime.store.Mutation;
import dev.reknit.runtime.store.Mutation.Effect;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The guarantees of a pool hold under any faults of its instances. Seeded defects are detected. */
class PoolSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 2_500 : 300;

    /** Skips the call, and yields null. */
    private static final Effect NULL = (code, call) -> {
        SKIPPED.write(code, call);
        code.visitInsn(Opcodes.ACONST_NULL);
    };

    /** Makes the call, and replaces its result with 1.0. */
    private static final Effect ONE = (code, call) -> {
        call.write(code);
        code.visitInsn(Opcodes.POP2);
        code.visitInsn(Opcodes.DCONST_1);
    };

    private record Defect(String name, Mutation mutation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Defect defect(String name, String type, String method, String called, Effect effect) {
        return new Defect(name, new Mutation(type, method, Set.of(called), effect));
    }

    static final List<Defect> DEFECTS = List.of(
            defect("ejected instances get calls", "OutlierDetector", "isKeptAway", "keptAway", SKIPPED),
            defect("instances that hang are waited for", "ConcurrentCall$Attempt", "begin", "limit", SKIPPED),
            defect("one vote is a majority", "Election", "ask", "totalWeight", ONE),
            defect("wrong results are not noticed", "Failover", "assess", "wrong", NULL),
            defect("after a failure the call is given up", "ConcurrentCall", "failOver", "next", NULL));

    @Test
    @Tag("integration")
    void instancesFailHangOrReturnWrongResults_guaranteesHold() {
        PoolSimulation.run(Long.getLong("reknit.seed", System.nanoTime()), SEEDS);
    }

    @ParameterizedTest
    @FieldSource("DEFECTS")
    void seededDefect_isDetected(Defect defect) {
        Mutant mutant = new Mutant(List.of(defect.mutation()));
        assertThatThrownBy(() -> mutant.run(PoolSimulation.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("seed ")
                .hasMessageNotContaining("there is nothing to change");
    }
}
