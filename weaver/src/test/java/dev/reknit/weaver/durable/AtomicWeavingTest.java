package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Atomic methods, woven as in a build. */
class AtomicWeavingTest {
    @TempDir
    private Path folder;

    /** Runs part of the application in what the runtime sees as a separate process. */
    private String run(String part) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding here = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
            DurableLoader loader = new DurableLoader(Bank.class, UnaryOperator.identity());
            Method method = loader.nested("Program").getDeclaredMethod(part);
            method.setAccessible(true);
            try {
                return (String) method.invoke(null);
            } finally {
                Stores.of(environment).close();
            }
        }
    }

    @Test
    void atomicMethods_commitAllOrNothing() throws Exception {
        assertThat(run("first"))
                .isEqualTo("69, ann 63 [in, to bob, to bob], bob 35 [corrected, corrected], {bob=2} 1, ann 99 [in, to"
                        + " bob, to bob, all], bob 0 [corrected, corrected, given, all]");
        assertThat(run("second"))
                .isEqualTo("ann 99 [in, to bob, to bob, all], bob 0 [corrected, corrected, given, all]");
    }
}
