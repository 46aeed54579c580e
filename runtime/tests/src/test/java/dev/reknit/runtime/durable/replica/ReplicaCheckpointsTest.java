package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.ReplicaCheckpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.compaction.CompactionScenario;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The import of a folder into a cluster reads each object, whether it is in the journal, a checkpoint file or a pack.
 */
class ReplicaCheckpointsTest {
    private static final Member LOGGED = new Member("Effects", "logged");
    private static final Member WITH_FILE = new Member("Effects", "with file");
    private static final Member PENDING = new Member("Commands", "pending");

    private final SimulatedDisk disk = new SimulatedDisk();

    @BeforeEach
    void fill() {
        World world = new World(disk);
        Notebook logged = new Notebook.Effects("logged");
        Notebook withFile = new Notebook.Effects("with file");
        Checkpoints.checkpoint(withFile);
        IntStream.range(0, 8).forEach(logged::add);
        IntStream.range(0, 7).forEach(withFile::add);
        new Notebook.Effects("removed").add(1);
        Checkpoints.remove(Notebook.Effects.class, "removed");
        new Notebook.Commands("pending").add(1);
        world.crash(disk, 1);
    }

    private void read(Consumer<ReplicaCheckpoints> reader) {
        try (Store store = World.open(disk.open());
                ReplicaCheckpoints checkpoints = new ReplicaCheckpoints("default", store, Environment.current())) {
            reader.accept(checkpoints);
        }
    }

    private Map<Member, Long> fingerprints() {
        Map<Member, Long> all = new HashMap<>();
        read(from -> from.objects().keySet().forEach(each -> all.put(each, from.fingerprint(each))));
        return all;
    }

    private void compactAfter(Consumer<Notebook> change) {
        try (World world = new World(disk)) {
            change.accept(Checkpoints.get(Notebook.Effects.class, "logged"));
            CompactionScenario.compact();
        }
    }

    private void assertImported() {
        SimulatedDisk target = new SimulatedDisk();
        try (Store to = World.open(target.open())) {
            read(from -> {
                assertThat(from.objects()).isEqualTo(Map.of(LOGGED, true, WITH_FILE, true, PENDING, false));
                List.of(LOGGED, WITH_FILE).forEach(each -> ReplicaCheckpoints.write(each, from.read(each), to));
            });
        }
        try (World world = new World(target)) {
            assertThat(new Notebook.Effects("logged").numbers()).containsExactly(3, 4, 5, 6, 7);
            assertThat(new Notebook.Effects("with file").numbers()).containsExactly(2, 3, 4, 5, 6);
        }
    }

    @Test
    void objectsInTheLogOrInPacks_areReadWithoutTheirClasses() {
        assertImported();
        compactAfter(unchanged -> {});
        assertImported();
    }

    @Test
    void fingerprint_changesOnlyWithTheData() {
        Map<Member, Long> before = fingerprints();
        assertThat(fingerprints()).isEqualTo(before);
        compactAfter(unchanged -> {});
        assertThat(fingerprints()).isEqualTo(before);
        compactAfter(Checkpoints::checkpoint);
        assertThat(fingerprints()).isEqualTo(before);

        compactAfter(logged -> logged.add(8));
        assertThat(fingerprints().get(LOGGED)).isNotEqualTo(before.get(LOGGED));
    }
}
