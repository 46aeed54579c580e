package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A workflow in Kotlin receives messages, replays its steps, awaits a child, and compensates. */
@ReknitTest
class BasketsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Baskets baskets = new Baskets();

    private WorkflowRun buy(VirtualTime time, String article, int cents) {
        baskets.add(article, cents);
        time.advance(HOUR);
        baskets.close();
        return Workflows.find("basket", "ann").orElseThrow();
    }

    @Test
    void firstRunIsPaid_andTheSecondIsCompensated(VirtualTime time, @TempDir Path folder) throws Exception {
        Reknit.configuration().set("reknit.store.default.folder", folder.toString());
        Workflows.Serving serving = Workflows.serve(baskets);
        try (serving) {
            assertThat(buy(time, "tea", 30).await(HOUR)).isEqualTo("paid 29");
            WorkflowRun second = buy(time, "piano", 900);
            assertThatThrownBy(() -> second.await(HOUR)).isInstanceOf(Baskets.Declined.class);
        }
        assertThat(baskets.getEffects()).containsExactly("reserve tea", "reserve piano", "release piano");
    }
}
