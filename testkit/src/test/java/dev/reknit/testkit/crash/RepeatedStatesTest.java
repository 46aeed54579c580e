package dev.reknit.testkit.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** {@link CrashSuite#skipRepeatedStates}. */
class RepeatedStatesTest {
    private final Set<String> secondCrashes = new TreeSet<>();

    @Test
    void default_crashesEachOperationOfRecovery() {
        CrashSuite.of(Stepping::new).run();

        assertThat(secondCrashes).hasSize(12);
    }

    @Test
    void option_crashesEachChangeAndTheLastOfConsecutiveReads() {
        CrashSuite.of(Stepping::new).skipRepeatedStates().run();

        assertThat(secondCrashes)
                .containsExactlyInAnyOrder(
                        "list", "create", "read", "write", "force", "truncate", "delete", "sync", "last list");
    }

    @Test
    void option_keepsEachFirstCrashAndFault() {
        CrashSuite suite = CrashSuite.of(Stepping::new).secondCrashes(1_000_000).seeds(100, 6);
        CrashSuite.Report full = suite.run();

        assertThat(full).isEqualTo(new CrashSuite.Report(3, 3 * 6, 3 * 6));
        assertThat(suite.skipRepeatedStates().run()).isEqualTo(full);
    }

    @Test
    void defectThatOnlyASecondCrashShows_isStillFound() {
        CrashSuite suite = CrashSuite.of(Rewriting::new).skipRepeatedStates();

        assertThatThrownBy(suite::run).hasMessageContaining("a second one").hasMessageContaining("the file exists");
    }

    /** Only reads in its workload, and notes where its recovery has crashed. */
    private final class Stepping implements CrashScenario {
        private int recoveries;

        @Override
        public void work(Folder folder) throws IOException {
            for (int i = 0; i < 3; i++) {
                folder.list();
            }
        }

        @Override
        public void recover(Folder folder) throws IOException {
            String name = "file" + recoveries++;
            step("list", folder::list);
            step("create", () -> folder.create(name));
            DataFile[] file = new DataFile[1];
            step("open", () -> file[0] = folder.open(name));
            step("size", () -> file[0].size());
            step("read", () -> file[0].read(0, ByteBuffer.allocate(1)));
            step("write", () -> file[0].write(0, ByteBuffer.allocate(1)));
            step("force", () -> file[0].force());
            step("truncate", () -> file[0].truncate(0));
            step("delete", () -> folder.delete(name));
            step("sync", folder::sync);
            step("another list", folder::list);
            step("last list", folder::list);
        }

        private void step(String name, Operation operation) throws IOException {
            try {
                operation.run();
            } catch (IOException crashed) {
                secondCrashes.add(name);
                throw crashed;
            }
        }
    }

    /** Its recovery deletes an acknowledged file before it creates it again. */
    private static final class Rewriting implements CrashScenario {
        private boolean acknowledged;

        @Override
        public void work(Folder folder) throws IOException {
            folder.create("file");
            folder.sync();
            acknowledged = true;
            folder.list();
        }

        @Override
        public void recover(Folder folder) throws IOException {
            if (acknowledged) {
                assertThat(folder.list()).as("the file exists").contains("file");
                folder.delete("file");
                folder.list();
                folder.create("file");
                folder.sync();
            }
        }
    }

    @FunctionalInterface
    private interface Operation {
        void run() throws IOException;
    }
}
