package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.scenarios.durable.Depot.Parcel;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each part has one owner, which saves its changes. All calls are verified, without fallback comparisons.
 *
 * <p>The parts are parcels that move between two depots. The assertions show a parcel as {@code weight [scans] [size]};
 * {@code weigh}, {@code scan} and {@code measure} each change one of these.
 */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class MovedPartsTest {
    private static final int PARCELS = 30;
    private static final String NEW = "0 [] [0]";

    @TempDir
    private Path folder;

    /** The first depot starts with parcel 0. Returns the run, which has ended. */
    private Run run(End end, BiConsumer<Depot, Depot> program) {
        Run run = Run.in(folder);
        try (Environment.Binding strict =
                VerificationMode.enable(Environment.current(), VerificationMode.Level.STRICT)) {
            Depot from = new Depot("from");
            from.in(0, new Parcel());
            program.accept(from, new Depot("to"));
        } finally {
            run.end(end);
        }
        return run;
    }

    private String recovered(String depot, int id) {
        try (Run next = Run.in(folder)) {
            return new Depot(depot).parcel(id).toString();
        }
    }

    @ParameterizedTest
    @EnumSource
    void changesOfMovedParts_areSavedByTheNewOwner(End end) {
        Run run = run(end, (from, to) -> {
            for (int id = 1; id < PARCELS; id++) {
                from.in(id, new Parcel());
                Depot.move(from, to, id);
            }
            to.in(0, from.out(0));
            for (int id = 0; id < 2; id++) {
                to.scan(id);
                to.weigh(id);
                to.measure(id);
                Depot.scanAtomically(to, id);
            }
        });

        assertThat(run.events(StoreEvent.Noticed.class)).isEmpty();
        assertThat(recovered("to", 0)).isEqualTo("1 [to, to] [1]");
        assertThat(recovered("to", 1)).isEqualTo("1 [to, to] [1]");
    }

    @Test
    void changeOutsideOfCalls_isSavedByTheNewOwner() {
        run(End.CLEANLY, (from, to) -> {
            Depot.move(from, to, 0);
            Checkpoints.checkpoint(to);
            to.parcel(0).scan("outside");
        });

        assertThat(recovered("to", 0)).isEqualTo("0 [outside] [0]");
    }

    @Test
    void formerOwner_releasesAMovedPartOnceItHasChanged() {
        run(End.KILLED, (from, to) -> {
            Depot.move(from, to, 0);
            to.weigh(0);
            Checkpoints.checkpoint(from);

            assertThat(ChangeTracker.of(to.parcel(0))).isSameAs(ChangeTracker.of(to));
            assertThat(ChangeTracker.sharing(to.parcel(0))).isEmpty();
        });
    }

    @Test
    void partThatMovesBack_bringsItsChangesAlong() {
        run(End.KILLED, (from, to) -> {
            from.in(1, new Parcel());
            from.in(2, new Parcel());
            for (int id = 0; id < 3; id++) {
                to.in(id, from.out(id));
            }
            to.measure(0);
            to.scan(1);
            for (int id = 0; id < 3; id++) {
                from.in(id, to.out(id));
            }
            from.weigh(2);
        });

        assertThat(recovered("from", 0)).isEqualTo("0 [] [1]");
        assertThat(recovered("from", 1)).isEqualTo("0 [to] [0]");
        assertThat(recovered("from", 2)).isEqualTo("1 [] [0]");
    }

    @ParameterizedTest
    @EnumSource
    void partOfARemovedObject_isTakenOver(End end) {
        Run run = run(end, (from, to) -> {
            from.in(1, new Parcel());
            to.in(0, from.parcel(0));
            Checkpoints.remove(Depot.class, "from");
            to.in(1, from.parcel(1));
            for (int id = 0; id < 2; id++) {
                to.scan(id);
                to.weigh(id);
                Depot.scanAtomically(to, id);
            }
        });

        assertThat(recovered("to", 0)).isEqualTo("1 [to, to] [0]");
        assertThat(recovered("to", 1)).isEqualTo("1 [to, to] [0]");
        assertThat(run.events(StoreEvent.Noticed.class))
                .noneMatch(each -> each.what().contains("not saved"));
    }

    @Test
    void sharedPart_isSavedByBoth_andItsChangeIsRejected() {
        run(End.KILLED, (from, to) -> {
            to.in(0, from.parcel(0));
            to.in(1, new Parcel());

            assertThatThrownBy(() -> to.scan(0)).isInstanceOf(RefusedCallException.class);
            assertThatThrownBy(() -> from.weigh(0)).isInstanceOf(RefusedCallException.class);
            assertThatThrownBy(() -> Depot.scanAtomically(to, 0)).isInstanceOf(RefusedCallException.class);
        });

        assertThat(recovered("from", 0)).isEqualTo(NEW);
        assertThat(recovered("to", 0)).isEqualTo(NEW);
    }

    @ParameterizedTest
    @EnumSource
    void reflectiveCopy_isAnotherObject(End end) {
        run(end, (depot, other) -> {
            depot.duplicate(0, 1);
            depot.weigh(1);
            depot.scan(1);
        });

        assertThat(recovered("from", 0)).isEqualTo(NEW);
        assertThat(recovered("from", 1)).isEqualTo("1 [from] [0]");
    }

    @ParameterizedTest
    @EnumSource
    void targetOfAReflectiveCopy_staysTheSameObject(End end) {
        run(end, (depot, other) -> {
            Parcel draft = new Parcel();
            draft.scan("draft");
            depot.overwrite(0, draft);
            depot.weigh(0);
        });

        assertThat(recovered("from", 0)).isEqualTo("1 [draft] [0]");
    }

    @Test
    void reflectiveCopyOutsideOfCalls_isFoundAtShutdown() {
        try (Run run = Run.in(folder)) {
            Depot depot = new Depot("from");
            depot.in(0, new Parcel());
            depot.in(1, new Parcel());
            Checkpoints.checkpoint(depot);
            depot.weigh(1);
            Parcel draft = new Parcel();
            draft.weigh();
            Copier.ALL_FIELDS.accept(draft, depot.parcel(0));
        }

        assertThat(recovered("from", 0)).isEqualTo("1 [] [0]");
    }
}
