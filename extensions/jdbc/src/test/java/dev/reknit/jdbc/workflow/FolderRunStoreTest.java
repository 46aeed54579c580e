package dev.reknit.jdbc.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.internal.FolderRunStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The folder store has the same contract as PostgreSQL's. */
class FolderRunStoreTest extends RunStoreContract {
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private Environment.Binding binding;

    @BeforeEach
    protected void open(@TempDir Path folder) {
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        environment.configuration().set("reknit.store.default.segmentBytes", "65536");
        binding = environment.bind();
        store = new FolderRunStore("default");
    }

    @AfterEach
    void close() {
        store.close();
        Stores.of(environment).close();
        binding.close();
    }
}
