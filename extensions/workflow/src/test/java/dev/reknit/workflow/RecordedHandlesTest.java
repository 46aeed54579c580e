package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.workflow.internal.FailureCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records that refer to the handle of a run do not depend on the packages of the engine. */
class RecordedHandlesTest extends VirtualTimeFixture {
    @TempDir
    Path folder;

    @SuppressWarnings("serial")
    static final class Late extends RuntimeException {
        final WorkflowRun run;
        final ChildRun<?> child;

        Late(WorkflowRun run, ChildRun<?> child) {
            this.run = run;
            this.child = child;
        }
    }

    static final class Orders {
        @Workflow(name = "order", failOn = Late.class) // Otherwise an unfinished child would block the run.
        void order(@Key String key) {
            check(Workflows.startChild(() -> pack("box")));
        }

        @Workflow
        String pack(@Key String key) {
            return key;
        }

        @Step
        void check(ChildRun<?> child) {
            throw new Late(Workflows.find("order", "a").orElseThrow(), child);
        }
    }

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @Test
    void handlesInAnException_keepTheirKeysAndStoredNames() {
        Orders orders = new Orders();
        Workflows.serve(orders);
        start(() -> orders.order("a"));

        Late restored = (Late) catchThrowable(() -> orders.order("a"));

        assertThat(restored.run.key()).isEqualTo("a");
        assertThat(restored.child.key()).isEqualTo("box");
        assertThat(FailureCodec.inflated(store.history(store.find("order", "a")).get(2)))
                .contains("workflow.internal.RunHandle", "workflow.internal.ChildRuns$Child");
    }

    /** The agent makes these classes saveable, so the fingerprint of a step's argument covers their fields. */
    @ParameterizedTest
    @CsvSource({
        "execution.ChildRuns$Child, workflow key position report",
        "engine.RunHandle, store engine served run known"
    })
    void handleAsAnArgument_hasTheFieldsOfEarlierReleases(String type, String names) throws ClassNotFoundException {
        assertThat(Class.forName("dev.reknit.workflow.internal." + type).getDeclaredFields())
                .filteredOn(each -> !each.isSynthetic() && !each.getName().startsWith("reknit$"))
                .filteredOn(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .extracting(Field::getName)
                .containsExactlyInAnyOrder(names.split(" "));
    }
}
