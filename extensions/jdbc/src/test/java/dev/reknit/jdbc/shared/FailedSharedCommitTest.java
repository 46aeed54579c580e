package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A call whose commit fails is rolled back in memory, so that a repetition applies it once. */
@Tag("integration")
@Timeout(120)
@ParameterizedClass
@MethodSource("cases")
class FailedSharedCommitTest extends TwoBookingNodes {
    private final Kind kind;
    private final boolean isAtomic;

    static Stream<Arguments> cases() {
        return Stream.of(Kind.WOVEN, Kind.OPEN, Kind.UNWOVEN)
                .flatMap(kind -> Stream.of(false, true).map(isAtomic -> Arguments.of(kind, isAtomic)));
    }

    FailedSharedCommitTest(Kind kind, boolean isAtomic) {
        this.kind = kind;
        this.isAtomic = isAtomic;
        start(kind);
    }

    /** Breaks the connection of a call, and has the other application commit first. */
    private void fail(Consumer<Runnable> call, Runnable foreign) {
        assertThatThrownBy(() -> run(call, () -> {
                    one.wire.cutAt(one.wire.messages() + 1, false);
                    one.wire.before(
                            one.wire.messages() + 2,
                            () -> other.start(() -> {
                                        foreign.run();
                                        return true;
                                    })
                                    .join());
                }))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("not committed");
    }

    private void run(Consumer<Runnable> call, Runnable atEnd) {
        if (isAtomic) {
            here.atomically(() -> call.accept(atEnd));
        } else {
            call.accept(atEnd);
        }
    }

    @Test
    void repeatedInsertion_replacesNoOtherBooking() {
        Booking ours = here.create(kind);
        ours.add(1);

        fail(then -> here.saveAll(List.of(ours), then), () -> there.saveAll(List.of(there.create(kind)), () -> {}));
        save(ours);

        assertCredits(100, 100, 100, 100, 101);
        assertThat(ours.version()).isOne();
        assertThat(one.events.withCode(StoreCode.CHANGE_AFTER_CLOSE)).isEmpty();
    }

    @Test
    void repeatedInsertion_thatWasStoredWithoutAnAnswer_isAppliedOnce() {
        Booking ours = here.create(kind);

        assertThatThrownBy(() -> run(
                        then -> here.saveAll(List.of(ours), then),
                        () -> one.wire.beforeCommit(() -> one.wire.endAt(one.wire.messages(), true, () -> {}))))
                .hasMessageContaining("unknown");
        one.wire.setDown(false);
        payThere(1, 1);
        assertThatThrownBy(() -> save(ours)).hasMessageContaining("outdated");

        assertCredits(101, 100, 100, 100);
    }

    @Test
    void repeatedSaveThatRaisesAVersion_storesItsEdit() {
        Booking edited = here.copyOf(1);
        edited.add(-30);

        fail(then -> here.saveAll(List.of(edited), then), () -> payThere(2, 1));
        fail(then -> here.saveAll(List.of(edited), then), () -> payThere(2, 1));
        save(edited);

        assertCredits(70, 102, 100);
        assertThat(there.find(1).version()).isEqualTo(2);
    }

    @Test
    void enclosingCall_isRolledBackToo() {
        Booking ours = here.create(kind);
        fail(then -> here.checkpointed(() -> here.saveAll(List.of(ours), then)).run(), () -> payThere(2, 1));

        assertThat(ours.id()).isNull();
        save(ours);
        assertCredits(100, 101, 100, 100);
    }

    @Test
    void repeatedRequest_appliesItsEditOnce() {
        Booking first = here.copyOf(1);
        first.add(-30);
        fail(then -> here.saveAll(List.of(first), then), () -> payThere(2, 1));

        Booking second = here.copyOf(1);
        second.add(-30);
        save(second);

        assertCredits(70, 101, 100);
    }

    @Test
    void repeatedEditOfTheSamePart_isAppliedOnce() {
        Booking held = here.find(1);
        Consumer<Runnable> request = then -> {
            Booking edited = held.copy();
            edited.add(5);
            here.saveAll(List.of(edited), then);
        };
        fail(request, () -> payThere(2, 1));

        assertThat(here.find(1)).isSameAs(held);
        request.accept(() -> {});

        assertCredits(105, 101, 100);
    }

    private Booking withLazyNotes() {
        Booking held = here.find(1);
        here.atomically(() -> assertThat(here.find(1).notes()).isEmpty());
        assertThat(held.notes()).isEmpty();
        return held;
    }

    @Test
    void bookingOfAnotherRequest_erasesNoPayment() {
        Booking held = withLazyNotes();

        fail(then -> here.pay(here.find(2), 1, then), () -> payThere(1, 5));
        here.put(held);

        assertCredits(105, 100, 100);
    }

    @Test
    void failedCallsOnAHeldBooking_leaveNoWrite() {
        Booking held = withLazyNotes();

        fail(then -> here.pay(held, 1, then), () -> payThere(2, 1));
        fail(then -> here.pay(held, 1, then), () -> payThere(2, 1));
        here.pay(held, 10, () -> {});
        here.put(held);

        assertCredits(110, 102, 100);
    }
}
