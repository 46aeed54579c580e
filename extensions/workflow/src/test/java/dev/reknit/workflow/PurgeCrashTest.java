package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRun;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A crash at any journal record of a purge leaves each run complete or absent. */
@Tag("integration")
class PurgeCrashTest extends FolderFixture {
    private static final List<String> KEYS = List.of("a", "b", "q");

    static final class Brief {
        @Workflow(name = "brief", keep = "1s")
        @Step
        static String stepKey(@Key String key) {
            return Workflows.stepKey();
        }
    }

    @Test
    void reusedKey_getsNoOldStep() throws Exception {
        open("store");
        Engines.register(Brief.class);
        List<String> stepKeys = KEYS.stream().map(Brief::stepKey).toList();
        List<StoredRun> runs =
                KEYS.stream().map(key -> store.find("brief", key)).toList();
        long first = journal().durable();
        time.advance(Duration.ofSeconds(1));
        store.purge(KEYS.size());
        store.setPaused(true); // This commit also waits for those of a concurrent background purge.
        long last = journal().durable();
        for (long position = first; position <= last; position++) {
            try (Folder crashed = DiskFolder.open(root.resolve("at" + position))) {
                StoreCopy.make(StoreFiles.until(journal().files(), position), crashed);
            }
        }

        Set<Integer> survivors = new HashSet<>();
        for (long position = first; position <= last; position++) {
            open("at" + position);
            Engines.register(Brief.class);
            survivors.add(store.list(null, null, "", "", KEYS.size()).size());
            for (StoredRun old : runs) {
                boolean survived = store.find("brief", old.key()) != null;
                assertThat(store.history(old)).hasSize(survived ? 3 : 0);
                assertThat(stepKeys.contains(Brief.stepKey(old.key()))).isEqualTo(survived);
            }
        }
        assertThat(survivors).contains(0, KEYS.size()).hasSizeGreaterThan(2);
    }
}
