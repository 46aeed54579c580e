package dev.reknit.weaver.check.replay;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.UncapturableFields;
import dev.reknit.weaver.check.state.UnsupportedState;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * The journal mode of a durable class. It either logs <em>effects</em>, the changed values, in redo records, or logs
 * <em>calls</em>, which recovery replays. Calls are stored with their arguments, so only an annotation selects them.
 *
 * @param reason why the class logs calls; null if it logs effects
 * @param hazards for a class that logs effects, the problems it would have if it logged calls
 */
public record JournalChoice(@Nullable String reason, List<Problem> hazards) {
    private static final String CHECKPOINTED = Type.getDescriptor(Checkpointed.class);
    private static final JournalChoice EFFECTS = new JournalChoice(/* reason= */ null);

    private JournalChoice(@Nullable String reason) {
        this(reason, /* hazards= */ List.of());
    }

    /** Returns the same choice with more hazards. */
    public JournalChoice with(List<Problem> more) {
        List<Problem> all = new ArrayList<>(hazards);
        all.addAll(more);
        return new JournalChoice(reason, all);
    }

    /** Whether journaled calls write redo records, unless configuration replicates the store. */
    public boolean logsEffects() {
        return reason == null;
    }

    /**
     * Chooses the journal mode, and reports the fields that the class cannot save in that mode.
     *
     * @param durable the class with its {@code @Checkpointed}
     */
    public static JournalChoice of(AnnotationUse durable, Problems problems) {
        JournalChoice choice = choose(durable);
        if (!durable.type().isWoven()) {
            checkFields(durable, choice, problems).forEach(each -> problems.error(durable, each));
        }
        if (!choice.logsEffects() && declaredMode(durable) == JournalMode.EFFECTS) {
            problems.error(
                    durable,
                    "journal",
                    durable.annotation().value("journal"),
                    "AUTO, CALLS",
                    "is not possible, because " + choice.reason());
        }
        return choice;
    }

    /** Describes the fields with which a call would throw, and warns of those with which it might. */
    private static List<String> checkFields(AnnotationUse durable, JournalChoice choice, Problems problems) {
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

    private static JournalMode declaredMode(AnnotationUse durable) {
        return JournalMode.valueOf(durable.annotation().constant("journal"));
    }

    /**
     * Chooses effects, unless an annotation of the class or of a superclass selects calls. A class that is already
     * woven keeps its mode.
     */
    private static JournalChoice choose(AnnotationUse durable) {
        ClassModel type = durable.type();
        if (type.field(Marks.EFFECTS).isPresent()) { // The class is already woven to log effects.
            return EFFECTS;
        }
        String stated = statedReason(durable);
        if (stated != null) {
            return new JournalChoice(stated);
        }
        JournalChoice inherited = inheritedChoice(durable);
        if (!inherited.logsEffects()) {
            return inherited;
        }
        return type.isWoven() ? new JournalChoice("it was woven to log calls") : EFFECTS;
    }

    /** Returns the reason for logging calls that an annotation states, or null if none does. */
    private static @Nullable String statedReason(AnnotationUse durable) {
        if (declaredMode(durable) == JournalMode.CALLS) {
            return "journal = CALLS is set";
        }
        if (durable.index()
                .annotation(durable.type(), ReplicatedCheck.ANNOTATION)
                .isPresent()) {
            return "the class is @Replicated";
        }
        return durable.index().annotation(durable.type(), Marks.REDUNDANT).isPresent()
                ? "the class is @Redundant"
                : null;
    }

    /** Returns the choice to log calls if a durable superclass logs them; otherwise effects. */
    private static JournalChoice inheritedChoice(AnnotationUse durable) {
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
        AnnotationUse superclass = new AnnotationUse(parent, null, null, values, index);
        JournalChoice choice = Shape.fits(superclass, new Problems()) ? choose(superclass) : EFFECTS;
        if (choice.logsEffects()) {
            return EFFECTS;
        }
        return new JournalChoice("its superclass " + parent.binaryName() + " logs calls, as " + choice.reason());
    }

    /** Returns the classes whose fields are saved with the durable class, sorted by name. */
    private static List<ClassModel> stateClasses(AnnotationUse durable) {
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
