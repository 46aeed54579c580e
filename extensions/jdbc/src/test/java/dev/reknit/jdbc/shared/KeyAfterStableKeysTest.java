package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Another process rehashes a mutable key in a set whose first keys are stable. */
@Tag("integration")
class KeyAfterStableKeysTest {
    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void rehashedKey_isFound_afterStrings() {
        Class<?> type = WovenClasses.load("LabelledKeys");
        Object here = one.call(() -> Checkpoints.get(type, "ann"));
        Runnable there = (Runnable) other.call(() -> Checkpoints.get(type, "ann"));
        ((Runnable) here).run();
        Checkpoints.checkpoint(here);

        for (int i = 0; i < 4; i++) {
            assertThat(((Supplier<?>) here).get()).isNotNull();
            there.run();
            assertThat(((BooleanSupplier) here).getAsBoolean()).isTrue();
        }
    }
}
