package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A thread outlives the application whose method it has called, as in a server. */
class UnloadingTest {
    private static final String PLUGIN = """
            package generated;
            import dev.reknit.*;
            public class Plugin implements Runnable {
                private int calls;
                @Timeout(600_000) @Checkpointed public void run() { calls++; }
            }
            """;

    @Test
    void afterATimedChange_theThreadRetainsNoClass(@TempDir Path folder) throws Exception {
        WeakReference<ClassLoader> loader = callAndDrop(folder);

        for (int i = 0; i < 10 && loader.get() != null; i++) {
            System.gc();
        }

        assertThat(loader.get()).isNull();
    }

    private static WeakReference<ClassLoader> callAndDrop(Path folder) throws Exception {
        try (Batch batch = Batch.of(Map.of("Plugin", PLUGIN), folder)) {
            ((Runnable) batch.load("Plugin").getConstructor().newInstance()).run();
            return new WeakReference<>(batch.loader());
        }
    }
}
