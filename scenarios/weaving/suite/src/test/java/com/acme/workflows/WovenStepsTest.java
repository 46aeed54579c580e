package com.acme.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.journal.commands.WorkflowBody;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.scenarios.Way;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each way of weaving either records every kind of step, or refuses workflows with a reason. */
@Tag("smoke")
class WovenStepsTest {
    private final Order order = new Order();

    @Test
    void eachKindOfStep_isRecordedOrRejected(@TempDir Path folder) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        Sale.CALLS.clear();
        Environment.Binding binding = environment.bind();
        try (binding) {
            switch (Way.current()) {
                case ATTACH -> isRefusedInLoadedClasses();
                case AJC, ASPECTJ_AGENT -> isRefusedByTheAspect();
                default -> isRecorded();
            }
        } finally {
            Stores.of(environment).close();
        }
    }

    private void isRecorded() throws Exception {
        Engines.register(order);
        int result = WorkflowCrashes.atEachRecord(() -> order.place("done", false));
        assertThat(result).isEqualTo(42);
        assertThat(Sale.CALLS).isEqualTo(twice("private", "inherited", "static", "override", "ship parcel"));

        Sale.CALLS.clear();
        assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> order.place("failed", true)))
                .hasMessage("declined");
        assertThat(Sale.CALLS)
                .isEqualTo(
                        twice("private", "inherited", "static", "override", "ship parcel", "recall parcel", "refund"));
    }

    /** The crash before its record repeats each step, but no later replay does. */
    private static List<String> twice(String... calls) {
        return Stream.of(calls).flatMap(each -> Stream.of(each, each)).toList();
    }

    private void isRefusedInLoadedClasses() {
        assertThatThrownBy(() -> Workflows.serve(order)).hasMessageContainingAll("is not woven", "agent");
        assertThat(System.getProperty("reknit.agent.attached"))
                .contains(
                        "Order.place(String,boolean): @Workflow: not possible in a loaded class",
                        "Order.secret(UUID): @Step: not possible in a loaded class",
                        "Post.recall(String,boolean): @Step: not possible in a loaded class");
    }

    private void isRefusedByTheAspect() {
        assertThatThrownBy(() -> Workflows.serve(order)).hasMessageContainingAll("is not woven", "plugin");
        assertThatThrownBy(() -> order.place("k", false)).hasMessageContainingAll("place", "AspectJ");
        assertThatThrownBy(() -> order.book("k")).hasMessageContainingAll("book", "AspectJ");
        Runnable leave = WorkflowBody.enter(0, WorkflowBody.newSeed(), 0); // As in a workflow that Reknit has woven.
        try {
            assertThatThrownBy(() -> Order.twice(1)).hasMessageContainingAll("twice", "AspectJ");
        } finally {
            leave.run();
        }
        assertThat(Sale.CALLS).isEmpty();
        assertThat(Order.twice(1)).as("outside of a run").isEqualTo(2);
    }
}
