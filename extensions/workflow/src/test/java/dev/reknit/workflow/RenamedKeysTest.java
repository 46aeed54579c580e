package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.StateRecoveryException;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import org.junit.jupiter.api.Test;

/** A renamed constant of a workflow's key does not repeat its run. */
@ReknitTest
class RenamedKeysTest {
    enum Region {
        NORTH,
        SOUTH
    }

    enum Renamed {
        NORD,
        SOUTH
    }

    static final class Before {
        @Workflow(name = "open")
        void open(@Key Region region) {}
    }

    static final class After {
        @Workflow(name = "open")
        void open(@Key Renamed region) {}
    }

    @Test
    void renamedConstant_isRefused_untilItsLossIsAccepted(Environment environment) {
        Before before = new Before();
        try (Workflows.Serving _ = Workflows.serve(before)) {
            before.open(Region.NORTH);
        }

        assertThatThrownBy(() -> Workflows.serve(new After()))
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContainingAll("[NORTH]", "reknit.store.default.acceptLoss = open");

        environment.configuration().set("reknit.store.default.acceptLoss", "open");
        try (Workflows.Serving _ = Workflows.serve(new After())) {
            assertThat(Workflows.find("open", Renamed.NORD)).isEmpty();
        }
    }
}
