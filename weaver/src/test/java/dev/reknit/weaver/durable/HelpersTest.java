package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A helper class that a journaled method calls gets its time from the journal, or the weaver reports why it cannot. */
class HelpersTest {
    private static final String DIARY = "dev/reknit/weaver/durable/Diary";
    private static final String DATES = "dev/reknit/weaver/durable/Dates";
    private static final String RECORDED = "dev/reknit/runtime/journal/commands/InputHooks";

    private final ClassIndex index = ClassIndex.of(HelpersTest.class.getClassLoader());
    private final Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));

    @Test
    void helperLoadedLater_isRewritten() {
        assertThat(problems(weaver)).isEmpty();

        assertThat(weaver.letPass(DATES)).isFalse();
        assertThat(asksJournal(weaver.weave(bytes(DATES), index))).isTrue();
    }

    @Test
    void recordBehindAnInterface_isRewritten_thoughNoCallNamesIt() {
        byte[] record = bytes(DATES + "$Now");
        assertThat(problems(weaver)).isEmpty();

        assertThat(asksJournal(weaver.weave(record, index))).isTrue();
    }

    @Test
    void inABuild_classOrderDoesNotMatter() {
        Survey survey = Objects.requireNonNull(weaver.survey(index));
        survey.add(bytes(DATES));
        survey.add(bytes(DIARY));
        assertThat(survey.finish()).contains("helper " + DATES);

        assertThat(asksJournal(weaver.weave(bytes(DATES), index))).isTrue();
        assertThat(problems(weaver)).isEmpty();
    }

    @Test
    void withoutJournaledMethods_helperIsUnchanged() {
        assertThat(weaver.weave(bytes(DATES), index).classFile()).isNull();
    }

    @Test
    void helperThatWasAlreadyLoaded_isReported() {
        assertThat(weaver.letPass(DATES)).isTrue();

        assertThat(problems(weaver))
                .containsExactly(
                        "a journaled method leads to Dates.now(), which uses Instant.now() and gets a different"
                                + " value when the call is replayed, since its class was loaded before this class; have this"
                                + " one loaded first, or read the value in the caller, and pass it as an argument");
    }

    @Test
    void helperOfAnotherBuild_isReported() {
        Weaver ofModule = Weaver.standard().with(new TrackingDecisions(index, DIARY::equals));

        assertThat(problems(ofModule))
                .singleElement()
                .asString()
                .contains("Dates.now()", "is not woven together with this class");
    }

    private List<String> problems(Weaver by) {
        return by.weave(bytes(DIARY), index).report().problems().stream()
                .map(Problem::message)
                .toList();
    }

    private static boolean asksJournal(WeaveResult weaveResult) {
        return new RawClassFile(Objects.requireNonNull(weaveResult.classFile())).hasTextBeginning(RECORDED);
    }

    private byte[] bytes(String name) {
        return Objects.requireNonNull(index.read(name));
    }
}
