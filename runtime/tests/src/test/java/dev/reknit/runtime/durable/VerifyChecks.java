package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.backup.LostObjects;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import java.time.Instant;
import java.util.List;

/** The checks that {@code reknit verify} makes of a store's objects. They must pass whatever recovery accepts. */
public final class VerifyChecks {
    private VerifyChecks() {}

    /** Checks the stores of a process that has not loaded any object yet. */
    public static void assertPassed(World world) {
        for (Store store : Stores.of(world.environment()).open().values()) {
            StoredStates states = new StoredStates(store, Instant.MAX, Long.MAX_VALUE);
            assertThat(LostObjects.findings(store)).isEqualTo(new LostObjects.Findings(List.of(), List.of()));
            assertThat(states.gaps()).as("gaps").isEmpty();
            assertThat(states.forks()).as("forks").isEmpty();
        }
    }
}
