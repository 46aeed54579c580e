package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.Warehouse;
import dev.reknit.jdbc.Warehouse.Part;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.woven.Depot;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A process applies the changes of other processes to its live object in place, instead of reloading the object. The
 * <i>model</i> is an unwoven instance of the same class, which gets the same changes and has the expected contents.
 */
@Timeout(300)
@Tag("integration")
public class CatchUpTest {
    private final DataSource database = newDatabase();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Warehouse model = new Depot("model");

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private void change(SharedNode node, Part part, long seed) {
        node.warehouse("north").change(part, seed);
        model.change(part, seed);
    }

    private void assertStoredStateIsTheModel() {
        try (SharedNode fresh = new SharedNode(database)) {
            assertThat(fresh.warehouse("north").contents()).isEqualTo(model.contents());
        }
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    /** Brings a process up to date, and returns an object that each reload replaces. */
    private static Object marker(SharedNode node) {
        Warehouse warehouse = node.warehouse("north");
        assertThat(warehouse.marker()).isNotNull();
        return DurableObject.of(warehouse);
    }

    /** A reload would also give the right contents, but would replace the marker. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "KEYED_BY_OBJECT")
    void changesInTurn_areAppliedInPlace(Part part) {
        one.warehouse("north").atomically(() -> {
            for (int seed = 100; seed < 140; seed++) {
                change(one, part == Part.LIST_ELEMENT ? Part.LIST : part, seed);
            }
        });
        Object here = marker(one);
        Object there = marker(other);

        for (int seed = 0; seed < 12; seed++) {
            change(seed % 3 == 0 ? one : other, part, seed);
            assertThat((seed % 3 == 0 ? other : one).warehouse("north").contents())
                    .isEqualTo(model.contents());
        }

        assertThat(marker(one)).isSameAs(here);
        assertThat(marker(other)).isSameAs(there);
        assertStoredStateIsTheModel();
    }

    @ParameterizedTest
    @EnumSource(names = {"DEQUE", "LINKED_MAP"})
    void editsOfAnOrderedCollection_leaveItsOtherElementsAlone(Part part) {
        one.warehouse("north")
                .atomically(() -> LongStream.range(1_000, 1_400).forEach(seed -> change(one, part, seed)));
        Warehouse there = other.warehouse("north");
        for (long seed = 2_000; seed < 2_015; seed++) {
            List<Object> before = there.elements(part);
            change(one, part, seed);
            List<Object> after = there.elements(part);

            assertThat(after).isEqualTo(model.elements(part));
            assertThat(after.stream().filter(each -> before.stream().noneMatch(old -> old == each)))
                    .hasSizeLessThanOrEqualTo(1);
        }
    }

    @Test
    void encryptedAndCompressedRecords_areAppliedInPlace(@TempDir Path folder) throws IOException {
        Path keys = Files.createTempFile(folder, "keys", "");
        Files.writeString(keys, "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        Stream.of(one, other)
                .forEach(each -> each.set("encryption", "file:" + keys).set("compression", "on"));
        change(one, Part.FIELD, 0);
        Object marker = marker(other);
        for (int seed = 0; seed < 20; seed++) {
            change(seed % 2 == 0 ? one : other, Part.MAP, seed);
        }

        assertThat(one.warehouse("north").contents()).isEqualTo(model.contents());
        assertThat(marker(other)).isSameAs(marker);
    }

    @Test
    void processThatOnlyReads_followsTheEditsOfAWriter_acrossSegments() {
        for (int seed = 0; seed < 40; seed++) {
            change(one, Part.NESTED_LIST, -seed * 1_000L);
        }
        Checkpoints.checkpoint(one.warehouse("north"));
        Object marker = marker(other);

        for (int seed = 0; seed < 70; seed++) {
            change(one, Part.NESTED_LIST, seed);
            assertThat(marker(other)).isSameAs(marker);
        }
        assertThat(other.warehouse("north").contents()).isEqualTo(model.contents());
    }

    /** The clock of a node stands still, so all these calls are within a second of the checkpoint. */
    @Test
    void busyObject_postponesItsCheckpoint_soThatOthersNeedNotReload() {
        change(one, Part.FIELD, 0);
        Checkpoints.checkpoint(one.warehouse("north"));
        Object marker = marker(other);
        for (int seed = 0; seed < 200; seed++) {
            change(one, Part.FIELD, seed);
        }
        assertThat(marker(other)).isSameAs(marker);

        one.skip(Duration.ofSeconds(1));
        change(one, Part.FIELD, 0);
        Instance.await(() -> marker(other) != marker);
        assertStoredStateIsTheModel();
    }

    @Test
    void queryThatIsNotDeclaredReadOnly_doesNotCauseAReload() {
        Stream.of(Part.RECORDS, Part.MAP, Part.BYTES).forEach(each -> change(one, each, 1));
        Object marker = marker(other);
        for (int seed = 0; seed < 4; seed++) {
            change(one, Part.RECORDS, seed);
            assertThat(one.warehouse("north").contentsWithLock()).isEqualTo(model.contents());
            assertThat(other.warehouse("north").contentsWithLock()).isEqualTo(model.contents());
        }
        assertThat(marker(other)).isSameAs(marker);
    }

    @Test
    void arrayThatAGetterHasReturned_isNotMistakenForALocalChange() {
        change(one, Part.BYTES, 0);
        byte[] bytes = other.warehouse("north").bytes();
        for (int seed = 1; seed < 10; seed++) {
            change(seed % 2 == 0 ? other : one, Part.BYTES, seed);
            assertThat(other.warehouse("north").bytes()).isSameAs(bytes).isEqualTo(model.bytes());
        }
        assertStoredStateIsTheModel();
    }

    @Test
    void partWithAnUnsavedField_isNeverLeftWithAValueOfTheOldState() {
        Class<?> type = WovenClasses.load("DerivedWallet");
        Wallet here = one.get(type, "ann");
        for (int size = 1; size <= 3; size++) {
            other.get(type, "ann").add(1);
            assertThat(here.size()).isEqualTo(size);
        }
    }

    @Test
    void lazyCache_isReset_andAnEphemeralCollectionStays() {
        Class<?> type = WovenClasses.load("CachingWallet");
        Wallet here = one.get(type, "ann");
        here.add(1);
        for (int size = 2; size <= 3; size++) {
            other.get(type, "ann").add(size);
            assertThat(here.size()).isEqualTo(size);
        }

        assertThat(here.amounts()).containsExactly(1L);
        assertThat(one.warnings()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"BYTES", "OBJECT_ARRAY", "COUNTER"})
    void rejectedCommit_isNotReportedAsAChangeOutsideOfCalls(Part part) {
        Warehouse here = one.warehouse("north");
        change(one, part, 0);
        assertThatThrownBy(() -> here.atomically(() -> {
                    here.change(part, 1);
                    here.change(Part.FIELD, 1);
                    AtomicUnit.current().setRollbackOnly("the test rejects it");
                }))
                .isInstanceOf(RefusedCallException.class);
        change(other, Part.FIELD, 2);

        assertThat(here.contents()).isEqualTo(model.contents());
        assertStoredStateIsTheModel();
    }

    /** The lowest bits of the stamp stand for the type arguments of the writer's classes. */
    @Test
    void commitOfClassesWithOtherDeclarations_causesAReload() {
        change(one, Part.FIELD, 0);
        Object marker = marker(other);
        change(one, Part.FIELD, 1);
        new JdbcTemplate(database).update("update reknit_object set since = since + 1 - 2 * abs(mod(since, 2))");

        assertThat(marker(other)).isNotSameAs(marker);
        assertStoredStateIsTheModel();
    }

    @Test
    void commitsThatFollowALostOne_areNotAppliedToIt() {
        JdbcTemplate sql = new JdbcTemplate(database);
        change(one, Part.FIELD, 0);
        List<Long> before = sql.queryForObject(
                "select version, since from reknit_object", (row, any) -> List.of(row.getLong(1), row.getLong(2)));
        one.warehouse("north").change(Part.NESTED_FIELD, 1);
        sql.update("delete from reknit_piece where number > ?", before.get(0));
        sql.update("update reknit_object set version = ?, since = ?", before.toArray());

        change(other, Part.NESTED_FIELD, 2);
        change(other, Part.FIELD, 3);
        assertThat(one.warehouse("north").contents()).isEqualTo(model.contents());
    }

    @Test
    void randomCallsOfThreeProcesses_leaveEachWithTheStateOfTheModel() {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("Seed " + seed);
        Random random = new Random(seed);
        try (SharedNode third = new SharedNode(database)) {
            List<SharedNode> nodes = List.of(one, other, third);
            for (int step = 0; step < (Boolean.getBoolean("reknit.slow") ? 5_000 : 1_500); step++) {
                SharedNode node = nodes.get(random.nextInt(nodes.size()));
                step(node, random);
                if (random.nextInt(4) == 0) {
                    assertThat(node.warehouse("north").contents())
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(model.contents());
                }
            }
            assertThat(third.warnings()).isEmpty();
        }
        assertStoredStateIsTheModel();
    }

    private void step(SharedNode node, Random random) {
        Warehouse warehouse = node.warehouse("north");
        switch (random.nextInt(100)) {
            case 0 -> Checkpoints.checkpoint(warehouse);
            case 1 -> Checkpoints.release(warehouse);
            case 2, 3, 4, 5, 6 ->
                assertThatThrownBy(() -> warehouse.fail(part(random), random.nextLong()))
                        .isInstanceOf(ArithmeticException.class);
            case 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 ->
                warehouse.atomically(() -> {
                    for (int i = random.nextInt(8); i >= 0; i--) {
                        change(node, part(random), random.nextLong());
                    }
                });
            case 17, 18, 19, 20, 21, 22, 23, 24 ->
                assertThatThrownBy(() -> warehouse.atomically(() -> {
                            warehouse.change(part(random), random.nextLong());
                            warehouse.fail(part(random), random.nextLong());
                        }))
                        .isInstanceOf(ArithmeticException.class);
            case 25, 26, 27, 28, 29 ->
                warehouse.atomically(() -> {
                    assertThatThrownBy(() -> warehouse.fail(part(random), random.nextLong()))
                            .isInstanceOf(ArithmeticException.class);
                    if (random.nextBoolean()) {
                        change(node, part(random), random.nextLong());
                    }
                });
            default -> change(node, part(random), random.nextLong());
        }
    }

    private static Part part(Random random) {
        return Part.values()[random.nextInt(Part.values().length)];
    }
}
