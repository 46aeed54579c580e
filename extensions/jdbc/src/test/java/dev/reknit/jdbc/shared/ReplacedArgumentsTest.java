package dev.reknit.jdbc.shared;

import static com.acme.Notebook.Holder.LIST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Notebook;
import com.acme.Notebook.Editable;
import com.acme.Notebook.History;
import com.acme.Notebook.Note;
import com.acme.Notebook.Renderer;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two processes share a list of unwoven notes. When one of them edits a note, the other reloads the list. It may then
 * have to <i>replace</i> its instance of that note by a new one, the <i>successor</i>, although its application still
 * holds the old instance.
 *
 * <p>A change of the old instance is not saved. A call that makes one is therefore rejected if the successor, which
 * lacks the change, stays in the state. The assertions show a note as {@code id:edits}, followed by its attachment.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class ReplacedArgumentsTest {
    private static final Class<?> NOTEBOOK = WovenClasses.load("PlainNotebook");
    private static PostgresDatabase server;

    private final DataSource database = new DriverManagerDataSource(server.newSchemaUrl());
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Notebook here = notebook(one, "ann");
    private final Notebook there = notebook(other, "ann");

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private static Notebook notebook(SharedNode node, String key) {
        return (Notebook) node.call(() -> Checkpoints.get(NOTEBOOK, key));
    }

    /** Adds two notes, and has the other process edit the first. Returns the old instance of that note. */
    private Note replacedNote(Object attachment) {
        Note note = new Note(1, attachment);
        here.add(LIST, note);
        here.add(LIST, new Note(2, null));
        there.edit(LIST, there.first());
        assertThat(here.first()).isNotSameAs(note);
        return note;
    }

    @Test
    void callThatEditsAReplacedNoteAndRemovesItsSuccessor_commits() {
        Note replaced = replacedNote(new History());

        here.changeFirst(successor -> {
            replaced.edit();
            here.notes(LIST).remove(successor);
        });

        assertThat(there.notes(LIST)).hasToString("[2:0]");
    }

    @Test
    void callThatStoresACopyOfAnEditedReplacedNote_commits_alsoAfterFurtherReloadsAndCheckpoints() {
        Note replaced = replacedNote(new Renderer());
        Checkpoints.checkpoint(here);
        there.edit(LIST, there.first());
        Checkpoints.checkpoint(there);

        here.changeFirst(successor -> {
            replaced.edit();
            here.notes(LIST).remove(successor);
            here.add(LIST, new Note(replaced.id + replaced.edits + 1, null));
        });

        assertThat(there.notes(LIST)).hasToString("[2:0, 3:0]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callThatEditsAReplacedNoteWhoseSuccessorAnotherProcessHasRemoved_commits(boolean usesTwoObjects) {
        Note replaced = replacedNote(new History());
        there.changeFirst(successor -> there.notes(LIST).remove(successor));
        Checkpoints.checkpoint(there);
        Runnable resubmit = () -> here.changeFirst(any -> {
            replaced.edit();
            here.add(LIST, new Note(3, null));
        });

        if (usesTwoObjects) {
            one.get("ann").atomically(resubmit);
        } else {
            resubmit.run();
        }

        assertThat(there.notes(LIST)).hasToString("[2:0, 3:0]");
    }

    @Test
    void callThatEditsAReplacedNoteAndArchivesACopyInAnotherObject_commits() {
        Note replaced = replacedNote(new History());
        Notebook archive = notebook(one, "archive");

        one.get("ann").atomically(() -> {
            here.changeFirst(successor -> {
                replaced.edit();
                here.notes(LIST).remove(successor);
            });
            archive.add(LIST, new Note(replaced.id, null));
        });

        assertThat(there.notes(LIST)).hasToString("[2:0]");
        assertThat(notebook(other, "archive").notes(LIST)).hasToString("[1:0]");
    }

    @Test
    void callThatSetsOnlyAnUnsavedFieldOfAReplacedNote_commits() {
        Note replaced = replacedNote(new Renderer());

        here.changeFirst(successor -> {
            ((Renderer) replaced.attachment).glyphs = "loaded";
            here.add(LIST, new Note(3, null));
        });

        assertThat(there.notes(LIST)).hasSize(3);
    }

    @Test
    void callThatEditsAReplacedNoteAndRemovesAnotherNote_isRejected() {
        Note replaced = replacedNote(new History());

        assertRejected(successor -> {
            ((Editable) replaced.attachment).edit();
            here.notes(LIST).removeIf(each -> each.id == 2);
        });
    }

    @Test
    void callThatEditsAReplacedNoteAndRetainsTheAttachmentOfItsSuccessor_isRejected() {
        Note replaced = replacedNote(new History());

        assertRejected(successor -> {
            replaced.edit();
            here.notes(LIST).remove(successor);
            here.add(LIST, new Note(3, successor.attachment));
        });
    }

    @Test
    void callThatEditsAReplacedNoteAndMovesItsSuccessorToAnotherObject_isRejected() {
        Note replaced = replacedNote(new History());
        Notebook archive = notebook(one, "archive");
        Wallet.Rich wallet = one.get("ann");
        Runnable move = () -> {
            Note successor = here.first();
            here.changeFirst(any -> {
                replaced.edit();
                here.notes(LIST).remove(successor);
            });
            archive.add(LIST, successor);
        };

        assertThatThrownBy(() -> wallet.atomically(move)).hasMessageContaining("no longer a part");
        assertThat(there.notes(LIST)).hasToString("[1:1 [0], 2:0]");
        assertThat(archive.notes(LIST)).isEmpty();
    }

    private void assertRejected(Consumer<Note> change) {
        assertThatThrownBy(() -> here.changeFirst(change))
                .isInstanceOf(RefusedCallException.class)
                .hasMessageContaining("no longer a part");
        assertThat(there.notes(LIST)).hasToString("[1:1 [0], 2:0]");
    }
}
