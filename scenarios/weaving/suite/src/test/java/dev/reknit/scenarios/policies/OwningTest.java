package dev.reknit.scenarios.policies;

import static dev.reknit.testkit.Rollbacks.assertRollsBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** A class that owns its state is restored whole in each way of weaving. */
class OwningTest {
    private final Owning owning = new Owning();

    @Test
    void writeOfAnAwaitedTask_isUndone() {
        owning.count(1);

        assertThatThrownBy(() -> owning.count(-5)).hasMessage("negative");

        assertThat(owning.total()).isEqualTo(1);
    }

    @Test
    void assertionOfTheTestkit_failsAndRestoresTheCall() {
        assertRollsBack(() -> owning.count(1));

        assertThat(owning.total()).isZero();
    }
}
