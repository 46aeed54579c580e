package dev.reknit.scenarios.methods;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class SeatsTest {
    static Stream<BiConsumer<Seats, String>> calls() {
        return Stream.of(Seats::take, Seats::takeOnceMore);
    }

    @ParameterizedTest
    @MethodSource("calls")
    @BeforeLoading(BeforeLoading.MONITOR)
    @OwnWeaver(OwnWeaver.MONITOR)
    void callerHoldsTheMonitor_seesStableStateAndDoesNotDeadlock(BiConsumer<Seats, String> take) throws Exception {
        Seats seats = new Seats();
        Thread other = new Thread(() -> take.accept(seats, "1b"));
        synchronized (seats) {
            other.start();
            while (other.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            for (String each : List.of("1a", "1b", "1c")) {
                if (seats.isFree(each) && !each.equals("1b")) {
                    take.accept(seats, each);
                }
            }
            assertThat(seats.isFree("1b")).isTrue();
        }
        other.join();
        assertThat(List.of("1a", "1b", "1c")).noneMatch(seats::isFree);
    }
}
