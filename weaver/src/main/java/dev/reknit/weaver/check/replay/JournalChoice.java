package dev.reknit.weaver.check.replay;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.UncapturableFields;
import dev.reknit.weaver.check.state.UnsaveableState;
import dev.reknit.weaver.check.state.UnsupportedState;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * The journal mode of a durable class. It either logs <em>effects</em>, the changed values, in redo records, or logs
 * <em>calls</em>, which recovery replays.
 *
 * @param reason why the class logs calls; null if it logs effects
 * @param inferred whether the reason was inferred from code or from other classes, rather than stated by an
 *     annotation. Only such a choice gets a warning
 * @param fallback whether the class logs calls only because redo records cannot represent its state
 * @param hazards for a class that logs effects, the problems it would have if it logged calls
 */
public record JournalChoice(@Nullable String reason, boolean inferred, boolean fallback, List<Problem> hazards) {
    private static final String CHECKPOINTED = Type.getDescriptor(Checkpointed.class);
    private static final JournalChoice EFFECTS = new JournalChoice(/* reason= */ null, /* inferred= */ false);

    private JournalChoice(@Nullable String reason, boolean inferred) {
        this(reason, inferred, /* fallback= */ false, /* hazards= */ List.of());
    }

    /** Returns the same choice with more hazards. */
    public JournalChoice with(List<Problem> more) {
        List<Problem> all = new ArrayList<>(hazards);
        all.addAll(more);
        return new JournalChoice(reason, inferred, fallback, all);
    }

    /** Whether journaled calls write redo records, unless configuration replicates the store. */
    public boolean logsEffects() {
        return reason == null;
    }

    /**
     * Chooses the journal mode, and reports the choice if the class did not request it.
     *
     * @param durable the class with its {@code @Checkpointed}
     * @param journaled the journaled methods that the class declares, including those that rules select
     */
    public static JournalChoice of(Subject durable, List<MethodModel> journaled, Problems problems) {
        JournalChoice choice = choose(durable, journaled);
        List<String> rejected = durable.type().isWoven() ? List.of() : checkFields(durable, choice, problems);
        rejected.forEach(each -> problems.error(durable, each));
        if (!choice.logsEffects() && declaredMode(durable) == JournalMode.EFFECTS) {
            problems.error(
                    durable,
                    "journal",
                    durable.annotation().value("journal"),
                    "AUTO, CALLS",
                    "is not possible, because " + choice.reason());
        } else if (choice.inferred() && !journaled.isEmpty() && rejected.isEmpty()) {
            problems.warning(
                    WeaveCode.JOURNAL_LOGS_CALLS,
                    durable,
                    "logs calls, which recovery replays with their side effects, because " + choice.reason());
        }
        return choice;
    }

    /** Describes the fields with which a call would throw, and warns of those with which it might. */
    private static List<String> checkFields(Subject durable, JournalChoice choice, Problems problems) {
        if (choice.logsEffects()) {
            UnsupportedState unsupported = UnsupportedState.of(durable, stateClasses(durable));
            unsupported
                    .failingOnceSet()
                    .forEach(each -> problems.warning(WeaveCode.STATE_MAY_BE_UNSAVEABLE, durable, each));
            if (!unsupported.alwaysFailing().isEmpty()) {
                return unsupported.alwaysFailing();
            }
        }
        return UncapturableFields.of(durable);
    }

    private static JournalMode declaredMode(Subject durable) {
        return JournalMode.valueOf(durable.annotation().constant("journal"));
    }

    /**
     * Chooses effects, unless there is a reason to log calls. The first reason found counts: an annotation, the
     * superclass, or state that only replay can restore. A class that is already woven keeps its mode, since its own
     * weaving has made the choice.
     */
    private static JournalChoice choose(Subject durable, List<MethodModel> journaled) {
        ClassModel type = durable.type();
        if (type.field(Marks.EFFECTS).isPresent()) { // The class is already woven to log effects.
            return EFFECTS;
        }
        String stated = statedReason(durable);
        if (stated != null) {
            return new JournalChoice(stated, /* inferred= */ false);
        }
        JournalChoice inherited = inheritedChoice(durable);
        if (!inherited.logsEffects()) {
            return inherited;
        }
        List<ClassModel> state = stateClasses(durable);
        String replayReason =
                declaredMode(durable) == JournalMode.AUTO ? replayReason(durable, journaled, state) : null;
        if (replayReason != null) {
            return new JournalChoice(replayReason, /* inferred= */ true, /* fallback= */ !type.isWoven(), List.of());
        }
        return type.isWoven() ? new JournalChoice("it was woven to log calls", /* inferred= */ false) : EFFECTS;
    }

    /** Returns the reason for logging calls that an annotation states, or null if none does. */
    private static @Nullable String statedReason(Subject durable) {
        if (declaredMode(durable) == JournalMode.CALLS) {
            return "journal = CALLS is set";
        }
        if (durable.index()
                .annotation(durable.type(), ReplicatedCheck.ANNOTATION)
                .isPresent()) {
            return "the class is @Replicated";
        }
        if (durable.index().annotation(durable.type(), Marks.REDUNDANT).isPresent()) {
            return "the class is @Redundant";
        }
        return declaredMode(durable) == JournalMode.AUTO && durable.annotation().isWritten("onDivergence")
                ? "onDivergence is set"
                : null;
    }

    /**
     * Returns the choice to log calls if a durable superclass logs them; otherwise effects. A woven superclass
     * that lacks barriers gets no warning itself, so that reason is marked as inferred here, to warn the subclass.
     */
    private static JournalChoice inheritedChoice(Subject durable) {
        ClassIndex index = durable.index();
        List<ClassModel> classes = index.withSuperclasses(durable.type());
        if (classes.size() == 1) {
            return EFFECTS;
        }
        ClassModel parent = classes.get(1);
        if (index.withSuperclasses(parent).size() >= classes.size()) {
            return EFFECTS; // Damaged class files extend each other in a cycle.
        }
        ClassIndex.OnClass annotation = index.annotation(parent, CHECKPOINTED).orElse(null);
        if (annotation == null) {
            return EFFECTS;
        }
        AnnotationValues values = new AnnotationValues(Checkpointed.class, annotation.annotation());
        Subject superclass = new Subject(parent, null, null, values, index);
        JournalChoice choice = Shape.fits(superclass, new Problems()) ? choose(superclass, List.of()) : EFFECTS;
        if (choice.logsEffects()) {
            return EFFECTS;
        }
        return new JournalChoice(
                "its superclass " + parent.binaryName() + " logs calls, as " + choice.reason(),
                choice.inferred(),
                choice.fallback(),
                List.of());
    }

    /** Describes the state that only replay could restore, or returns null if there is none. */
    private static @Nullable String replayReason(Subject durable, List<MethodModel> journaled, List<ClassModel> state) {
        Set<String> filled = TransientFills.of(durable, journaled);
        if (!filled.isEmpty()) {
            return "journaled methods fill transient fields (" + String.join(", ", filled)
                    + "); rebuild them in an @AfterRecovery method, or set journal = EFFECTS if they may be lost";
        }

        // Replay would hide a library's obstacle from the runtime's check, and the journal would grow without end.
        String reason = unsaveableState(durable, state);
        return reason == null || UnsupportedState.hasObstacleInLibrary(durable) ? null : reason;
    }

    private static @Nullable String unsaveableState(Subject durable, List<ClassModel> state) {
        for (ClassModel each : state) {
            boolean isDurableOrSuperclass = durable.types().is(durable.type().name(), each.name());
            boolean hasSerializedForm =
                    !isDurableOrSuperclass && SerialForms.isOfLibrary(each, durable.type(), durable.index());
            Set<String> fields = hasSerializedForm
                    ? Set.of()
                    : UnsaveableState.fieldsOf(each, isDurableOrSuperclass, durable.index());
            // A codec may be able to save the field, or the class that declares it.
            if (!fields.isEmpty()
                    && durable.index().services(StateCodec.class.getName()).isEmpty()) {
                String remedy =
                        Application.of(durable.index(), durable.type().name()).has(each.name())
                                ? "give them values that can be saved, or make them @Ephemeral if they hold no data"
                                : EphemeralSetting.advice(
                                        each.binaryName(), fields.iterator().next());
                return "fields of " + each.binaryName() + " cannot be saved (" + String.join(", ", fields) + "); "
                        + remedy;
            }
        }
        return UnsupportedState.of(durable, state).reasonToKeepReplay();
    }

    /** Returns the classes whose fields are saved with the durable class, sorted by name. */
    private static List<ClassModel> stateClasses(Subject durable) {
        StateTypes state = StateTypes.of(durable.type(), durable.index());
        Set<String> names = new TreeSet<>(state.exposed());
        List<ClassModel> classes = new ArrayList<>();
        for (String each : names) {
            ClassModel type =
                    Marks.isOurs(each) ? null : durable.index().find(each).orElse(null);
            // Other durable objects are saved by reference.
            if (type != null
                    && (durable.index().annotation(type, CHECKPOINTED).isEmpty()
                            || durable.types().is(durable.type().name(), each))) {
                classes.add(type);
            }
        }
        return classes;
    }
}
