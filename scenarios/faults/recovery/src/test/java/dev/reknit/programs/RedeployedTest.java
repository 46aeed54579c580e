package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.programs.Mutant.Defect;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that is redeployed in the same JVM. Each deployment has its own class loader and runtime. */
class RedeployedTest {
    private static final String FOLDER = "reknit.programs.deployed.folder";
    private static final String STATE = "reknit.programs.deployed.state";

    private final Mutant before = new Mutant(new Defect("none", "None", "", ""));
    private final Mutant after = new Mutant(new Defect("none", "None", "", ""));

    @BeforeEach
    void folder(@TempDir Path folder) {
        System.setProperty(FOLDER, folder.toString());
    }

    @AfterEach
    void nothing() {
        System.clearProperty(FOLDER);
        System.clearProperty(STATE);
    }

    @Test
    void closedStores_areReopenedByTheNextDeployment() throws Exception {
        before.run(Application.class);
        assertThatThrownBy(() -> after.run(Application.class)).hasMessageContaining("by this process");
        before.run(End.class);
        String left = System.getProperty(STATE);
        after.run(Application.class);
        assertThat(System.getProperty(STATE)).isEqualTo(left);
        after.run(End.class);
    }

    /** Starts a deployment; the first one places an order. */
    static final class Application implements Runnable {
        @Override
        public void run() {
            Stores.of(Environment.current())
                    .bind(Stores.DEFAULT, FolderStore.open(Path.of(System.getProperty(FOLDER)), Run.SETTINGS));
            Program program = Version.OF_THIS_BUILD.woven().everyday();
            List<Integer> objects = List.of(1);
            Object unused = program.object(1);
            if (System.getProperty(STATE) == null) {
                try {
                    program.play(new Step(0, 1, 0, 1, 2));
                } catch (Throwable refused) {
                    throw new AssertionError(refused);
                }
            }
            System.setProperty(STATE, Twin.state(program, objects, 1));
        }
    }

    /** Does what a server's listener does when the application stops. */
    static final class End implements Runnable {
        @Override
        public void run() {
            Stores.of(Environment.current()).close();
        }
    }
}
