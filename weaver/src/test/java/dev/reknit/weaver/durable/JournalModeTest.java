package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.JournalMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.rules.RuleBook;
import dev.reknit.weaver.rules.RuleFile;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.track.TrackingDecisions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import net.bytebuddy.jar.asm.Type;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A durable class logs effects, unless it requests the replay of calls. The sample classes are nested in
 * {@link Modes}.
 */
class JournalModeTest {
    private static final DurableLoader LOADER = new DurableLoader(Modes.class, UnaryOperator.identity());

    @ParameterizedTest
    @ValueSource(strings = {"Unreplayable", "Tokens", "MoreTokens", "Strict", "Indexed", "Ordinary"})
    void classThatRequestsNoReplay_logsEffects_withoutProblems(String name) throws Exception {
        assertThat(report(name).problems()).isEmpty();
        assertThat(report(name).durable().journalMode()).isEqualTo(JournalMode.EFFECTS);
        assertThat(LOADER.nested(name).getDeclaredField(Marks.EFFECTS).isSynthetic())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"Calls, journal = CALLS", "BelowCalls, Modes$Calls", "Clustered, Replicated"})
    void classThatRequestsReplay_logsCalls_withTheReason(String name, String reason) throws Exception {
        assertThat(report(name).durable().callsReason()).contains(reason);
        assertThat(LOADER.nested(name).getDeclaredFields())
                .noneMatch(each -> each.getName().equals(Marks.EFFECTS));
    }

    @ParameterizedTest
    @CsvSource({"Unsaveable, Unsaveable.links", "Rankings, Ranking.sorted"})
    void classWhoseStateMayBeUnsaveable_logsEffects_withAWarning(String name, String field) throws Exception {
        assertThat(report(name).durable().journalMode()).isEqualTo(JournalMode.EFFECTS);
        assertThat(report(name).problems())
                .anyMatch(each -> each.code() == WeaveCode.STATE_MAY_BE_UNSAVEABLE
                        && each.line().contains(field))
                .noneMatch(each -> each.severity() == Problem.Severity.ERROR);
    }

    @ParameterizedTest
    @CsvSource({
        "EffectsBelowCalls, journal = EFFECTS",
        "StoresArguments, argument 1",
        "ReplaysArguments, argument 1",
        "Scheduled, Scheduled.task is set to a lambda"
    })
    void impossibleRequest_isAnError(String name, String place) throws Exception {
        assertThat(report(name).problems())
                .anyMatch(each ->
                        each.severity() == Problem.Severity.ERROR && each.line().contains(place));
    }

    @Test
    void hazards_areReportedAtRunTime_onlyIfCallsAreLogged(@TempDir Path folder) throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        List<Object> codes = new CopyOnWriteArrayList<>();
        environment.add(event -> codes.add(event.eventCode()));
        try (Environment.Binding binding = environment.bind();
                Stores stores = Stores.of(environment)) {
            stores.bind(Stores.DEFAULT, FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
            construct("Tokens");
            construct("Unreplayable");
            assertThat(codes).doesNotContain(WeaveCode.REPLAY_INPUT_UNRECORDED);

            construct("Calls");
            assertThat(codes).containsOnlyOnce(WeaveCode.REPLAY_INPUT_UNRECORDED);
            assertThatThrownBy(() -> construct("CallsBelowUnreplayable"))
                    .cause()
                    .hasMessageContaining("set(Supplier)");
        }
    }

    @Test
    void classOfAnArgument_mayHaveBeenLoadedUnwoven() {
        ClassIndex index = ClassIndex.of(Modes.class.getClassLoader());
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));
        weaver.letPass(Type.getInternalName(Dates.class));

        assertThat(weaver.weave(index.read(Type.getInternalName(Modes.TakesAService.class)), index)
                        .report()
                        .problems())
                .isEmpty();
    }

    @Test
    void rule_canJournalAMethod_butCannotSetTheMode() {
        assertThat(planWithRule("Journaled").methods()).anyMatch(MethodPlan::isJournaled);
        assertThat(planWithRule("Checkpointed(journal = CALLS)").problems())
                .map(Problem::attribute)
                .contains("Checkpointed.journal");
    }

    private static ClassPlan planWithRule(String policy) {
        ClassIndex index = ClassIndex.of(Modes.class.getClassLoader());
        RuleBook rules =
                RuleBook.of(List.of(RuleFile.parse("test.rules", "execution(* dev.reknit..*.add(..)) => " + policy)));
        byte[] classFile = index.read(Type.getInternalName(Modes.Ruled.class));
        return Weaver.standard().with(rules.in(index)).plan(ClassModelReader.whole(classFile), classFile, index);
    }

    private static void construct(String name) throws Exception {
        var constructor = LOADER.nested(name).getDeclaredConstructor();
        constructor.setAccessible(true);
        constructor.newInstance();
    }

    private static ClassReport report(String name) throws Exception {
        LOADER.nested(name);
        return LOADER.report(name);
    }
}
