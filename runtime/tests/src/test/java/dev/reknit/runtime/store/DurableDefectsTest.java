package dev.reknit.runtime.store;

import static dev.reknit.runtime.store.Mutation.SKIPPED;
import static dev.reknit.runtime.store.Mutation.plus;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.durable.DurableSuite;
import dev.reknit.runtime.durable.commands.RefusalSuite;
import dev.reknit.runtime.durable.lifecycle.LivesSuite;
import dev.reknit.runtime.store.Mutation.Call;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.jar.asm.Opcodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The crash suites detect each seeded defect of durable objects that loses or invents data.
 *
 * <p>A defect replaces one call within a method of the runtime, and runs in a mutated copy of the classes. The three
 * lists are for objects that log calls, for objects that log effects, and for the deletion of objects.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("integration")
class DurableDefectsTest {
    /** Skips a call with a long argument, and yields 0. */
    private static final Mutation.Effect ZERO = (code, call) -> {
        code.visitInsn(Opcodes.POP2);
        code.visitInsn(Opcodes.POP);
        code.visitInsn(Opcodes.LCONST_0);
    };

    private record Defect(String name, Mutation mutation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Defect defect(String name, String type, String method, String called, Mutation.Effect effect) {
        return new Defect(name, new Mutation(type, method, Set.of(called), effect));
    }

    static final List<Defect> DEFECTS = Sampled.of(List.of(
            defect("acknowledged before it is safe", "ObjectLog", "await", "awaitDurable", SKIPPED),
            defect("a call that threw is written", "CommandCall", "failed", "leave", (code, call) -> {
                code.visitInsn(Opcodes.DUP);
                code.visitInsn(Opcodes.ACONST_NULL);
                new Call(call.opcode(), call.owner(), "write", "(Ljava/lang/Object;)V", false).write(code);
                call.write(code);
            }),
            defect("no mark that a call was taken back", "CommandCall", "abort", "abort", ZERO),
            defect("the mark is not waited for", "CommandCall", "abort", "afterwards", SKIPPED),
            defect("too much of the log is pruned", "DurableStore", "pruneJournal", "neededFrom", plus(60)),
            defect("replay from one record too late", "Recovery", "fill", "position", plus(2)),
            defect("replay from one record too early", "Recovery", "fill", "position", plus(-1)),
            defect("a checkpoint says a later position", "CheckpointTask", "encode", "max", plus(2)),
            defect("no declaration after a checkpoint", "CheckpointTask", "encode", "cut", SKIPPED),
            defect("what was changed outside of calls is not told", "OutsideWrites", "add", "offer", (code, call) -> {
                SKIPPED.write(code, call);
                code.visitInsn(Opcodes.POP);
                code.visitInsn(Opcodes.ICONST_1);
            }),
            defect(
                    "what was changed outside of journaled calls is not logged",
                    "CommandJournal",
                    "beforeCall",
                    "differsFromJournal",
                    SKIPPED),
            defect("checkpoints in the log are not read", "LoggedCheckpoints", "readPart", "take", SKIPPED),
            defect("marks are not read", "LogIndex", "read", "aborted", (code, call) -> {
                code.visitInsn(Opcodes.POP2);
                code.visitInsn(Opcodes.POP2);
                code.visitInsn(Opcodes.POP);
            }),
            defect("a checkpoint too many is deleted", "CheckpointFiles", "prune", "keep", (code, call) -> {
                code.visitInsn(Opcodes.POP);
                code.visitInsn(Opcodes.ICONST_0);
            })));

    @ParameterizedTest
    @FieldSource("DEFECTS")
    @SlowExcept(1)
    void defect_failsTheSuite(Defect defect) {
        Mutant mutant = new Mutant(List.of(defect.mutation()));
        assertThatThrownBy(() -> mutant.run(DurableSuite.OfCommands.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change");
    }

    static final List<Defect> DEFECTS_OF_EFFECTS = Sampled.of(List.of(
            defect("a rollback is not committed", "Compensation", "commitAndUnlock", "flush", SKIPPED),
            defect("acknowledged before the fsync", "RedoCall", "succeeded", "awaitCall", SKIPPED),
            defect("the undo log is not read", "UnsavedState", "collect", "read", SKIPPED),
            defect("a rollback is not awaited", "Compensation", "await", "awaitDurable", SKIPPED),
            defect("a file has a later position", "CheckpointTask", "encode", "commitBeforeFile", plus(3))));

    @ParameterizedTest
    @FieldSource("DEFECTS_OF_EFFECTS")
    void defectOfEffects_failsTheSuite(Defect defect) {
        Mutant mutant = new Mutant(List.of(defect.mutation()));
        assertThatThrownBy(() -> mutant.run(DurableSuite.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change");
    }

    static final List<Defect> DEFECTS_OF_LIVES = Sampled.of(List.of(
            defect("an erased segment has its name too early", "SegmentErasure", "replace", "force", SKIPPED),
            defect("checkpoints of what is deleted stay", "Deletion", "resume", "discard", SKIPPED),
            defect("nobody goes on with a deletion", "DurableStore", "load", "tryFinishDeletions", SKIPPED)));

    @ParameterizedTest
    @FieldSource("DEFECTS_OF_LIVES")
    void lifecycleDefect_failsItsSuites(Defect defect) {
        Mutant mutant = new Mutant(List.of(defect.mutation()));
        assertThatThrownBy(() -> mutant.run(LivesSuite.class))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change");
    }

    @Test
    void droppingAReturnedCallWhoseReplayThrows_failsItsSuite() {
        Defect defect = defect("struck out", "Replay", "call", "isGivenUp", Mutation.TRUE);
        assertThatThrownBy(() -> new Mutant(List.of(defect.mutation())).run(RefusalSuite.class))
                .isInstanceOf(AssertionError.class);
        assertThatCode(() -> new Mutant(List.of()).run(RefusalSuite.class)).doesNotThrowAnyException();
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "as long as all the others")
    void noDefect_passesTheSuites() {
        assertThatCode(() -> new Mutant(List.of()).run(DurableSuite.class)).doesNotThrowAnyException();
        assertThatCode(() -> new Mutant(List.of()).run(DurableSuite.OfCommands.class))
                .doesNotThrowAnyException();
        assertThatCode(() -> new Mutant(List.of()).run(LivesSuite.class)).doesNotThrowAnyException();
    }
}
