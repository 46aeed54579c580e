package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Final and transient fields, changes of a hierarchy, and moved elements. The first release saves the state, the second
 * is refactored, and the third follows the advice that the second gets. Each run is verified, and ends with a kill.
 */
@Tag("integration")
class RefactoringTest {
    private static final String RECOVER_FINALS = "@Checkpointed(recoverFinals = true)";
    private static final String REPLACED = "RECOVERY_FINAL_OBJECT_REPLACED";

    @TempDir
    Path folder;

    private final SoftAssertions softly = new SoftAssertions();
    /** The output of the last run, by the name of each case. */
    private Map<String, String> results = Map.of();

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void stateIsRecovered_orRejectedWithAdviceThatWorks(Program.Way way) throws Exception {
        Program first = Program.release(way, folder, "refactoring", 1);
        run(first, 1);
        expectInvoice(1, "[n1]", "[xxxx]");
        expect("transfer", "[] [17]");
        expect("kinds", "[[9, 1], [9, 1], 7, 7, [1, 9], [9, 1], [1, 9], [1], true]");
        expectFailure("shared", "RefusedCallException", "belongs to both");
        expectNoWarning(first);

        Program second = Program.release(way, folder, "refactoring", 2).loggingErrors();
        run(second, 2);
        expectRefactored();
        expectFilledCollections();
        expectReplaced(second);
        expectOverwrittenStatics(second);
        expectAdvice();

        Program third = Program.release(way, folder, "refactoring", 3);
        run(third, 3);
        expectFixed();
        expectNoWarning(third);

        run(third, 3);
        expect("saved", "[white, white]");
        expect("rebuilt", "[3, 3]");
        expect("number", "101 4");
        expect("shadowed", "[1/-1, 3/-3, 3/-3]");
        softly.assertAll();
    }

    private void expectRefactored() {
        expectInvoice(2, "[n1, n2]", "[xxx, xxxx]");
        expect("replayed", "1 2");
        expect("friends", "80");
        expect("constructor", "lobby 2 4");
        expect("moved", "2 [bbb 10 1 100 [tag, long], bb 20 2 200 [tag, long]] [bb, bbb]");
        expect("transfer", "[] [27, 15, 17]");
    }

    private void expectFilledCollections() {
        expect("kinds", "[[1, 2, 8, 9], [1, 2, 8, 9], 5, 16, [9, 8, 2, 1], [1, 2, 8, 9], [1, 9, 8, 2], [2], true]");
        expect(
                "unchanged",
                "[[2, 1], [2, 1], [2, 1], [2, 1], Page[number=1, lines=[1, 2]], Optional[[1, 2]], [1, 2], [2]]"
                        + " [1, 2] [2, 2]");
        expect("exchanged", "[[1, 2]] [2, 1] true true");
        expect("holder", "[1, 2]");
        expect("constants", "{x={1=1, 2=1}} [MONDAY]");
        expect("constructedKinds", "[1, 2, 8, 9]");
        expect("retyped", "[8, 9] [9, 8]");
        expect("locks", "true true saved 2");
    }

    /** These objects cannot take the saved contents, or the saved state has null or a shared object for them. */
    private void expectReplaced(Program program) throws IOException {
        softly.assertThat(program.log().lines().filter(each -> each.contains(REPLACED)))
                .map(each -> each.replaceAll(".* field=com.acme.(\\S+) .*", "$1"))
                .containsExactlyInAnyOrder(
                        "Invoice.slots",
                        "Invoice.absent",
                        "Invoice.same",
                        "Invoice.other",
                        "Kinds.linked",
                        "Kinds.counts",
                        "Swapped.basket");
    }

    private void expectOverwrittenStatics(Program program) throws IOException {
        expect("singletons", "1 [n1, n2] 1");
        softly.assertThat(program.log().lines().filter(each -> each.contains("RECOVERY_STATIC_OVERWRITTEN")))
                .allMatch(each -> each.contains("@Ephemeral") && each.contains("create the object in the constructor"))
                .map(each -> each.replaceAll(".* field=(\\S+) .*", "$1"))
                .containsExactlyInAnyOrder("com.acme.Repo.repo", "com.acme.Client.NAMES");
    }

    private void expectAdvice() {
        expectFailure("narrowed", "StateRecoveryException", "Narrowed.code", "Give the field its former type");
        expect("number", "101 2");
        expect("fee", "2 2");
        expect("list", "[stop 1] 2");
        expect("null", "[1, 2]");
        expectFailure("array", "StateRecoveryException", "Seats.taken", RECOVER_FINALS);
        expectFailure("saved", "AssertionError", "Table.pieces[0].owner is transient", "Remove transient");
        expectFailure("rebuilt", "AssertionError", "Index.words[0].length", "@AfterRecovery method of Word");
        expectFailure("dispensable", "AssertionError", "Turn.player", "@Ephemeral");
        expectFailure("shadowed", "StateRecoveryException", "@FormerNames(\"com.acme.Vehicle.id\")");
        expectFailure("comparator", "StateRecoveryException", "@FormerNames(\"com.acme.Period.hours\")");
    }

    private void expectFixed() {
        expectInvoice(3, "[n1, n2, n3]", "[xx, xxx, xxxx]");
        expect("narrowed", "A 2");
        expect("exchanged", "[[1, 2, 3]] [3, 2, 1] true true");
        expect("singletons", "3 [n1, n2, n3] 1");
        expect("constructedKinds", "[1, 2, 3, 7, 8, 9]");
        expect("number", "101 3");
        expect("fee", "3 3");
        expect("list", "[stop 1] 3");
        expect("array", "[2]");
        expect("null", "[1, 2, 3]");
        expect("saved", "[white]");
        expect("rebuilt", "[3]");
        expect("dispensable", "1");
        expect("shadowed", "[1/-1, 3/-3]");
        expect("comparator", "[[3, 1], [3]]");
    }

    private void expectInvoice(int release, String notes, String sorted) {
        expect(
                "invoice",
                "[101, I-101, 1, true, Elm, 1, Terms[number=101, changes=" + notes
                        + "], Optional[5], [101], [101], [101], ["
                        + release + "], null, " + notes + ", true, [], 101/" + release + "/true, {notes=" + release
                        + "}, " + sorted + "]");
        expect("constructed", release + " " + (10 + release) + " rates " + release + " true " + release);
    }

    private void run(Program program, int release) throws Exception {
        assertThat(program.problems()).noneMatch(each -> each.startsWith("ERROR") || each.contains("label"));
        results = program.run("Steps", String.valueOf(release)).stream()
                .map(each -> each.split(": ", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1]));
    }

    /**
     * The agent logs the warnings of a build, too. It cannot know that the constructor of a door gets null. Two
     * constants lack {@code equals}, and are of types that the state holds.
     */
    private void expectNoWarning(Program program) throws IOException {
        softly.assertThat(program.log().lines())
                .filteredOn(each -> !each.contains("STATE_TRANSIENT_UNSET class=com.acme.Lobby"))
                .filteredOn(each -> !each.matches(".*STATE_CONSTANT_UNEQUAL .*(Finals.TODAY|Unused.BLANK),.*"))
                .filteredOn(
                        each -> !each.matches(".*" + REPLACED + ".* field=com.acme.(Invoice|Kinds|Swapped|Seats)\\..*"))
                .noneMatch(each -> each.contains("WARN"));
    }

    private void expect(String name, String result) {
        softly.assertThat(results.get(name)).as(name).isEqualTo(result);
    }

    private void expectFailure(String name, String type, String... parts) {
        softly.assertThat(results.get(name)).as(name).startsWith(type).contains(parts);
    }
}
