package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Logbook;
import com.acme.Logbook.Margin;
import com.acme.Logbook.Page;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A getter replaces a list by a copy outside of calls, so that the stored list has no object in this process. */
class ReplacedContentsTest {
    private static final Class<?> LOGBOOK = WovenClasses.load("StoredLogbook");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();
    private final Logbook there = (Logbook) other.call(() -> Checkpoints.get(LOGBOOK, "diary"));

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void foreignChangeOfTheOriginal_isKept(boolean isCheckpointed) {
        sortHereAndAddThere("Monday", isCheckpointed);

        assertThat(there.find("Monday").notes()).containsExactly("sun", "rain", "wind");
        assertThat(one.events.withCode(StoreCode.CHANGE_AFTER_CLOSE)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copyOfAnUnchangedOriginal_isStored(boolean isCheckpointed) {
        sortHereAndAddThere("Tuesday", isCheckpointed);

        assertThat(there.find("Monday").notes()).containsExactly("rain", "sun");
        assertThat(one.events.withCode(StoreCode.CHANGE_AFTER_CLOSE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copyOfAnElement_isStoredOnlyIfTheOriginalIsUnchanged(boolean isChanged) {
        there.create("Monday");
        Logbook here = (Logbook) one.call(() -> Checkpoints.get(LOGBOOK, "diary"));
        List<Margin> margins = here.find("Monday").margins();
        margins.set(0, new Margin(margins.get(0).width + 1));
        Page theirs = there.find("Monday");
        there.edit(theirs, () -> theirs.margins().get(isChanged ? 0 : 1).width = 9);
        here.create("Tuesday");

        assertThat(there.find("Monday").margins())
                .map(each -> each.width)
                .isEqualTo(isChanged ? List.of(9, 0) : List.of(1, 9));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void movedElement_getsTheForeignChange_andIsStoredOnce(boolean isSwapped) {
        there.create("Monday");
        there.create("Tuesday");
        Logbook here = (Logbook) one.call(() -> Checkpoints.get(LOGBOOK, "diary"));
        List<Margin> from = here.find("Monday").margins();
        List<Margin> to = here.find("Tuesday").margins();
        to.set(0, from.set(0, isSwapped ? to.get(0) : new Margin(0)));
        Page theirs = there.find("Monday");
        there.edit(theirs, () -> theirs.margins().get(0).width = 9);
        here.create("Wednesday");

        assertThat(there.find("Monday").margins()).map(each -> each.width).containsExactly(0, 0);
        assertThat(there.find("Tuesday").margins()).map(each -> each.width).containsExactly(9, 0);
    }

    private void sortHereAndAddThere(String title, boolean isCheckpointed) {
        there.create("Monday");
        there.create("Tuesday");
        addThere("Monday", "sun");
        addThere("Monday", "rain");
        Logbook here = (Logbook) one.call(() -> Checkpoints.get(LOGBOOK, "diary"));
        assertThat(here.find("Monday").sortedNotes()).containsExactly("rain", "sun");
        addThere(title, "wind");
        if (isCheckpointed) {
            Checkpoints.checkpoint(there);
        }
        here.create("Wednesday");
    }

    private void addThere(String title, String note) {
        Page page = there.find(title);
        there.edit(page, () -> page.notes().add(note));
    }
}
