package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.state.copy.RestoreFailure;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A failed scope restores the old values from the undo log, and the untracked objects that it has copied. {@code Woven}
 * is a hand-written equivalent of a woven class; a {@link Date} stands for an untracked object.
 */
class LogScopeTest {
    private final Woven.Lower object = new Woven.Lower();

    @Test
    void bodyFails_rollsBackTheFieldsOfEachClassLevel() {
        object.number(1);
        object.fraction(-0.0);
        object.flag(true);
        Object before = new String("before");
        object.reference(before);

        rolledBack(() -> {
            object.number(2);
            object.number(3);
            object.fraction(Double.NaN);
            object.flag(false);
            object.reference("after");
        });

        assertThat(object.number()).isEqualTo(1);
        assertThat(object.fraction()).isEqualTo(-0.0);
        assertThat(object.flag()).isTrue();
        assertThat(object.reference()).isSameAs(before);
    }

    @Test
    void bodyReturns_keepsChanges() {
        committed(() -> object.number(2));

        assertThat(object.number()).isEqualTo(2);
        assertThat(UndoLog.current()).isNull();
    }

    @Test
    void innerFails_rollsBackOnlyItsChanges_andLaterOuterWritesAreLoggedAgain() {
        rolledBack(() -> {
            object.number(1);
            rolledBack(() -> object.number(2));
            assertThat(object.number()).isEqualTo(1);
            object.number(3);
        });

        assertThat(object.number()).isZero();
    }

    @Test
    void innerFailsFirst_laterOuterWritesAreLogged() {
        rolledBack(() -> {
            rolledBack(() -> object.number(2));
            object.number(3);
        });

        assertThat(object.number()).isZero();
    }

    @Test
    void innerReturnsAndOuterFails_innerChangesAreRolledBack() {
        rolledBack(() -> {
            committed(() -> object.number(2));
            object.flag(true);
        });

        assertThat(object.number()).isZero();
        assertThat(object.flag()).isFalse();
    }

    @Test
    void innerScopeLeftOpen_isRolledBackEvenIfTheOuterSucceeds() {
        Scope outer = Woven.GATE.open(object, null);
        object.number(1);
        Woven.GATE.open(object, null);
        object.number(2);

        outer.succeeded();

        assertThat(object.number()).isEqualTo(1);
        assertThat(object.reknit$lock().isLocked()).isFalse();
        assertThat(UndoLog.current()).isNull();
    }

    @Test
    void untrackedObjectInAField_isCopiedWhenTheScopeOpens() {
        Date date = new Date(1);
        object.reference(date);

        rolledBack(() -> date.setTime(2));

        assertThat(date.getTime()).isEqualTo(1);
    }

    @Test
    void untrackedObjectBehindAnotherObject_isCopiedWhenRead() {
        Woven other = new Woven();
        Date date = new Date(1);
        other.reference(date);
        object.reference(other);

        rolledBack(() -> {
            Date reached = (Date) ((Woven) object.reference()).reference();
            reached.setTime(2);
            rolledBack(() -> {
                UndoLog.copyArgument(reached, UndoLog.ofThread());
                reached.setTime(3);
            });
            assertThat(date.getTime()).isEqualTo(2);
        });

        assertThat(date.getTime()).isEqualTo(1);
    }

    @Test
    void untrackedObjectReachedOnlyByTheInnerCall_isRolledBackByTheOuter() {
        Date date = new Date(1);
        object.reference(new Woven());
        ((Woven) object.reference()).reference(date);

        rolledBack(() -> {
            committed(() -> ((Date) ((Woven) object.reference()).reference()).setTime(2));
            assertThat(date.getTime()).isEqualTo(2);
        });

        assertThat(date.getTime()).isEqualTo(1);
    }

    @Test
    void fieldThatOtherClassesMayWrite_isCopied() {
        object.open = "before";
        object.number(1);

        rolledBack(() -> {
            object.open = "after";
            object.number(2);
        });

        assertThat(object.open).isEqualTo("before");
        assertThat(object.number()).isEqualTo(1);
    }

    /** Its hash code depends on its contents. */
    private static final class Key {
        private int value;

        @Override
        public boolean equals(Object other) {
            return other instanceof Key that && that.value == value;
        }

        @Override
        public int hashCode() {
            return value;
        }
    }

    @Test
    void keyChangesBeforeItsMapIsReached_isFoundAfterRollback() {
        Key key = new Key();
        Map<Key, String> table = new HashMap<>(Map.of(key, "value"));
        Woven holder = new Woven();
        holder.reference(table);
        Woven other = new Woven();
        other.reference(key);
        object.reference(new Woven[] {other, holder});
        Woven[] both = (Woven[]) object.reference();

        rolledBack(() -> {
            ((Key) both[0].reference()).value = 7;
            ((Map<?, ?>) both[1].reference()).size();
        });

        assertThat(table).containsEntry(key, "value");
        assertThat(table.get(new Key())).isEqualTo("value");
    }

    @Test
    void hugeScope_releasesTheMemoryOfTheUndoLog() {
        rolledBack(() -> {
            for (int i = 0; i < 100_000; i++) {
                new Woven().number(1);
            }
            assertThat(UndoLog.ofThread().capacity()).isGreaterThan(200_000);
        });

        assertThat(UndoLog.ofThread().capacity()).isLessThan(20_000);
    }

    @Test
    void successiveSmallScopes_retainNoReferences() {
        committed(() -> object.reference("a"));

        assertThat(UndoLog.ofThread().isEmpty()).isTrue();
    }

    @Test
    void undoThrows_rollsBackTheRestAndNamesThePart() {
        List<RestoreFailure> damages = new ArrayList<>();
        UndoLog log = UndoLog.ofThread();
        Scope scope = Woven.GATE.open(object, null);
        object.number(1);
        log.beginEntry(0, 0);
        log.endEntry(new Undo() {
            @Override
            protected void undo(UndoLog from) {
                throw new IllegalStateException("broken");
            }

            @Override
            public String toString() {
                return "a test";
            }
        });
        object.flag(true);

        log.undoTo(0, damages, new ArrayList<>(), List.of());
        scope.succeeded();

        assertThat(object.number()).isZero();
        assertThat(object.flag()).isFalse();
        assertThat(damages).hasSize(1);
        assertThat(RestoreFailure.paths(damages)).contains("a test");
    }

    @Test
    void incompleteUndoEntry_isSkippedByRollback() {
        UndoLog log = UndoLog.ofThread();
        rolledBack(() -> {
            log.beginEntry(1, 1);
            log.put(this);
            log.put(7L);
            object.number(1);
        });

        assertThat(object.number()).isZero();
    }

    private void rolledBack(Runnable body) {
        IllegalStateException failure = new IllegalStateException();
        assertThatThrownBy(() -> inScope(() -> {
                    body.run();
                    throw failure;
                }))
                .isSameAs(failure)
                .hasNoSuppressedExceptions();
    }

    private void committed(Runnable body) {
        inScope(body);
    }

    private void inScope(Runnable body) {
        Scope scope = Woven.GATE.open(object, null);
        try {
            body.run();
        } catch (Throwable failure) {
            scope.failed(failure);
            throw failure;
        }
        scope.succeeded();
    }
}
