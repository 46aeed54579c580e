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
                .isEqualTo("69, ann 63 [in, to bob, to bob], bob 35 [corrected, from ann], {bob=2} 0,"
                        + " Bank$Teller.correct(Entry) was rolled back: it has changed Entry, which belongs to"
                        + " dev.reknit.weaver.durable.Bank$Account \"bob\", without locking that object. Change it"
                        + " in a method of that object, or pass that object to the atomic method, ann 99 [in, to"
                        + " bob, to bob, all], bob 0 [corrected, from ann, given, all]");
        assertThat(run("second"))
                .isEqualTo("ann 99 [in, to bob, to bob, all], bob 0 [corrected, from ann, given, all]");
    }
}
