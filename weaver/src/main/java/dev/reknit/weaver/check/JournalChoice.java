package dev.reknit.weaver.check;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * The journal mode of a durable class.
 *
 * @param reason why the class logs calls; null if it logs effects
 * @param inferred whether the reason is found in code or in other classes, and not stated by an annotation
 * @param hazards the problems that a class which logs effects would have if it logged calls
 */
public record JournalChoice(@Nullable String reason, boolean inferred, List<Problem> hazards) {
    private static final String CHECKPOINTED = Type.getDescriptor(Checkpointed.class);
    private static final JournalChoice EFFECTS = new JournalChoice(null, false);

    private JournalChoice(@Nullable String reason, boolean inferred) {
        this(reason, inferred, List.of());
    }

    /** Returns the same choice with more hazards. */
    public JournalChoice with(List<Problem> more) {
        List<Problem> all = new ArrayList<>(hazards);
        all.addAll(more);
        return new JournalChoice(reason, inferred, all);
    }

    /** Whether journaled calls write redo records, unless configuration replicates the store. */
    public boolean logsEffects() {
        return reason == null;
    }

    /**
     * Chooses the mode, and reports a choice that the class did not ask for.
     *
     * @param durable the class with its {@code @Checkpointed}
     * @param journaled its own journaled methods, including those that rules select
     */
    public static JournalChoice of(Subject durable, List<MethodModel> journaled, Problems problems) {
        JournalChoice choice = choose(durable, journaled);
        if (!choice.logsEffects() && declared(durable) == JournalMode.EFFECTS) {
            problems.error(
                    durable,
                    "journal",
                    durable.annotation().value("journal"),
                    "AUTO, CALLS",
                    "is not possible, because " + choice.reason());
        } else if (choice.inferred() && !journaled.isEmpty()) {
            problems.warning(
                    WeaveCode.JOURNAL_LOGS_CALLS,
                    durable,
                    "logs calls, which recovery replays with their side effects, because " + choice.reason());
        }
        return choice;
    }

    private static JournalMode declared(Subject durable) {
        return JournalMode.valueOf(durable.annotation().constant("journal"));
    }

    private static JournalChoice choose(Subject durable, List<MethodModel> journaled) {
        ClassModel type = durable.type();
        if (type.field(Marks.EFFECTS).isPresent()) {
            return EFFECTS;
        }
        String stated = stated(durable);
        if (stated != null) {
            return new JournalChoice(stated, false);
        }
        JournalChoice inherited = inherited(durable);
        if (!inherited.logsEffects()) {
            return inherited;
        }
        String old = withoutBarriers(durable);
        if (old != null) {
            return new JournalChoice(
                    Display.dotted(old) + " was woven by an earlier version; compile and weave it again",
                    !type.isWoven());
        }
        Set<String> filled = declared(durable) == JournalMode.AUTO ? TransientFills.of(durable, journaled) : Set.of();
        if (!filled.isEmpty()) {
            return new JournalChoice(
                    "journaled methods fill transient fields (" + String.join(", ", filled)
                            + "); rebuild them in an @AfterRecovery method, or set journal = EFFECTS if they may be lost",
                    true);
        }
        return type.isWoven() ? new JournalChoice("it was woven to log calls", false) : EFFECTS;
    }

    private static @Nullable String stated(Subject durable) {
        if (declared(durable) == JournalMode.CALLS) {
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
        return declared(durable) == JournalMode.AUTO && durable.annotation().isWritten("onDivergence")
                ? "onDivergence is set"
                : null;
    }

    private static JournalChoice inherited(Subject durable) {
        ClassIndex index = durable.index();
        List<ClassModel> classes = index.withSuperclasses(durable.type());
        // Damaged class files can extend each other in a cycle.
        if (classes.size() == 1 || index.withSuperclasses(classes.get(1)).size() >= classes.size()) {
            return EFFECTS;
        }
        ClassModel parent = classes.get(1);
        ClassIndex.OnClass annotation = index.annotation(parent, CHECKPOINTED).orElse(null);
        if (annotation == null) {
            return EFFECTS;
        }
        AnnotationValues values = new AnnotationValues(Checkpointed.class, annotation.annotation());
        Subject above = new Subject(parent, null, null, values, index);
        JournalChoice choice = Shape.fits(above, new Problems()) ? choose(above, List.of()) : EFFECTS;
        return choice.logsEffects()
                ? EFFECTS
                : new JournalChoice(
                        "its superclass " + parent.binaryName() + " logs calls, as " + choice.reason(),
                        choice.inferred() || lacksBarriers(parent));
    }

    /** A class of the state whose code can write where no redo record would notice. */
    private static @Nullable String withoutBarriers(Subject durable) {
        StateTypes state = StateTypes.of(durable.type(), durable.index());
        Set<String> names = new TreeSet<>(state.declared());
        names.addAll(state.inherited());
        for (String each : names) {
            if (durable.index().find(each).filter(JournalChoice::lacksBarriers).isPresent()) {
                return each;
            }
        }
        return null;
    }

    private static boolean lacksBarriers(ClassModel type) {
        return type.field(Marks.STATE).isPresent() && type.field(Marks.TOUCHES).isEmpty();
    }
}
