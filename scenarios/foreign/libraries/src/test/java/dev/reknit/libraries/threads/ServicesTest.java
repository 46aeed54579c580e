package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.threads.Application.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A thread-safe object of a library rejects the call until its field declares a service or data. */
@Tag("integration")
class ServicesTest {
    private static final String MAIN = "com.acme.Services";
    private static final List<String> RESULTS = List.of(
            "limiter: asks about Login.limiter 0 0",
            "ephemeral limiter: declined 1",
            "block: asks about Any.held",
            "ordered write: asks about Any.held",
            "final field: asks about Any.held",
            "in a library's list: asks about Any.held",
            "in the JDK's list: asks about Any.held",
            "subclass: asks about Any.held",
            "contents in a transient field: asks about Any.held",
            "plain data: declined",
            "counters in a library's map: declined",
            "deep: asks about Clients.byName 0 0",
            "deep, owned: declined 0",
            "passed on: declined 0",
            "deep, ephemeral: declined 1",
            "public field: declined 0",
            "given queue: declined []",
            "hidden write: declined 0",
            "cache: declined {}",
            "shared table: declined 0",
            "lazy getter: declined 10",
            "meters: declined 1.0 2",
            "bean: declined 1",
            "injected: declined 1");

    private static Application application;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        application = new Application(folder, "services");
        application.build();
        Files.delete(folder.resolve("library/org/library/Client$Absent.class"));
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    void threadSafeObject_needsADeclaration_andKeepsTheRulesOfOtherFields(Setup setup) throws Exception {
        assertThat(application.run(setup, MAIN, "tracked"))
                .startsWith(RESULTS.toArray(String[]::new))
                .endsWith("counter beside data: declined [] 1");
    }

    @Test
    void withoutTracking_theRulesAreTheSame() throws Exception {
        assertThat(application.runWithoutTracking(MAIN, "untracked")).isEqualTo(RESULTS);
    }
}
