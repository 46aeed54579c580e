package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent tracks the types that a step declares, and so also the engine's implementation of a child. */
@Tag("integration")
class ChildHandleTest {
    @Test
    void startOfAChild_doesNotRollBackTheStore(@TempDir Path folder) throws Exception {
        Build build = new Build(folder, Map.of("Shop", """
                import dev.reknit.*;
                import dev.reknit.workflow.*;
                public class Shop {
                    @Checkpointed static class Till {
                        int sales;
                        @Step @Atomic int sell() { return ++sales; }
                    }
                    final Till till = new Till();
                    @Step void announce(ChildRun<?> child) {}
                    @Workflow int sale() { return till.sell(); }
                    @Workflow int order() {
                        ChildRun<Integer> child = Workflows.startChild(() -> sale());
                        announce(child);
                        return child.await();
                    }
                    public static void main(String[] arguments) {
                        Shop shop = new Shop();
                        try (var serving = Workflows.serve(shop)) {
                            System.out.println("sold " + shop.sale() + " and " + shop.order());
                        }
                    }
                }
                """));
        ProcessBuilder shop = ChildJvm.java()
                .classPath(Build.join(List.of(build.classes, Build.locate("dev.reknit.workflow.Workflows"))))
                .options(
                        "-javaagent:" + System.getProperty("reknit.toolchain.agent"),
                        "-Dreknit.store.default.folder=store")
                .main("Shop", List.of());

        assertThat(Build.run(shop, folder)).contains("sold 1 and 2").doesNotContain("STATE_RESTORED_IN_PART");
    }
}
