package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.testing.WorkflowHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Saved histories are replayed on other code, with an empty store. */
@Tag("integration")
class WorkflowHistoriesTest extends FolderFixture {
    private Path file;

    @BeforeEach
    void openStore() {
        file = root.resolve("history.txt");
        open("old");
    }

    private void save(String name) throws IOException {
        WorkflowHistories.save(Workflows.find(name, "k").orElseThrow(), file);
        open("new");
        script.calls.clear();
    }

    private void replay() throws IOException {
        try {
            WorkflowHistories.replay(file);
        } finally {
            assertThat(script.calls).isEmpty();
            assertThat(store.counts()).isEmpty();
        }
    }

    @Test
    void appendedStepPasses_butSwappedOrRemovedOnesFail() throws Exception {
        script.code = () -> script.pay("a") + Script.twice(1);
        run();
        save("script");
        replay();
        script.code = () -> script.pay("a") + Script.twice(1) + script.pay("b");
        replay();

        script.code = () -> Script.twice(1) + script.pay("a");
        assertThatThrownBy(this::replay).hasMessageContainingAll("history.txt", "has pay", "reaches twice");
        script.code = () -> script.pay("a");
        assertThatThrownBy(this::replay).hasMessageContainingAll("has twice", "reaches its end");
    }

    @Test
    void unfinishedSleep_doesNotWait() throws Exception {
        StoreFixture.crash(2, true, () -> script.nap("k"));
        save("nap");
        replay();
        assertThat(time.now()).isLessThan(Duration.ofHours(1));
    }

    @Test
    void unfinishedCompensation_doesNotContinue() throws Exception {
        script.code = () -> {
            throw new IllegalStateException(script.pay("a") + script.pay("b"));
        };
        StoreFixture.crash(4, true, () -> script.saga("k", 1));
        save("saga");
        replay();
    }

    @Test
    void unservedVersionOrOtherFile_fails() throws Exception {
        run();
        save("script");
        Files.writeString(file, Files.readString(file).replace("script,1", "script,2"));
        assertThatThrownBy(this::replay).hasMessageContaining("version 2 of script is not served");
        Files.writeString(file, "");
        assertThatThrownBy(this::replay).hasMessageContaining("not a saved history");
    }
}
