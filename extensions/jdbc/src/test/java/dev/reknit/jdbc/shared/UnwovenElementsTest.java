package dev.reknit.jdbc.shared;

import static com.acme.Notebook.Holder.HASH_SET;
import static com.acme.Notebook.Holder.LIST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Notebook;
import com.acme.Notebook.Details;
import com.acme.Notebook.History;
import com.acme.Notebook.Holder;
import com.acme.Notebook.Note;
import com.acme.Notebook.Price;
import com.acme.Notebook.Renderer;
import com.acme.Notebook.Tags;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * An edit of a held unwoven element is saved or rejected, and a foreign change does not reach its other holders.
 *
 * <p>{@code here} and {@code there} are the same notebook in two processes, and its notes are the elements. A change by
 * the other process updates a note that was loaded in place, but <i>replaces</i> one that the application has created.
 * A note prints as {@code id:edits}, followed by its attachment.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class UnwovenElementsTest {
    private static final Class<?> NOTEBOOK = WovenClasses.load("PlainNotebook");
    private static final Note TEMPLATE = new Note(7, new Note(8, null));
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

    static Stream<Named<Supplier<Object>>> attachments() {
        return Stream.of(
                Named.of("none", () -> null),
                Named.of("values of the JDK", Details::new),
                Named.of("only final fields", History::new),
                Named.of("an immutable object", () -> new Price(5)),
                Named.of("a pattern", () -> Pattern.compile("a+")),
                Named.of("a library's map", Tags::new));
    }

    @ParameterizedTest
    @MethodSource("attachments")
    void editsOfLoadedElements_areAllSaved(Supplier<Object> attachment) {
        inThirdProcess(notebook -> notebook.add(LIST, new Note(1, attachment.get())));
        assertEditsAreSaved(new Note(1, attachment.get()));
    }

    @Test
    void editsOfALoadedElementWithATrackedList_areAllSaved() {
        inThirdProcess(notebook -> notebook.addWithHistory(1));
        assertEditsAreSaved(new Note(1, new History()));
    }

    private void inThirdProcess(Consumer<Notebook> change) {
        try (SharedNode third = new SharedNode(database)) {
            change.accept(notebook(third, "ann"));
        }
    }

    private void assertEditsAreSaved(Note expected) {
        Note heldHere = here.first();
        Note heldThere = there.first();
        for (int i = 0; i < 3; i++) {
            there.edit(LIST, heldThere);
            here.edit(LIST, heldHere);
            expected.edit();
            expected.edit();
            if (i == 1) {
                Checkpoints.checkpoint(here);
            }
        }
        assertThat(there.first()).isSameAs(heldThere).hasToString(expected.toString());
        assertThat(here.first()).isSameAs(heldHere).hasToString(expected.toString());
        assertThat(List.of(one, other)).flatMap(SharedNode::warnings).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("attachments")
    void editOfAnElementThatTheApplicationHasCreated_isRejected_untilItIsGotAgain(Supplier<Object> attachment) {
        here.add(LIST, new Note(1, attachment.get()));
        Note replaced = here.first();
        there.edit(LIST, there.first());

        assertThatThrownBy(() -> here.edit(LIST, replaced)).isInstanceOf(RefusedCallException.class);

        Note expected = new Note(1, attachment.get());
        assertThat(replaced).hasToString(expected.toString());
        expected.edit();
        assertEditsAreSaved(expected);
    }

    @Test
    void editWithinAReplacedElement_isRejected_alsoAfterFurtherReloads() {
        here.add(LIST, new Note(1, new History()));
        Note replaced = here.first();
        for (int i = 0; i < 2; i++) {
            there.edit(LIST, there.first());
            assertThat(here.first().edits).isEqualTo(i + 1);
        }

        assertThatThrownBy(() -> here.editAttachment(replaced)).isInstanceOf(RefusedCallException.class);
        assertThatThrownBy(() -> here.changeFirst(any -> replaced.edit())).isInstanceOf(RefusedCallException.class);
        assertThat(there.first()).hasToString("1:2 [0, 1]");
    }

    @Test
    void replacedElement_cannotBeAddedAgain() {
        Note note = new Note(1, null);
        here.add(HASH_SET, note);
        there.edit(HASH_SET, there.notes(HASH_SET).iterator().next());

        assertThatThrownBy(() -> here.add(LIST, note)).hasMessageContaining("outdated");

        assertThat(there.notes(LIST)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void heldKeys_areFound_afterRandomEditsInBothProcesses(Holder holder) {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("Seed " + seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<Note> expected = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            expected.add(new Note(id, null));
        }
        inThirdProcess(notebook -> expected.forEach(each -> notebook.add(holder, new Note(each.id, null))));
        List<Notebook> notebooks = List.of(here, there);
        List<List<Note>> held = notebooks.stream()
                .map(each -> each.notes(holder).stream().sorted().toList())
                .toList();

        for (int step = 0; step < 20; step++) {
            int process = random.nextInt(2);
            int id = random.nextInt(expected.size());
            notebooks.get(process).edit(holder, held.get(process).get(id));
            expected.get(id).edit();
            if (random.nextInt(8) == 0) {
                Checkpoints.checkpoint(notebooks.get(process));
            }

            Collection<Note> notes = notebooks.get(random.nextInt(2)).notes(holder);
            assertThat(notes).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(expected).allMatch(notes::contains);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void elementOfAnotherObject_isRejected(boolean isLoaded) {
        Notebook second = notebook(one, "bob");
        (isLoaded ? there : here).add(LIST, new Note(1, new History()));
        Note note = here.first();

        assertThatThrownBy(() -> second.add(LIST, note)).hasMessageContaining("belongs to both");
        there.edit(LIST, there.first());

        assertThat(here.first()).hasToString("1:1 [0]");
        assertThat(second.notes(LIST)).isEmpty();
    }

    @Test
    void staticConstant_andItsContents_stayUnchanged() {
        here.add(LIST, TEMPLATE);

        there.changeFirst(note -> {
            note.edit();
            ((Note) note.attachment).edit();
        });

        assertThat(here.first()).hasToString("7:1 8:1");
        assertThat(TEMPLATE).hasToString("7:0 8:0");
        assertThatThrownBy(() -> here.add(LIST, TEMPLATE)).hasMessageContaining("change a copy");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldElement_keepsTheUnsavedDataOfItsContents(boolean isLoaded) {
        (isLoaded ? there : here).add(LIST, new Note(1, List.of(new Renderer())));
        Note held = here.first();
        renderer(held).glyphs = "loaded";

        there.add(LIST, new Note(2, null));

        assertThat(here.notes(LIST)).hasSize(2);
        assertThat(renderer(held).glyphs).isEqualTo("loaded");
    }

    private static Renderer renderer(Note note) {
        return (Renderer) ((List<?>) note.attachment).get(0);
    }
}
