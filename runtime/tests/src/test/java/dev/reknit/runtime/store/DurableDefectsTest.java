package dev.reknit.runtime.store;

import static dev.reknit.runtime.store.Mutation.SKIPPED;
import static dev.reknit.runtime.store.Mutation.plus;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.DurableSuite;
import dev.reknit.runtime.durable.commands.RefusalSuite;
import dev.reknit.runtime.durable.lifecycle.LivesSuite;
import dev.reknit.runtime.store.Mutation.Call;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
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

    /** After the call, writes the entry and waits for it, so that a crash can separate it from its rollback record. */
    private static final Mutation.Effect WRITTEN = (code, call) -> {
        code.visitInsn(Opcodes.DUP);
        code.visitInsn(Opcodes.DUP);
        call.write(code);
        code.visitInsn(Opcodes.ACONST_NULL);
        new Call(call.opcode(), call.owner(), "write", "(Ljava/lang/Object;)V", false).write(code);
        code.visitFieldInsn(Opcodes.GETFIELD, call.owner(), "position", "J");
        new Call(Opcodes.INVOKESTATIC, Type.getInternalName(Fsync.class), "await", "(J)V", false).write(code);
    };

    /** The recovered state is neither the last acknowledged one nor a later one. */
    private static final String WRONG_STATE = "acknowledged states]";

    private static final String GAP = "earlier calls are missing from the journal";
    private static final String POSITION_AHEAD = "allowed: up to the last that was appended";
    private static final String NOT_ROLLED_BACK = "toString() to return";
    private static final String DAMAGED = "StoreCorruptException";
    private static final String FILES_REMAIN = "Expecting empty but was: [\"0000";
    private static final String NOT_REFUSED = "Expecting code to raise a throwable";

    /** Public for the mutated class. */
    public static final class Fsync {
        private Fsync() {}

        public static void await(long position) {
            try {
                Stores.of(Environment.current()).named(Stores.DEFAULT).awaitDurable(position);
            } catch (StoreException crashed) {
                // The call must still end. Otherwise the suite would fail for a call that stays open.
            }
        }
    }

    /** The symptom is a part of the message with which the suite must fail. */
    private record Defect(String name, String symptom, Mutation mutation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Defect defect(
            String name, String symptom, String type, String method, String called, Mutation.Effect effect) {
        return new Defect(name, symptom, new Mutation(type, method, Set.of(called), effect));
    }

    private static void assertFound(Defect defect, Class<? extends Runnable> suite) {
        assertThatThrownBy(() -> new Mutant(List.of(defect.mutation())).run(suite))
                .isInstanceOf(AssertionError.class)
                .hasMessageNotContaining("there is nothing to change")
                .hasMessageContaining(defect.symptom());
    }

    static final List<Defect> DEFECTS = Sampled.of(List.of(
            defect("acknowledged before it is safe", WRONG_STATE, "ObjectLog", "await", "awaitDurable", SKIPPED),
            defect("a call that threw is written", WRONG_STATE, "CommandCall", "failed", "leave", WRITTEN),
            defect("no mark that a call was taken back", WRONG_STATE, "CommandCall", "abort", "abort", ZERO),
            defect("the mark is not waited for", WRONG_STATE, "CommandCall", "abort", "afterwards", SKIPPED),
            defect(
                    "too much of the log is pruned",
                    WRONG_STATE,
                    "DurableStore",
                    "pruneJournal",
                    "neededFrom",
                    plus(60)),
            defect("replay from one record too late", GAP, "Recovery", "fill", "position", plus(2)),
            defect("replay from one record too early", GAP, "Recovery", "fill", "position", plus(-1)),
            defect("a checkpoint says a later position", POSITION_AHEAD, "CheckpointTask", "encode", "max", plus(2)),
            defect("no declaration after a checkpoint", GAP, "CheckpointTask", "encode", "cut", SKIPPED),
            defect(
                    "what was changed outside of calls is not told",
                    WRONG_STATE,
                    "OutsideWrites",
                    "add",
                    "offer",
                    (code, call) -> {
                        SKIPPED.write(code, call);
                        code.visitInsn(Opcodes.POP);
                        code.visitInsn(Opcodes.ICONST_1);
                    }),
            defect(
                    "what was changed outside of journaled calls is not logged",
                    WRONG_STATE,
                    "CommandJournal",
                    "beforeCall",
                    "differsFromJournal",
                    SKIPPED),
            defect(
                    "checkpoints in the log are not read",
                    WRONG_STATE,
                    "LoggedCheckpoints",
                    "readPart",
                    "take",
                    SKIPPED),
            defect("marks are not read", WRONG_STATE, "LogIndex", "read", "aborted", (code, call) -> {
                code.visitInsn(Opcodes.POP2);
                code.visitInsn(Opcodes.POP2);
                code.visitInsn(Opcodes.POP);
            }),
            defect(
                    "a checkpoint too many is deleted",
                    WRONG_STATE,
                    "CheckpointFiles",
                    "prune",
                    "keep",
                    (code, call) -> {
                        code.visitInsn(Opcodes.POP);
                        code.visitInsn(Opcodes.ICONST_0);
                    })));

    @ParameterizedTest
    @FieldSource("DEFECTS")
    @SlowExcept(1)
    void defect_failsTheSuite(Defect defect) {
        assertFound(defect, DurableSuite.OfCommands.class);
    }

    static final List<Defect> DEFECTS_OF_EFFECTS = Sampled.of(List.of(
            defect("a rollback is not committed", NOT_ROLLED_BACK, "Compensation", "commitAndUnlock", "flush", SKIPPED),
            defect("acknowledged before the fsync", WRONG_STATE, "RedoCall", "succeeded", "awaitCall", SKIPPED),
            defect("the undo log is not read", WRONG_STATE, "UnsavedState", "collect", "read", SKIPPED),
            defect("a rollback is not awaited", WRONG_STATE, "Compensation", "await", "awaitDurable", SKIPPED),
            defect(
                    "a file has a later position",
                    POSITION_AHEAD,
                    "CheckpointTask",
                    "encode",
                    "commitBeforeFile",
                    plus(3))));

    @ParameterizedTest
    @FieldSource("DEFECTS_OF_EFFECTS")
    void defectOfEffects_failsTheSuite(Defect defect) {
        assertFound(defect, DurableSuite.class);
    }

    static final List<Defect> DEFECTS_OF_LIVES = Sampled.of(List.of(
            defect("an erased segment has its name too early", DAMAGED, "SegmentErasure", "replace", "force", SKIPPED),
            defect("checkpoints of what is deleted stay", FILES_REMAIN, "Deletion", "resume", "discard", SKIPPED),
            defect(
                    "nobody goes on with a deletion",
                    FILES_REMAIN,
                    "DurableStore",
                    "load",
                    "tryFinishDeletions",
                    SKIPPED)));

    @ParameterizedTest
    @FieldSource("DEFECTS_OF_LIVES")
    void lifecycleDefect_failsItsSuites(Defect defect) {
        assertFound(defect, LivesSuite.class);
    }

    @Test
    void droppingAReturnedCallWhoseReplayThrows_failsItsSuite() {
        Defect defect = defect("struck out", NOT_REFUSED, "Replay", "call", "isGivenUp", Mutation.TRUE);
        assertFound(defect, RefusalSuite.class);
        assertThatCode(() -> new Mutant(List.of()).run(RefusalSuite.class)).doesNotThrowAnyException();
    }

    @Test
    void noDefect_passesASampleOfTheSuites() {
        Mutant unchanged = new Mutant(List.of());
        assertThatCode(() -> unchanged.run(DurableSuite.Sparse.class)).doesNotThrowAnyException();
        assertThatCode(() -> unchanged.run(LivesSuite.Sparse.class)).doesNotThrowAnyException();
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
