package dev.reknit.runtime.state.threads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.StateRestoreException;
import dev.reknit.runtime.state.ArrayLog;
import dev.reknit.runtime.state.CapturedState;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.UseLog;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks of tracked state beside a second thread, with scopes and barriers that are called by hand. */
class ThreadWritesTest {
    private final Map<String, Integer> counts = new TrackedHashMap<>(Map.of("nuts", 9, "bolts", 9));
    private final Receiver stock = new Receiver();

    private static final class Receiver {
        private static final CheckpointGate GATE =
                CheckpointGate.create(MethodHandles.lookup(), "call", "(Ljava/lang/Runnable;)V");

        @Checkpointed
        void call(Runnable body) {
            Scope scope = GATE.open(this, null);
            body.run();
            scope.succeeded();
        }
    }

    /** Runs steps in a call that then fails, and returns the reports of its rollback. */
    private static Throwable[] fail(Runnable... steps) {
        Exception declined = new IllegalStateException("declined");
        Scope scope = Receiver.GATE.open(new Receiver(), null);
        List.of(steps).forEach(each -> CapturedState.add(each, scope));
        try {
            List.of(steps).forEach(Runnable::run);
        } finally {
            scope.failed(declined);
        }
        return declined.getSuppressed();
    }

    private Runnable take(String... articles) {
        return () -> List.of(articles).forEach(each -> counts.merge(each, -1, Integer::sum));
    }

    private Runnable inStock(Runnable step) {
        return () -> stock.call(step);
    }

    private Runnable underMonitor(Runnable step) {
        return () -> {
            UseLog.locking(stock, stock, UndoLog.current());
            synchronized (stock) {
                step.run();
                UseLog.unlocking(stock, UndoLog.current());
            }
        };
    }

    private static Runnable onOtherThread(Runnable step) {
        return () -> CompletableFuture.runAsync(step, task -> new Thread(task).start())
                .join();
    }

    @Test
    void otherKey_isSeparated() {
        assertThat(fail(inStock(take("nuts")), onOtherThread(inStock(take("bolts")))))
                .isEmpty();
        assertThat(counts).isEqualTo(Map.of("nuts", 9, "bolts", 8));
    }

    @Test
    void sameKey_keepsTheWholeNestedCall() {
        assertThat(fail(inStock(take("nuts", "bolts")), onOtherThread(inStock(take("nuts")))))
                .hasExactlyElementsOfTypes(StateRestoreException.class);
        assertThat(counts).isEqualTo(Map.of("nuts", 7, "bolts", 8));
    }

    @Test
    void sameKey_keepsAllWritesUnderTheMonitor() {
        assertThat(fail(underMonitor(take("nuts", "bolts")), onOtherThread(inStock(take("nuts")))))
                .hasExactlyElementsOfTypes(StateRestoreException.class);
        assertThat(counts).isEqualTo(Map.of("nuts", 7, "bolts", 8));
    }

    @Test
    void earlierWrite_isNoConflict() {
        assertThat(fail(onOtherThread(inStock(take("nuts"))), inStock(take("nuts"))))
                .isEmpty();
        assertThat(counts).containsEntry("nuts", 8);
    }

    @Test
    void writeThatWasRolledBack_isNoConflict() {
        assertThat(fail(inStock(take("nuts")), onOtherThread(() -> fail(inStock(take("nuts"))))))
                .isEmpty();
        assertThat(counts).containsEntry("nuts", 9);
    }

    @Test
    void writeOutsideOfCalls_keepsOnlyItsKey() {
        assertThat(fail(take("nuts", "bolts"), onOtherThread(take("nuts"))))
                .hasExactlyElementsOfTypes(StateRestoreException.class);
        assertThat(counts).isEqualTo(Map.of("nuts", 7, "bolts", 9));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void nestedFailure_seesOnlyItsOwnSections(int depth) {
        Runnable nested = () -> assertThat(fail(inStock(take("bolts")), onOtherThread(inStock(take("nuts")))))
                .isEmpty();
        for (int i = 1; i < depth; i++) {
            Runnable inner = nested;
            nested = () -> new Receiver().call(inner);
        }

        assertThat(fail(inStock(take("nuts")), nested)).hasExactlyElementsOfTypes(StateRestoreException.class);
        assertThat(counts).isEqualTo(Map.of("nuts", 7, "bolts", 9));
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 1", "1, 0, 0"})
    void arrayElement_conflictsOnlyWithItself(int otherIndex, int expected, int reports) {
        int[] seats = new int[1000];

        assertThat(fail(inStock(book(seats, 0)), onOtherThread(inStock(book(seats, otherIndex)))))
                .hasSize(reports);
        assertThat(seats).startsWith(expected, otherIndex);
    }

    private static Runnable book(int[] seats, int index) {
        return () -> {
            ArrayLog.write(seats, index, Objects.requireNonNull(UndoLog.current()));
            seats[index]++;
        };
    }
}
