package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.threads.Application.Setup;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes and locks that no single barrier shows, and a method that has no room for use barriers. */
@Tag("integration")
class IndirectWritesTest {
    @Test
    void failedCall_isUndoneOrReported(@TempDir Path folder) throws Exception {
        Application application = new Application(folder, "hidden");
        application.add(
                "com.acme",
                "Large",
                "@Checkpointed class Large { private final Map<String, Integer> all = new HashMap<>();"
                        + " @Journaled int fill() { " + "all.put(\"a\", 1);".repeat(1_500) + " return all.size(); } }");
        application.build();

        assertThat(application.run(Setup.PLUGIN, "com.acme.Hidden", "run"))
                .containsExactly(
                        "thread-local: 0 [1, 2, 3][1, 2]0[1]{}",
                        "range: 0 [1, 2, 3][1, 2]0[1]{}",
                        "iterable: 0 [1, 2, 3][1, 2]0[1]{}",
                        "composed: 0 [1, 2, 3][1, 2]0[1]{}",
                        "wrapped: 0 [1, 2, 3][1, 2]0[1]{}",
                        "beyond the search: 1 [1, 2, 3][1, 2]1[1]{}",
                        "timed: 1 [1, 2, 3][1, 2]0[1]{tea=2}",
                        "thrown: 1 [1, 2, 3][1, 2]0[1]{tea=2}",
                        "open: 0",
                        "large: 1");
        assertThat(application.run(Setup.PLUGIN, "com.acme.Overlaps", "overlaps", "-Xmx48m"))
                .containsExactly(
                        "between two writes: 1 [12, 0]{k0=11}0",
                        "before a second element: 0 [0, 10]{k1=10}0",
                        "opposite amounts: 1 [0, 0]{k0=0}0",
                        "later removal: 0 [0, 0]{}0",
                        "refilled memo: 0 [0, 0]{}0",
                        "own array: 0 [10, 0]{k0=10}0",
                        "own object: 0 [0, 0]{}0",
                        "own adder: 0 [0, 0]{}0",
                        "monitor of a waiting thread: 0 [0, 0]{}0",
                        "lock of a waiting thread: 0 [0, 0]{}0",
                        "composed function in a loop: 0 [0, 0]{}0",
                        "many keys: 0 [0, 0]{}0{-10=1}",
                        "many nested calls: 0 [0, 0]{}0");
        assertThat(application.run(Setup.PLUGIN, "com.acme.Registered", "registered"))
                .containsExactly("no write: 0 0{}", "field: 1 11{tea=1}", "key: 1 0{tea=11}");
    }
}
