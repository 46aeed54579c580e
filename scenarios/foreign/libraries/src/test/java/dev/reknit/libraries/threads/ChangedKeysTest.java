package dev.reknit.libraries.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.threads.Application.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Maps and sets whose keys a call changes are rolled back and saved, although the call does not copy them. */
@Tag("integration")
class ChangedKeysTest {
    private static final String SEED = "-Dreknit.seed=" + Long.getLong("reknit.seed", 1);

    private static Application application;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        System.out.println(SEED);
        application = new Application(folder, "library", "keys");
        application.build();
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT", "VIRTUAL_THREADS"})
    @SlowExcept(1)
    void randomCalls_leaveEachTableAsItWas(Setup setup) throws Exception {

        assertThat(application.run(setup, "com.acme.Tables", Application.SLOW ? "12500" : "1500", SEED))
                .containsExactly("enough rollbacks: true");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "SHARED_STORE"})
    void journaledCalls_passStrictVerification_andSurviveAHalt(Setup setup) throws Exception {
        List<String> first = application.run(setup, "com.acme.League", "first", SEED, "-Dreknit/verify=strict");
        List<String> second = application.run(setup, "com.acme.League", "second", SEED, "-Dreknit/verify=strict");

        assertThat(second.get(0)).isEqualTo(first.get(1)).isNotEqualTo(first.get(0));
        assertThat(second).allMatch(each -> each.startsWith("true true "));
    }

    @Test
    void orderOfABinOrByAnotherTable_isRestored() throws Exception {
        assertThat(application.run(Setup.PLUGIN, "com.acme.Orders", "orders"))
                .containsExactly("bin: true", "bin: true", "tree: true");
    }

    @Test
    void keyObjectHeldTwice_isRestoredOrReported() throws Exception {
        assertThat(application.run(Setup.PLUGIN, "com.acme.Twins", "twins"))
                .containsExactly(
                        "hashed: {a=old, x=old, b=old}[]",
                        "tree: {a=old, x=old, b=old}[]",
                        "range: {a=old, x=old, b=old}[]",
                        "iterator: {a=old, x=old, b=old}[]",
                        "entry: {a=old, x=old, b=old}[]",
                        "null: {a=old, x=old, b=old}[]",
                        "iterator: {a=old, x=old, b=old}[]",
                        "entry: {a=old, x=old, b=old}[]",
                        "null: {a=old, x=old, b=old}[]",
                        "linked: {a=old, x=old, b=old}[]",
                        "unknown: reported",
                        "enclosing: reported");
    }

    @Test
    void keyChangedByAFieldThatIsNotState_isFoundAfterARollback() throws Exception {
        assertThat(application.run(Setup.PLUGIN, "com.acme.Badges", "badges"))
                .containsExactly("true", "true", "true", "true");
    }

    @Test
    void counterLinkedAfterALongWalk_keepsTheWritesOfAnotherThread() throws Exception {
        assertThat(application.run(Setup.PLUGIN, "com.acme.LateLink", "plain"))
                .containsExactly(
                        "other's visit, 30: 1 30",
                        "other's visit, 200: 1 200",
                        "other's branch, 30: 0 31",
                        "other's branch, 200: 0 201",
                        "own visit, 30: 0 30",
                        "own visit, 200: 0 200");
        assertThat(application.run(Setup.PLUGIN, "com.acme.LateLink", "owned"))
                .containsExactly("own visit, 30: 0 30", "own visit, 200: 0 200");
    }

    @Test
    void walkOverLinkedObjects_hasOneResultAtEverySize() throws Exception {
        List<String> results = List.of(
                "own sales: [0 sales, 0 visits]",
                "nested: [0 sales, 0 visits]",
                "own sales and visit: [0 sales, 0 visits]",
                "unread partner: [0 sales, 0 visits]",
                "partner with a counter: [0 sales, 0 visits]",
                "other's visit: [0 sales, 1 visits]",
                "other's sale: [1 sales, 0 visits]");
        assertThat(application.run(Setup.PLUGIN, "com.acme.Walks", "plain", "-ea"))
                .isEqualTo(results);
        assertThat(application.run(Setup.PLUGIN, "com.acme.Walks", "owned", "-ea"))
                .isEqualTo(results.subList(0, 5));
    }

    @Test
    void linkedObjectsOfALibraryThatSynchronizes_needADeclaration() {
        assertThatThrownBy(() -> application.run(Setup.PLUGIN, "com.acme.LateLink", "undeclared"))
                .hasMessageContaining("LateLink.watched leads to a thread-safe org.library.Chain$Locking");
    }

    @Test
    void writeOfAnotherThread_staysOrIsReported() throws Exception {
        assertThat(application.run(Setup.PLUGIN, "com.acme.Beside", "beside"))
                .containsExactly(
                        "other key: 0 {s2=1}[]0a",
                        "same key: 1 {s1=2}[]0a",
                        "changed key: 0 {s2=1}[]0a",
                        "changed by the other: 1 {s9=1, s9=1}[]0a",
                        "tree: 1 {}[s1, s2]0a",
                        "reverted: 0 {}[s2]0a",
                        "long walk: 0 {}[]0a",
                        "short walk: 0 {}[]0a", // An unsynchronized object of a library is restored whole.
                        "array behind a view: 0 {}[]0a",
                        "second view: 0 {}[]0a");
    }
}
