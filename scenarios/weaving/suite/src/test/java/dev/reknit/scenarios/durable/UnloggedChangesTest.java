package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.scenarios.durable.Club.Change;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes by reflection, through indexes and through views are saved by a commit, and undone by a rollback. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
@Tag("integration")
class UnloggedChangesTest {
    private final Path folder;
    private Run run;
    private Club club;
    private final String initial;

    UnloggedChangesTest(@TempDir Path folder) {
        this.folder = folder;
        run = Run.in(folder);
        club = newClub();
        club.admit(100);
        initial = club.describe();
    }

    Club newClub() {
        return new Club();
    }

    @AfterEach
    void end() {
        run.end(End.KILLED);
    }

    @ParameterizedTest
    @EnumSource
    void workOfOtherThreads_isSavedByAnAtomicCall(Club.Parallel change) {
        checkpoint();
        club.atomicInParallel(change);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @EnumSource
    void workOfOtherThreads_isSavedByAJournaledCall(Club.Parallel change) {
        assumeFalse(club instanceof Club.Replayed, "replay divides the work differently");
        checkpoint();
        club.journaledInParallel(change);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @EnumSource
    void atomicCall_survivesACrash(Change change) {
        checkpoint();
        club.atomic(change, false);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @EnumSource
    void journaledCall_survivesACrash(Change change) {
        checkpoint();
        club.journaled(change, false);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "DATE", "BUFFER"})
    void journaledCall_isInTheCheckpointThatReplacesIt(Change change) {
        checkpoint();
        club.journaled(change, false);
        club.atomic(Change.BUILDER, false);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @EnumSource(names = {"FIELD", "ATOMIC", "COLLECTION"})
    void partThatNoCheckpointHas_survivesACrash(Change change) {
        club.buildIndex();
        club.atomicAround(change, false, false);

        assertChangeSurvives();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedCalls_restoreTheStateAndNothingElse(boolean afterCheckpoint) {
        if (afterCheckpoint) {
            checkpoint();
        }
        club.buildIndex();
        for (Change change : Change.values()) {
            assertRolledBack(change, () -> club.journaled(change, true));
            assertRolledBack(change, () -> club.atomic(change, true));
            assertRolledBack(change, () -> club.checkpointed(change, true));
        }

        assertThat(club.attempts).hasValue(3L * Change.values().length);
        assertThat(club.attempted).hasSize(3 * Change.values().length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failedOuterCall_restoresTheChangesOfInnerOnes(boolean innerFails) {
        checkpoint();
        for (Change change : Change.values()) {
            assertRolledBack(change, () -> club.atomicAround(change, innerFails, true));
            assertRolledBack(change, () -> club.journaledAround(change, innerFails, true));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reflectionInAService_isRolledBackOrSaved(boolean byHandle) throws ReflectiveOperationException {
        checkpoint();
        assertThatThrownBy(() -> Clerk.rename(club, byHandle, true)).hasMessage("refused");
        assertThat(club.describe()).isEqualTo(initial);
        Clerk.rename(club, byHandle, false);

        assertChangeSurvives();
    }

    @Test
    void failedCallWithinAnAtomicOne_isRolledBack() {
        checkpoint();
        for (Change change : Change.values()) {
            club.atomicAround(change, true, false);
            assertThat(club.describe()).as("%s", change).isEqualTo(initial);
        }
    }

    /** Logged calls of earlier releases were acknowledged with that change. */
    @Test
    void failedCallWithinAJournaledOne_isRolledBack_unlessThatIsReplayed() {
        checkpoint();
        club.journaledAround(Change.FIELD, true, false);

        if (club instanceof Club.Replayed) {
            assertChangeSurvives();
        } else {
            assertThat(club.describe()).isEqualTo(initial);
        }
    }

    @Test
    void changesBetweenJournaledCalls_areLoggedBeforeEach() {
        checkpoint();
        club.renameAndRemember(List.of("one", "two", "new"));

        assertChangeSurvives();
    }

    @Test
    void passingALargePart_isReportedOnceWithItsPlace() {
        club.admit(1_500);
        club.journaled(Change.FIELD, false);
        assertThat(warnings()).isEmpty();
        club.journaled(Change.WHOLE_STATE, false);
        club.journaled(Change.WHOLE_STATE, false);

        assertThat(warnings()).singleElement().asString().contains("Club.make(Club.java:", "only the objects");
    }

    private List<String> warnings() {
        return run.events(StoreEvent.Noticed.class).stream()
                .map(StoreEvent.Noticed::what)
                .toList();
    }

    private void checkpoint() {
        Checkpoints.checkpoint(club);
        club.buildIndex();
    }

    private void assertRolledBack(Change change, Runnable call) {
        assertThatThrownBy(call::run).hasMessage("refused").hasNoSuppressedExceptions();
        assertThat(club.describe()).as("%s", change).isEqualTo(initial);
    }

    private void assertChangeSurvives() {
        String acknowledged = club.describe();
        run.end(End.KILLED);
        run = Run.in(folder);
        club = newClub();
        assertThat(club.describe()).isEqualTo(acknowledged).isNotEqualTo(initial);
    }
}
