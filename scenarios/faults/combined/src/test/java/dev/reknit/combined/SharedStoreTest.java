package dev.reknit.combined;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.combined.Combination.Kind;
import dev.reknit.combined.Combination.Other;
import dev.reknit.combined.Combination.Results;
import dev.reknit.combined.Combination.State;
import dev.reknit.combined.Combination.Timing;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The standard of {@link CombinationsTest} in a shared store, where another process must see each call's changes. */
@Tag("integration")
class SharedStoreTest {
    private record Shared(String url) implements Place {
        @Override
        public Map<String, String> store(Path folder) {
            // Virtual time must not outrun the lease of a call that holds a lock.
            return Map.of("type", "jdbc", "url", url, "shared", "on", "lease", "1h");
        }

        @Override
        public Map<String, String> crash(Path folder) {
            return store(folder);
        }

        @Override
        public boolean isShared() {
            return true;
        }
    }

    @Test
    void inASharedStore_noneIsSilentlyWrong(@TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        List<Combination> all = Combination.all().stream()
                .filter(each ->
                        Set.of(State.DURABLE, State.JOURNALED, State.ATOMIC).contains(each.state()))
                .filter(each -> each.kind() == Kind.BLOCKING && each.other() == Other.NONE)
                .filter(each -> each.timing() == Timing.TIMEOUT || each.timing() == Timing.RESILIENT)
                .filter(each -> each.results() == Results.NONE || each.results() == Results.CLASSIFIED)
                .toList();

        try (PostgresDatabase database = new PostgresDatabase()) {
            List<Combination> sample = Matrix.sample(
                    all, each -> List.of(each.state(), each.standIn().hasAlternates()));
            Matrix.check("shared", sample, new Shared(database.url()), folder);
        }
    }
}
