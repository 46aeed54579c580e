package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Club;
import dev.reknit.jdbc.Club.Member;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A change of another process neither erases the unsaved (transient) fields of an element that the application still
 * holds, nor leaves a stale cache. {@code here} and {@code there} are the same shared object in two processes.
 */
@Timeout(300)
@Tag("integration")
class HeldUnsavedFieldsTest {
    private static final Class<?> CLUB = WovenClasses.load("CardClub");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Club here = (Club) one.call(() -> Checkpoints.get(CLUB, "chess"));
    private final Club there = (Club) other.call(() -> Checkpoints.get(CLUB, "chess"));
    private final Member held = here.join("welcome");

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void heldPart_keepsItsTransientValue() {
        there.join("hello");
        assertThat(here.members()).hasSize(2);
        assertThat(held.token()).isEqualTo("welcome");
    }

    @Test
    void cacheInTheState_followsAForeignChange() {
        assertThat(held.points()).isZero();
        there.reward(there.members().get(0));
        assertThat(here.members().get(0).points()).isOne();
    }

    @Test
    void replacedPart_cannotChangeTheContentsOfItsSuccessor() {
        there.join("hello");
        assertThatThrownBy(() -> here.reward(held)).isInstanceOf(RefusedCallException.class);
        assertThat(there.members().get(0).points()).isZero();
    }

    @Test
    void elementWithoutUnsavedFields_keepsItsIdentity_besideOthers() {
        Member guest = here.join(null);
        there.join("hello");
        assertThat(here.leave(guest)).isTrue();
    }
}
