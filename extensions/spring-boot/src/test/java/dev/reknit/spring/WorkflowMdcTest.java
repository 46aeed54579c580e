package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.Workflows;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

/** The MDC of a run, with Logback. */
@ReknitTest
@Tag("integration")
class WorkflowMdcTest {
    private final Orders orders = new Orders();

    static final class Orders {
        final List<Map<String, String>> seen = new CopyOnWriteArrayList<>();

        @Workflow(name = "order", concurrency = 1)
        void order(@Key String id) {
            log();
            MDC.put("customer", id);
            Workflows.receive("paid", Boolean.class, Duration.ofDays(1));
            MDC.remove("customer");
        }

        @Step
        void log() {
            seen.add(MDC.getCopyOfContextMap());
        }
    }

    @BeforeEach
    void useFolder(@TempDir Path folder) {
        Reknit.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @AfterEach
    void clearMdc() {
        MDC.clear();
    }

    @Test
    void backgroundRun_hasNoEntryOfAnotherRun_orOfItsStarter(VirtualTime time) {
        MDC.put("request", "17");
        try (Workflows.Serving serving = Workflows.serve(orders)) {
            for (String id : List.of("a", "b")) {
                Workflows.start(() -> orders.order(id));
                time.advance(Duration.ZERO);
            }
        }
        assertThat(orders.seen)
                .containsExactly(
                        Map.of("workflow", "order", "workflowKey", "a"),
                        Map.of("workflow", "order", "workflowKey", "b"));
        assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("request", "17"));
    }

    @Test
    void directCall_seesAndKeepsTheEntriesOfItsThread() {
        MDC.put("request", "17");
        MDC.put("workflow", "outer");
        try (Workflows.Serving serving = Workflows.serve(orders)) {
            orders.order("a");
        }
        assertThat(orders.seen).containsExactly(Map.of("request", "17", "workflow", "order", "workflowKey", "a"));
        assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("request", "17", "workflow", "outer"));
    }
}
