package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Warehouse;
import dev.reknit.jdbc.Warehouse.Part;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Getters and read-only methods see committed state, and lock no row.
 *
 * <p>The nodes {@code one} and {@code other} stand for two processes; {@code start} runs a task on another thread.
 */
@Timeout(120)
public class CommittedReadsTest {
    private final DataSource database = newDatabase();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Warehouse here = one.warehouse("north");

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private static void increment(Warehouse warehouse) {
        warehouse.change(Part.FIELD, 0);
    }

    @Test
    void getter_duringATransactionOfItsProcess_seesTheCommittedState() {
        increment(here);
        assertThatThrownBy(() -> here.atomically(() -> {
                    increment(here);
                    assertThat(here.count()).isEqualTo(2);
                    assertThat(one.start(here::count).join()).isEqualTo(1);
                    assertThat(one.start(here::countSynchronized).join()).isEqualTo(1);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(here.count()).isEqualTo(1);

        here.atomically(() -> {
            increment(here);
            assertThat(one.start(here::count).join()).isEqualTo(1);
        });
        assertThat(here.count()).isEqualTo(2);
        assertThat(one.warnings()).isEmpty();
    }

    @Test
    void getter_duringTheFirstCall_seesTheConstructedState() {
        here.atomically(() -> {
            increment(here);
            assertThat(one.start(here::count).join()).isZero();
        });
    }

    @Test
    void transactionsThatReadEachOthersObject_doNotBothCommit() {
        Warehouse south = one.warehouse("south");
        Phaser together = new Phaser(2);

        List<CompletableFuture<Throwable>> failures = Stream.of(List.of(here, south), List.of(south, here))
                .map(pair -> one.start(() -> failureOfSkew(pair.get(0), pair.get(1), together)))
                .toList();

        assertThat(failures.stream().map(CompletableFuture::join).filter(Objects::nonNull))
                .isNotEmpty()
                .hasOnlyElementsOfType(CheckpointDeadlockException.class);
    }

    private Throwable failureOfSkew(Warehouse changed, Warehouse read, Phaser together) {
        Runnable body = () -> {
            increment(changed);
            together.arriveAndAwaitAdvance();
            assertThat(read.count()).isZero();
        };
        return catchThrowable(() -> changed.atomically(body));
    }

    /** Each transaction adds 2, or adds 1 and rolls back, so a committed count is even. */
    @Test
    @Tag("integration")
    void gettersOfEachKind_underLoad_seeOnlyCommittedStates() {
        CompletableFuture<?> writes = CompletableFuture.allOf(Stream.of(one, one, other)
                .map(node -> node.start(() -> write(node.warehouse("north"))))
                .toArray(CompletableFuture[]::new));

        Stream.<LongSupplier>of(
                        here::count,
                        here::countSynchronized,
                        here::countInSynchronizedBlock,
                        () -> here.reading(here::count))
                .map(getter -> one.start(() -> {
                    for (long last = 0; !writes.isDone(); ) {
                        long count = getter.getAsLong();
                        assertThat(count).isEven().isGreaterThanOrEqualTo(last);
                        last = count;
                    }
                    return true;
                }))
                .toList()
                .forEach(CompletableFuture::join);
        writes.join();

        assertThat(here.count()).isEqualTo(3 * 2 * 30);
        assertThat(one.warnings()).isEmpty();
    }

    private static boolean write(Warehouse warehouse) {
        for (int i = 0; i < 30; i++) {
            warehouse.atomically(() -> {
                warehouse.incrementSynchronized();
                Thread.yield();
                warehouse.incrementSynchronized();
            });
            assertThatThrownBy(() -> warehouse.atomically(() -> {
                        warehouse.incrementSynchronized();
                        Thread.yield();
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(ArithmeticException.class);
        }
        return true;
    }

    @Test
    void readOnlyMethod_waitsForNoRow_andHoldsNone() {
        Warehouse there = other.warehouse("north");
        here.change(Part.MAP, 1);
        String committed = here.contents();

        here.atomically(() -> {
            increment(here);
            assertThat(other.start(there::contents).join()).isEqualTo(committed);
        });
        assertThat(there.reading(() -> {
                    one.start(() -> {
                                increment(here);
                                return true;
                            })
                            .join();
                    return there.count();
                }))
                .isEqualTo(1);
        assertThat(there.reading(there::count)).isEqualTo(2);
    }

    @Test
    void readOnlyMethod_inAnAtomicCall_seesItsChanges_andLetsItChangeTheObjectAfterwards() {
        one.warehouse("south").atomically(() -> {
            assertThat(here.reading(here::count)).isZero();
            increment(here);
            assertThat(here.reading(here::count)).isEqualTo(1);
        });
        assertThat(other.warehouse("north").count()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "NESTED_FIELD", "LIST", "BYTES", "COUNTER"})
    void readOnlyMethodThatChangesState_isRolledBack(Part part) {
        increment(here);
        String before = here.contents();

        assertThatThrownBy(() -> here.changeWhileReading(part))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("changeWhileReading", "readOnly");
        assertThat(here.contents()).isEqualTo(before);
    }

    @Test
    void readOnlyMethodThatChangesState_isRolledBackInAFolderToo(@TempDir Path folder) {
        try (SharedNode node = SharedNode.inFolder(folder)) {
            Warehouse warehouse = node.warehouse("north");
            assertThatThrownBy(() -> warehouse.changeWhileReading(Part.FIELD))
                    .isInstanceOf(IllegalStateException.class);
            increment(warehouse);
            assertThat(warehouse.reading(warehouse::count)).isEqualTo(1);
        }
    }

    @Test
    void journaledCallWithinAReadOnlyMethod_isRolledBackForAllProcesses() {
        increment(here);
        assertThatThrownBy(() -> here.reading(() -> {
                    increment(here);
                    return true;
                }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(here.count()).isEqualTo(1);

        increment(other.warehouse("north"));
        increment(here);
        assertThat(other.warehouse("north").count()).isEqualTo(3);
    }
}
