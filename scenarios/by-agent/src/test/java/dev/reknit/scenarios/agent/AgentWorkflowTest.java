package dev.reknit.scenarios.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent weaves private, static and inherited steps. */
class AgentWorkflowTest {
    private static final List<String> CALLS = new ArrayList<>();

    static class Base {
        @Step
        int inherited(int number) {
            CALLS.add("inherited");
            return number + 1;
        }
    }

    static final class Order extends Base {
        @Workflow
        int place(@Key String key) {
            return twice(inherited(secret()));
        }

        @Step
        private int secret() {
            CALLS.add("private");
            return 20;
        }

        @Step
        static int twice(int number) {
            CALLS.add("static");
            return 2 * number;
        }
    }

    @Test
    void eachKindOfStep_repeatsOnlyUntilItIsRecorded(@TempDir Path folder) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        Order order = new Order();
        Environment.Binding binding = environment.bind();
        try (binding) {
            Engines.register(order);
            int result = WorkflowCrashes.atEachRecord(() -> order.place("k"));
            assertThat(result).isEqualTo(42);
        } finally {
            Stores.of(environment).close();
        }
        assertThat(CALLS).containsExactly("private", "private", "inherited", "inherited", "static", "static");
    }
}
