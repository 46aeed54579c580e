package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Turnover;
import com.acme.Turnover.Receipt;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unwoven argument that a call only reads needs no touch, which would take about 400 bytes. */
@Tag("integration")
class CostOfArgumentsTest {
    private static final Class<?> TURNOVER = WovenClasses.load("StoredTurnover");
    private static final int CALLS = 7;
    private static final long AMOUNT = 1_000;

    private final SharedNode node = new SharedNode(TestDatabase.emptyInMemory()).pause();
    private final Turnover turnover = (Turnover) node.call(() -> Checkpoints.get(TURNOVER, "shop"));

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 10_000})
    void oneCall_allocatesLittleForEachArgument(int count) {
        assertThat(bytesPerReceipt(count, turnover::addAll)).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 10_000})
    void atomicCall_takesOverTheCopiesWithoutTouches(int count) {
        assertThat(bytesPerReceipt(count, turnover::addAllAtomically)).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 10_000})
    void nestedCallForEachArgument_allocatesLittle(int count) {
        assertThat(bytesPerReceipt(count, turnover::addEach)).isLessThan(300);
    }

    private long bytesPerReceipt(int count, Consumer<List<Receipt>> call) {
        long difference = bytesOfACall(2 * count, call) - bytesOfACall(count, call);
        assertThat(turnover.total()).isEqualTo(3 * AMOUNT * count * CALLS);
        return difference / count;
    }

    /** Returns the minimum, since the first call after a garbage collection creates the arrays for its copies again. */
    private static long bytesOfACall(int count, Consumer<List<Receipt>> call) {
        List<Receipt> receipts = Stream.generate(() -> new Receipt().withAmount(AMOUNT))
                .limit(count)
                .toList();
        return LongStream.generate(() -> allocatedBy(() -> call.accept(receipts)))
                .limit(CALLS)
                .min()
                .orElseThrow();
    }
}
