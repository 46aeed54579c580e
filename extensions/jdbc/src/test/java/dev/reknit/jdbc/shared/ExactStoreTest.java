package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Bookings;
import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Numbered;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.transaction.TransactionDefinition;

/** In a shared store, a part changes only in a call or a transaction that has locked its object. */
@Tag("integration")
@Timeout(120)
class ExactStoreTest extends TwoBookingNodes {
    private static void assertRefused(Runnable task) {
        assertThatThrownBy(task::run).isInstanceOf(RefusedCallException.class).hasMessageContaining("change a copy");
    }

    @Test
    void writeWithoutTheLock_throwsBeforeItChangesAnything() {
        start(Kind.WOVEN);
        Booking held = here.find(1);

        assertRefused(() -> held.add(1));
        assertRefused(() -> held.add(1));
        assertRefused(held::notes);
        assertRefused(here.assignment(1, 5));
        assertRefused(() -> transaction(true, true, () -> here.find(1).add(1)));
        here.atomically(
                () -> assertThatThrownBy(one.start(held::notes)::join).hasCauseInstanceOf(RefusedCallException.class));

        save(held);
        assertCredits(100, 100, 100);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    @Test
    void writeInAnAtomicCall_locksTheOwner() {
        start(Kind.WOVEN);
        Booking held = here.find(1);

        here.unlocked(() -> held.add(1)).run();

        assertThat(there.find(1).credit()).isEqualTo(101);
    }

    @Test
    @SuppressWarnings("unchecked")
    void trackedCollections_rejectTheirMutators() {
        start(Kind.WOVEN);
        List<Object> all = here.collections();
        String before = all.toString();

        for (Object each : all) {
            Runnable addition = each instanceof Map
                    ? () -> ((Map<Integer, Integer>) each).put(7, 7)
                    : () -> ((Collection<Integer>) each).add(7);
            assertRefused(addition);
            assertRefused(each instanceof Map<?, ?> map ? map::clear : ((Collection<?>) each)::clear);
            assertThat(all).hasToString(before);
        }
        save();

        assertThat(there.collections()).hasToString(before);
        assertThat(here.collections()).hasToString(before);
    }

    @ParameterizedTest
    @EnumSource
    void findEditSave_followsItsTransaction(Kind kind) {
        start(kind);
        for (boolean commits : List.of(false, true, false)) {
            transaction(false, commits, () -> {
                Booking found = here.find(1);
                found.add(-30);
                save(found);
            });
            transaction(false, commits, () -> here.newest().add(5));
            payThere(2, 1);
        }
        here.unlocked(() -> here.newest().add(5)).run();

        assertCredits(70, 103, 110);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    @Test
    void directWriteOfAMethodThatBeganBeforeItsQuery_followsTheTransaction() {
        start(Kind.WOVEN);

        transaction(false, false, here.assignment(1, 5));
        transaction(false, true, here.assignment(2, 6));

        assertCredits(100, 6, 100);
    }

    @Test
    void queryOfAValue_orInAReadOnlyTransaction_locksNothing() {
        start(Kind.WOVEN);
        Runnable removal = () -> other.start(() -> there.remove(3)).join();

        transaction(false, true, () -> {
            assertThat(here.credit(1)).isEqualTo(100);
            removal.run();
        });
        transaction(true, true, () -> {
            assertThat(here.find(3)).isNull();
            removal.run();
        });
    }

    @ParameterizedTest
    @EnumSource
    void copiesAndRemovedParts_canBeEdited(Kind kind) {
        start(kind);
        Booking copy = here.copyOf(1);
        Booking removed = here.remove(2);

        copy.add(1);
        removed.add(2);
        assertThat(here.find(3).toString()).isNotEmpty(); // May fill a transient field.
        save(copy, removed);

        assertCredits(101, 102, 100);
    }

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "300, false", "300, true"})
    void unwovenTransfer_isRejectedWhole(int count, boolean isChangedElsewhere) {
        start(Kind.UNWOVEN, count);
        Booking from = here.find(1);
        Booking to = here.find(2);
        IntStream.rangeClosed(3, count).forEach(here::find); // Displaces the first two from the watch list.
        save();
        from.add(-30);
        to.add(30);
        if (isChangedElsewhere) {
            payThere(1, 1);
        }

        assertRefused(() -> save(from, to));
        assertRefused(() -> save(from, to));

        save();
        for (Bookings each : List.of(here, there)) {
            assertThat(List.of(each.credit(1), each.credit(2))).containsExactly(isChangedElsewhere ? 101 : 100, 100);
        }
    }

    @Test
    void unwovenEditDuringAnotherCall_isStoredByNeither() {
        start(Kind.UNWOVEN);
        here.atomically(() -> here.find(1).notes().add("old"));
        Booking held = here.find(1);
        List<String> notes = held.notes();
        // The call cannot reach the list through a thread-local variable, and so does not copy it.
        ThreadLocal<Runnable> edit = ThreadLocal.withInitial(
                () -> () -> one.start(() -> notes.add("new")).join());

        assertRefused(() -> here.pay(here.find(2), 1, () -> edit.get().run()));
        assertRefused(() -> save(held));

        assertCredits(100, 100, 100);
        assertThat(there.find(1).notes()).containsExactly("old");
    }

    @Test
    void writeByReflection_followsItsTransaction() {
        start(Kind.WOVEN);

        transaction(false, false, () -> new DirectFieldAccessor(here.find(1)).setPropertyValue("credit", 5));
        transaction(false, true, () -> new DirectFieldAccessor(here.find(2)).setPropertyValue("credit", 6));
        Booking added = here.create(Kind.WOVEN);
        Runnable assignId = () -> new DirectFieldAccessor(added).setPropertyValue("id", 4L);
        transaction(false, false, () -> here.pay(added, 0, assignId));

        assertThat(added.id()).isNull();
        assertCredits(100, 6, 100);
    }

    @ParameterizedTest
    @EnumSource
    void editOfANewEntity_isUndoneByASavepoint_andByAFailedCall(Kind kind) {
        start(kind);
        Booking added = here.create(kind);
        Runnable edit = here.addition(added, 5);

        transaction(false, true, () -> {
            save(added);
            transaction(TransactionDefinition.PROPAGATION_NESTED, false, false, edit);
            assertThatThrownBy(here.unlocked(() -> {
                        edit.run();
                        throw new ArithmeticException();
                    })::run)
                    .isInstanceOf(ArithmeticException.class);
        });

        assertCredits(100, 100, 100, 100);
    }

    @ParameterizedTest
    @EnumSource
    void editByUnwovenCode_ofAPartFromBeforeASavepoint_isUndone(Kind kind) {
        start(kind);
        Booking added = here.create(kind);

        transaction(false, true, () -> {
            save(added);
            Booking found = here.find(1);
            Booking unchanged = here.find(2);
            found.add(1);
            for (boolean commits : List.of(false, true, false)) {
                transaction(TransactionDefinition.PROPAGATION_NESTED, false, commits, () -> {
                    added.add(5);
                    found.add(5);
                    unchanged.add(5);
                });
            }
        });

        assertCredits(106, 105, 100, 105);
    }

    @ParameterizedTest
    @EnumSource
    void innerTransaction_cannotMakeTheFirstEditOfAPart(Kind kind) {
        start(kind);

        assertThatThrownBy(() -> transaction(false, true, () -> {
                    Booking held = here.find(1);
                    transaction(TransactionDefinition.PROPAGATION_REQUIRES_NEW, false, false, () -> held.add(1));
                }))
                .hasStackTraceContaining("cannot commit apart");

        assertCredits(100, 100, 100);
    }

    @Test
    void writeOfAPublicField_throwsBeforeItChangesAnything() {
        start(Kind.OPEN);
        Booking held = here.find(1);

        assertRefused(() -> held.setId(9L));

        assertThat(held.id()).isOne();
    }

    @Test
    void checkpoint_storesNoEdit() {
        start(Kind.UNWOVEN);
        Booking held = here.find(1);
        held.add(1);

        Checkpoints.checkpoint(here);

        assertRefused(() -> save(held));
        assertCredits(100, 100, 100);
    }

    @Test
    void replacedPart_cannotEraseAForeignChange() {
        start(Kind.CACHING);
        Booking held = here.find(1);
        payThere(1, 5);

        assertRefused(() -> here.put(held));

        assertCredits(105, 100, 100);
    }

    @Test
    void collectionWrittenDuringAnotherCall_doesNotAffectThatCall() {
        start(Kind.WOVEN);
        List<?> held = (List<?>) here.collections().get(0);

        here.atomically(() -> {
            held.remove(0);
            assertThatThrownBy(one.start(() -> held.remove(0))::join).hasCauseInstanceOf(RefusedCallException.class);
        });

        assertThat(there.collections().get(0)).isEqualTo(List.of(2, 3));
    }

    @ParameterizedTest
    @EnumSource
    void newEntity_losesItsIdAtEachKindOfRollback(Kind kind) {
        start(kind);
        Booking added = here.create(kind);
        Runnable nested = () -> transaction(TransactionDefinition.PROPAGATION_NESTED, false, false, () -> save(added));

        transaction(false, false, () -> save(added));
        transaction(false, true, nested);
        transaction(false, true, () -> {
            here.find(1).add(1);
            nested.run();
            assertThatThrownBy(() -> here.atomically(() -> {
                        save(added);
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(ArithmeticException.class);
        });

        assertThat(added.id()).isNull();
        assertCredits(101, 100, 100);
    }

    @ParameterizedTest
    @CsvSource({"WOVEN, true", "WOVEN, false", "UNWOVEN, true", "UNWOVEN, false"})
    void innerTransaction_mayReadButNotEditThePartsOfTheOuterOne(Kind kind, boolean commits) {
        start(kind);
        int inner = TransactionDefinition.PROPAGATION_REQUIRES_NEW;

        transaction(false, true, () -> {
            here.find(1).add(1);
            transaction(inner, false, commits, () -> here.find(2));
        });
        assertThatThrownBy(() -> transaction(false, true, () -> {
                    Booking held = here.find(1);
                    held.add(1);
                    transaction(inner, false, commits, () -> held.add(1));
                }))
                .hasStackTraceContaining("cannot commit apart");
        assertThatThrownBy(() -> transaction(false, true, () -> {
                    Booking held = here.find(1);
                    transaction(inner, false, commits, () -> save(held));
                }))
                .hasMessageContaining("outer transaction must be read-only");
        transaction(true, true, () -> {
            here.find(1);
            transaction(inner, false, true, () -> here.find(2).add(1));
        });

        assertCredits(101, 101, 100);
    }

    @Test
    @SuppressWarnings("JavaUtilDate")
    void editOfALongHeldDate_isNotSilentlyOverwritten() {
        start(Kind.WOVEN);
        there.atomically(() ->
                IntStream.range(0, 300).forEach(i -> there.collections().add(0, new Date(i))));
        List<Object> dates = here.collections();
        Date held = (Date) dates.get(0);
        IntStream.range(1, 300).forEach(i -> assertThat(dates.get(i)).isNotSameAs(held));
        save();

        held.setTime(-1);
        there.atomically(() -> ((Date) there.collections().get(0)).setTime(7));

        assertRefused(this::save);
        assertThat(here.collections().get(0)).isEqualTo(new Date(7));
    }

    @Test
    void rejectedFirstCommit_isNotTakenForAnEdit() {
        Numbered invoice = (Numbered) one.call(() -> Checkpoints.get(WovenClasses.load("Invoice"), "a"));
        assertThatThrownBy(() -> invoice.atomically(() -> {
                    invoice.add("rejected");
                    AtomicUnit.current().setRollbackOnly("the test rejects it");
                }))
                .hasMessageContaining("the test rejects it");

        invoice.add("accepted");

        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    @Test
    void factoryOfAnotherObject_cannotChangeAPart() {
        start(Kind.WOVEN);
        Booking held = here.find(1);

        assertRefused(() -> one.call(() -> Checkpoints.get(BOOKINGS, "other", key -> {
            held.add(1);
            throw new AssertionError("the write was accepted");
        })));
    }

    @ParameterizedTest
    @CsvSource({"on, WOVEN", "on, UNWOVEN", "true, WOVEN"})
    void editBeforeAForeignChange_isRefused_withEachValueOfTheSetting(String value, Kind kind) {
        one.set("shared", value);
        start(kind);
        Booking found = here.find(1);

        assertRefused(() -> {
            found.add(500);
            payThere(1, 5);
            here.put(found);
        });

        assertThat(here.credit(1)).isEqualTo(there.credit(1)).isEqualTo(kind == Kind.WOVEN ? 100 : 105);
    }

    @Test
    void unknownMode_isRejected() {
        assertThatThrownBy(() -> get(one.set("shared", "strict"))).hasMessageContaining("strict");
    }

    @ParameterizedTest
    @EnumSource(names = {"WOVEN", "UNWOVEN"})
    void saveAmongManyBookings_allocatesLittle(Kind kind) {
        start(kind, MANY);

        long[] bytes = IntStream.rangeClosed(1, 21)
                .mapToLong(id -> {
                    Booking copy = here.copyOf(id);
                    copy.add(1);
                    return allocatedBy(() -> save(copy));
                })
                .sorted()
                .toArray();

        System.out.println("A save of a " + kind + " booking allocates " + bytes[10] + " bytes");
        assertThat(bytes[10]).isLessThan(100_000);
    }
}
