package dev.reknit.weaver.track;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.StateField;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Decides which classes of one class loader, or of one build, are <i>tracked</i>: woven to log their changes. Objects
 * that are not tracked are copied for a rollback. Thread-safe.
 *
 * <p>An <i>owner</i> is a class with checkpointed state, and the types in that state are <i>owned</i>. A nest is
 * tracked if one of its classes is an owner or is owned; {@link NestDecider} makes that decision, and {@link Decisions}
 * records it. A class has <i>passed</i> if it was left untracked, which is final. A <i>helper</i> is a class that is
 * rewritten to read the time and random values through the journal ({@link Helpers}).
 *
 * <p>Owned types are discovered class by class, and each decision is made once. A class that has passed before its
 * owner was seen stays unwoven, and so does its nest, unless the class is {@linkplain NestIndependence independent} of
 * it. Reading the nested classes of every class in advance would cost applications without checkpoints 0.1 ms per
 * class. Weaving a class again when its owner appears is impossible, since fields cannot be added to a loaded class.
 *
 * <p>A build starts with {@link #survey}. Then each class goes to {@link #letPass} if the weaver's quick test rejects
 * it, to {@link #registerWoven} if it is already woven, and otherwise to {@link #nest}. The other methods serve the
 * later passes and the report.
 */
public final class TrackingDecisions {
    /** The oldest supported class file version. Older versions have no class constants. */
    static final int OLDEST = Opcodes.V1_5;

    /** The maximum number of superclasses to follow; damaged class files may form a cycle. */
    private static final int MAX_SUPERCLASSES = 100;

    private final ClassIndex index;
    private final Scope scope;
    /** The types known so far to occur in checkpointed state. Grows with each tracked nest. */
    private final OwnedTypes ownedTypes;

    private final Decisions decisions = new Decisions();
    /** Describes the decisions for the weave report. */
    private final TrackingExplanations explanations;
    /** The additional decisions for durable state: saved types, helpers and workflow classes. */
    private final Saving saving;

    /** Finds the classes that need barriers because they access fields of other nests. */
    private final OutsideFieldAccess outsideAccess;

    private final NestDecider decider;

    /** The set of classes that the decisions cover. */
    public interface Scope {
        /** Returns whether a class, given by internal name, is eligible for weaving rather than excluded. */
        boolean covers(String name);

        /**
         * Returns whether a class that has not been seen yet certainly belongs to this class loader or build, so that a
         * decision on it will take effect.
         *
         * @param subclass a subclass that is known to belong to it
         */
        default boolean isOwn(String name, String subclass) {
            return covers(name);
        }

        /** Returns whether a class is woven apart from this build, with a named library. Only the report asks. */
        default boolean isOfNamedLibrary(String name) {
            return false;
        }

        /**
         * Returns whether the survey includes all code that can write package-private or protected fields of its
         * classes. Subclasses in other builds cannot be known, and are handled separately.
         */
        default boolean isClosed() {
            return false;
        }
    }

    /**
     * The reason why a class is not tracked.
     *
     * @param why a sentence that has the class as its subject
     * @param code the code of a warning
     */
    public record Failure(Severity severity, String why, WeaveCode code) {
        /** Creates a failure with the general code. */
        public Failure(Severity severity, String why) {
            this(severity, why, WeaveCode.STATE_CLASS_UNWOVEN);
        }
    }

    /** Supplies the weaving plans of classes. Called on the thread that requests a decision. */
    public interface Plans {
        /** Returns the methods that are checkpointed or journaled by a method-level annotation or by a rule. */
        List<MethodModel> checkpointed(ClassModel type, byte[] classFile);

        /** Whether objects of a class outlive the process. */
        default boolean isDurable(ClassModel type) {
            return false;
        }

        /** Returns whether a class is left to AspectJ. */
        boolean isLeft(byte[] classFile);

        /**
         * Weaves a class on trial, to test whether it can be woven.
         *
         * @throws ClassFileException if the class cannot be woven
         */
        void tryOut(ClassModel type, byte[] classFile, TrackedNest nest);
    }

    /** Creates the decisions for the classes that an index finds, within a scope. */
    public TrackingDecisions(ClassIndex index, Scope scope) {
        this.index = index;
        this.scope = scope;
        LibraryClasses libraries = new LibraryClasses(index, scope);
        this.ownedTypes = new OwnedTypes(index, OwnedTypes.TRACKED, libraries);
        this.explanations = new TrackingExplanations(index, scope, decisions);
        this.saving = new Saving(index, scope, decisions, libraries);
        this.outsideAccess = new OutsideFieldAccess(index, scope, decisions);
        this.decider = new NestDecider(index, scope, decisions, ownedTypes, saving, outsideAccess);
    }

    /** Creates decisions that cover all classes that an index finds. */
    public static TrackingDecisions ofAll(ClassIndex index) {
        return new TrackingDecisions(index, _ -> true);
    }

    /**
     * Returns whether a class that does not mention Reknit may belong to a tracked nest, or be a helper of journaled
     * methods; a helper is also scheduled for rewriting. Returns quickly if nothing is tracked.
     *
     * @param near the first place to search for the class files of supertypes
     */
    public boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
        return ownedTypes.mayConcern(classFile, near)
                || outsideAccess.mayConcern(classFile)
                || saving.helpers().scheduleIfHelper(classFile);
    }

    /** Records that a class stays unwoven. Returns false if it now belongs to a tracked nest, and must be woven. */
    public boolean letPass(String name) {
        return decisions.leaveUntracked(name);
    }

    /**
     * Registers a class that is already woven. If it is tracked, its subclasses are owned, and its untracked
     * superclasses stay unwoven, because its generated methods do not call those that tracking would add to them.
     */
    public void registerWoven(ClassModel type) {
        saving.registerWoven(type);
        if (!Names.isTracked(type) || type.isOfNamedLibrary()) {
            letPass(type.name());
            return;
        }
        ownedTypes.add(StateTypes.ofNames(Set.of(type.name()), Set.of()));
        ClassModel ancestor = type;
        for (int steps = 0; ancestor != null && ancestor.superName() != null && steps < MAX_SUPERCLASSES; steps++) {
            String name = ancestor.superName();
            ancestor = RawClassFile.isPlatform(name) ? null : index.find(name).orElse(null);
            if (ancestor != null && !Names.isTracked(ancestor)) {
                letPass(name);
            }
        }
    }

    /**
     * Begins a survey, for a build in which all classes are known before the first is woven.
     *
     * @param mayBeCheckpointed a quick test of whether a class file may have a checkpointed method
     */
    public Survey survey(Plans plans, Predicate<byte[]> mayBeCheckpointed) {
        return new Survey(ownedTypes, saving, outsideAccess, plans, index, mayBeCheckpointed);
    }

    /**
     * Decides on a class, and returns its tracked nest, or null if it is not tracked. The caller must weave the class
     * with that nest, or else {@linkplain #letPass leave it unwoven}.
     */
    public @Nullable TrackedNest nest(ClassModel type, byte[] classFile, Plans plans) {
        // First register the class as a possible helper, and the types that its workflows record.
        boolean _ = saving.helpers().scheduleIfHelper(classFile);
        saving.addWorkflowTypes(type, ownedTypes);
        return decider.decide(type, classFile, plans);
    }

    // ---- queries for the later passes and the report

    /** Returns the internal names of the types that are known to occur in checkpointed state. */
    public Set<String> stateTypes() {
        return ownedTypes.names();
    }

    /** Returns the internal names of the types that are known to occur in durable state. */
    public Set<String> durableTypes() {
        return saving.durableTypes().names();
    }

    /** Returns the name and descriptor of each step that has been seen. */
    public Set<String> steps() {
        return saving.workflows().steps();
    }

    /** Returns the classes that are known to extend or implement a type directly, sorted by name. */
    public Set<String> subtypes(String name) {
        return new TreeSet<>(saving.subtypes().of(name));
    }

    /** Returns whether a build knows that a class belongs to a dependency, and is not woven. */
    public boolean isCopiedLibrary(String name) {
        return scope.isClosed()
                && index.origin(name).equals(Origin.DEPENDENCY)
                && !RawClassFile.isPlatform(name)
                && !name.startsWith("dev/reknit/")
                && !scope.isOfNamedLibrary(name)
                && index.find(name)
                        .filter(each -> !each.isWoven() && !each.isOfNamedLibrary())
                        .isPresent();
    }

    /** Returns whether a class may need the {@link WorkflowRewriter}. */
    public boolean servesWorkflows(RawClassFile raw) {
        return saving.workflows().mayConcern(raw);
    }

    /** Returns the reason why a class that should be tracked is not, or null. */
    public @Nullable Failure failure(String name) {
        return decisions.failure(name);
    }

    /**
     * Returns the problems with earlier woven classes that a durable class's state may contain.
     *
     * @param nest the class's tracked nest; null if the class itself was woven earlier
     * @param logsEffects whether its journal holds redo records, rather than calls
     */
    public List<Failure> outdatedPartProblems(
            ClassModel type, byte[] classFile, @Nullable TrackedNest nest, Plans plans, boolean logsEffects) {
        return saving.outdatedPartProblems(type, classFile, nest, plans, logsEffects);
    }

    /**
     * Schedules the {@link Helpers} of a durable class for rewriting, and returns warnings for those that cannot be
     * rewritten.
     */
    public List<Problem> recordHelpers(ClassModel durable, byte[] classFile, Plans plans) {
        return saving.recordHelpers(durable, classFile, plans);
    }

    /**
     * Returns whether a class, given by internal name, is a helper of journaled methods. Call this only after the class
     * was left unwoven, or its nest is known.
     */
    public boolean isHelper(String name) {
        return decisions.isHelper(name);
    }

    /**
     * Returns whether a class that is not on a durable class's allowlist may be instantiated from a store. Reads only
     * class files.
     *
     * @param name the internal name
     * @param known the internal names on the allowlist
     */
    public boolean mayBeMade(String name, Set<String> known) {
        return new LaterClass(index, scope, decisions).mayBeMade(name, known);
    }

    /** Returns a clause that explains why a durable class was found not to be saveable. */
    public String whyNotSaved(ClassModel type) {
        return explanations.whyNotSaved(type);
    }

    /**
     * Describes how each state field of a class is rolled back; empty for a class that is neither tracked nor
     * checkpointed.
     *
     * @param nest its tracked nest; null if it is untracked, or was woven earlier
     * @param checkpointed whether it has a checkpointed method
     */
    public List<StateField> describeState(ClassModel type, @Nullable TrackedNest nest, boolean checkpointed) {
        return explanations.of(type, nest, checkpointed);
    }

    /** Returns {@link ClassReport#roles}; those of unwoven classes only for a class with checkpointed methods. */
    public List<ClassReport.Role> roles(ClassModel type, boolean isOwner) {
        return explanations.roles(
                type, isOwner ? StateTypes.of(type, index).declared() : Set.of(), ownedTypes.libraries());
    }

    /** Describes how each field of a checkpointed class is rolled back when tracking is switched off. */
    public static List<StateField> describeStateWithoutTracking(ClassModel type, ClassIndex index) {
        return new RollbackExplanation(index, /* logsChanges= */ name -> false, /* checkpointed= */ true)
                .ofCopied(type, "tracking is switched off");
    }
}
