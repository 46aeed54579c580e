package dev.reknit.weaver.track;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.StateField;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Decides which classes of one class loader, or of one build, are tracked. A nest is tracked as a whole or not at all,
 * since its classes write each other's fields. It is tracked if one of its classes has a checkpointed method, or has a
 * type that occurs in a checkpointed object's state.
 *
 * <p>Those types are discovered class by class. A class that was left unwoven before its owner was seen stays unwoven,
 * and so does its nest, unless the class is {@linkplain NestIndependence independent} of it. Each decision is made
 * once. Objects that are not tracked are copied. Thread-safe.
 *
 * <p>All classes of a nest are woven on trial before the decision: if one turned out to be too large later, the others
 * would already be woven wrongly. Reading the nested classes of every class in advance would cost applications without
 * checkpoints 0.1 ms per class. Weaving a class again when its owner appears is impossible, since fields cannot be
 * added to a loaded class.
 */
public final class TrackingDecisions {
    // Terms:
    // - An owner is a class with checkpointed state, and the types in that state are "owned".
    // - A class has "passed" (letPass) if it was finally left untracked.
    // - A helper is a class that is rewritten to read the time and random values through the journal (Helpers).
    //
    // Usual order of calls: a build starts with survey. Then each class goes to letPass if Weaver.mayConcern rejects
    // it, to woven if it is already woven, and otherwise to nest, which makes the decision. The other public methods
    // serve the later passes and the report.

    /** The class that all code with barriers refers to. */
    private static final String LOG = "dev/reknit/runtime/state/UndoLog";

    /** The oldest supported class file version. Older versions have no class constants. */
    static final int OLDEST = Opcodes.V1_5;

    private final ClassIndex index;
    private final Scope scope;
    /** The types known so far to occur in checkpointed state. Grows with each tracked nest. */
    private final OwnedTypes types;

    private final Decisions decisions = new Decisions();
    /** Describes the decisions for the weave report. */
    private final Accounts accounts;
    /** The package patterns of which {@link #packageRuleWarning} has already warned. */
    private final Set<String> reportedPatterns = ConcurrentHashMap.newKeySet();
    /** The additional decisions for durable state: saved types, helpers and workflow classes. */
    private final Saving saving;

    private final OutsideFieldAccess outsideAccess;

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

        /**
         * Returns whether the survey includes all code that can write package-private or protected fields of its
         * classes. Subclasses in other builds cannot be known, and are handled separately.
         */
        default boolean isClosed() {
            return false;
        }

        /**
         * Returns the lowest Java version that the classes will run on, if it is known to be higher than their class
         * file version.
         */
        default int java() {
            return 0;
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

        /** Returns whether a class is left for another weaver to weave. */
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
        this.types = new OwnedTypes(index, OwnedTypes.TRACKED, libraries);
        this.accounts = new Accounts(index, scope, decisions);
        this.saving = new Saving(index, scope, decisions, libraries);
        this.outsideAccess = new OutsideFieldAccess(index, scope, decisions);
    }

    /** Creates decisions that cover all classes that an index finds. */
    public static TrackingDecisions ofAll(ClassIndex index) {
        return new TrackingDecisions(index, any -> true);
    }

    /**
     * Returns whether a class that does not mention Reknit may belong to a tracked nest, or be a helper of journaled
     * methods. Returns quickly if nothing is tracked.
     *
     * @param near the first place to search for the class files of supertypes
     */
    public boolean mayConcern(byte[] classFile, ClassIndex.ClassFiles near) {
        return types.mayConcern(classFile, near)
                || outsideAccess.mayConcern(classFile)
                || saving.helpers().offer(classFile);
    }

    /** Returns the name and descriptor of each step that has been seen. */
    public Set<String> steps() {
        return saving.workflows().steps();
    }

    /** Returns whether a class may need the {@link WorkflowRewriter}. */
    public boolean servesWorkflows(RawClassFile raw) {
        return saving.workflows().mayConcern(raw);
    }

    /** Records that a class stays unwoven. Returns false if it now belongs to a tracked nest, and must be woven. */
    public boolean letPass(String name) {
        return decisions.letPass(name);
    }

    /** Returns the reason why a class that should be tracked is not, or null. */
    public @Nullable Failure failure(String name) {
        return decisions.failure(name);
    }

    /**
     * Registers a class that is already woven. If it is tracked, its subclasses are owned, and its untracked
     * superclasses stay unwoven.
     */
    public void woven(ClassModel type) {
        saving.woven(type);
        if (!Names.isTracked(type)) {
            letPass(type.name());
            return;
        }
        types.add(StateTypes.ofNames(Set.of(type.name()), Set.of()));
        ClassModel ancestor = type;
        // The limit ends a cycle of damaged class files.
        for (int steps = 0; ancestor != null && ancestor.superName() != null && steps < 100; steps++) {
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
        return new Survey(types, saving, outsideAccess, plans, index, mayBeCheckpointed);
    }

    // ---- deciding on a nest

    /**
     * Returns the tracked nest of a class, or null if it is not tracked. The caller must weave the class with that
     * nest, or else {@linkplain #letPass leave it unwoven}.
     */
    public @Nullable TrackedNest nest(ClassModel type, byte[] classFile, Plans plans) {
        // First register the class as a possible helper, and the types that its workflows record.
        boolean unused = saving.helpers().offer(classFile);
        saving.addRecorded(type, types);
        TrackedNest nest = decisions.given(type.name());
        boolean isFinal = nest != null;
        // Decide on the class's own nest, add the other nests whose fields it accesses (around), and record the result
        // (give). Recording fails, and the loop repeats, if yet another nest has meanwhile required barriers here.
        while (!isFinal) {
            int foreignNestCount = decisions.bonds(type.name());
            TrackedNest ownNest = decideNest(type, classFile, plans, new HashSet<>());
            nest = ownNest == null && decisions.hasPassed(type.name())
                    ? null
                    : outsideAccess.around(
                            type,
                            classFile,
                            ownNest,
                            plans,
                            each -> decideNestByName(each.name(), plans, new HashSet<>()));
            isFinal = nest == null || decisions.give(type.name(), nest, ownNest != null, foreignNestCount);
        }
        return nest;
    }

    /**
     * Returns the tracked nest of a class, without the other nests whose fields it accesses; null if the nest is not
     * tracked. {@code underway} has the hosts of the nests that this request has begun to decide, which ends cycles.
     */
    private @Nullable TrackedNest decideNest(ClassModel type, byte[] classFile, Plans plans, Set<String> underway) {
        TrackedNest known = decisions.nest(type.name());
        if (known != null || decisions.hasPassed(type.name())) {
            return known;
        }
        // Collect the members, and reject a nest of which only a part was compiled again.
        NestMembers wholeNest = NestMembers.of(type, classFile, index);
        if (wholeNest == null || !underway.add(wholeNest.host())) {
            return null;
        }
        NestMembers nestMembers = wholeNest.without(each -> isDetached(each, wholeNest));
        String recompileError = partlyRecompiled(nestMembers);
        if (recompileError != null) {
            decisions.fail(List.of(type.name()), Severity.ERROR, recompileError);
            return null;
        }
        // Register the workflow types of every nest member here, because the agent may decide on a nest, for a nestmate
        // or a subclass, before the class that declares the steps is loaded.
        for (Member each : nestMembers.members().values()) {
            saving.addRecorded(each.type(), types);
        }
        // The roots are the reasons to track the nest: its checkpointed or owned classes, and those of its classes
        // that any such class extends.
        Roots roots = Roots.of(nestMembers, plans, types, saving.types());
        if (roots.isEmpty() || !areAllEligible(nestMembers, plans)) {
            return null;
        }
        // Choose what to log, and commit (bind) the outside classes that access those fields to getting barriers.
        // Choose again if one of them has meanwhile been woven or has passed.
        TrackedNest nest;
        do {
            nest = chooseMembersAndFields(nestMembers, roots, plans, underway);
        } while (!decisions.bind(outsideAccess.accessors(nest, nestMembers)));
        if ((nest.members().isEmpty() && nest.saved().isEmpty()) || !passesTrial(nestMembers, nest, plans)) {
            return null;
        }
        // Publish the decision. If no other thread was first, the types in this nest's state become owned in turn.
        TrackedNest agreed = decisions.agree(nestMembers, nest);
        if (agreed == nest) {
            for (StateTypes each : roots.ownedBy(index)) {
                types.add(each);
                if (roots.durable()) {
                    saving.types().add(each);
                }
            }
        }
        return agreed;
    }

    /** Chooses the tracked classes of a nest and their logged fields and, for durable state, its saved classes. */
    private TrackedNest chooseMembersAndFields(
            NestMembers nestMembers, Roots roots, Plans plans, Set<String> underway) {
        Superclasses.Known tracked = (name, subclass) -> isTracked(name, subclass, roots.durable(), plans, underway);
        Superclasses superclasses = new Superclasses(index, tracked);
        boolean usesHandles =
                nestMembers.members().values().stream().anyMatch(each -> FieldChoice.usesHandles(each.classFile()));
        FieldChoice fields = new FieldChoice(
                index, usesHandles, (type, field) -> outsideAccess.isClosed(type, field, nestMembers, plans));
        TrackedNest nest = new NestChoice(nestMembers, fields, superclasses, types::isInherited, scope.java()).choose();
        TrackedNest chosen = roots.durable() ? saving.choose(nest, nestMembers, tracked, plans) : nest;
        return chosen.subclasses(new MarkSubclasses(chosen, nestMembers, index, tracked, decisions).find());
    }

    /** Returns the problem if a class has barriers for members of the nest that are now unwoven; otherwise null. */
    private @Nullable String partlyRecompiled(NestMembers nestMembers) {
        for (Member each : nestMembers.members().values()) {
            boolean woven = each.type().isWoven() && new RawClassFile(each.classFile()).hasTextBeginning(LOG);
            String other = woven ? each.type().name() : outsideAccess.wovenFor(each.type(), nestMembers);
            if (other != null) {
                return "was compiled again without " + other.replace('/', '.')
                        + ", which is woven together with it; compile both again, as mvn clean does";
            }
        }
        return null;
    }

    /**
     * Returns whether a nest member was left unwoven and is {@linkplain NestIndependence independent} of the other
     * members, so that they can treat it as outside the nest.
     */
    private boolean isDetached(Member member, NestMembers nestMembers) {
        return decisions.hasPassed(member.type().name())
                && !member.type().isWoven()
                && NestIndependence.contain(member, nestMembers.members().keySet());
    }

    private boolean areAllEligible(NestMembers nestMembers, Plans plans) {
        for (Member each : nestMembers.members().values()) {
            if (decisions.hasPassed(each.type().name())
                    || !OutsideFieldAccess.canBe(each.type(), each.classFile(), scope, plans)) {
                return false;
            }
        }
        return true;
    }

    /** Weaves each member on trial. Records a warning for the nest, and returns false, if one cannot be woven. */
    private boolean passesTrial(NestMembers nestMembers, TrackedNest nest, Plans plans) {
        for (Member each : nestMembers.members().values()) {
            try {
                outsideAccess.tryOut(each, nest, plans);
            } catch (ClassFileException failure) {
                String why = "does not log its changes and is copied, because adding write barriers to "
                        + each.type().binaryName() + " failed: " + failure.getMessage();
                decisions.fail(nestMembers.members().keySet(), Severity.WARNING, why);
                return false;
            }
        }
        return true;
    }

    // ---- queries for the later passes and the report

    /**
     * Returns the problems with earlier woven classes that a durable class's state may contain.
     *
     * @param nest the class's tracked nest; null if the class itself was woven earlier
     */
    public List<Failure> outdated(
            ClassModel type, byte[] classFile, @Nullable TrackedNest nest, Plans plans, boolean logsEffects) {
        return saving.outdated(type, classFile, nest, plans, scope, logsEffects);
    }

    /**
     * Returns the warnings about unwoven classes in the state of a class that has checkpointed methods, but is not
     * durable.
     */
    public List<Failure> unwoven(ClassModel type, byte[] classFile, Plans plans) {
        return plans.checkpointed(type, classFile).isEmpty()
                ? List.of()
                : new Outdated(index, type, any -> false, types.libraries()::contains)
                        .rolledBack(plans.checkpointed(type, classFile).stream().anyMatch(Roots::isAtomic));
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

    /** Returns a warning if a class is woven as state only because of its package, once for each pattern; else null. */
    public @Nullable Problem packageRuleWarning(ClassModel type) {
        String pattern = type.isInterface() ? null : types.libraries().assumedPattern(type);
        return pattern == null || !reportedPatterns.add(pattern)
                ? null
                : new Problem(
                        Severity.WARNING,
                        type.binaryName(),
                        "",
                        "Checkpointed",
                        null,
                        null,
                        "is woven as state only because of its package, which is deprecated; add the agent option state="
                                + pattern + ", and one for each other package of yours",
                        WeaveCode.STATE_BY_PACKAGE);
    }

    /** Returns a clause that explains why a durable class was found not to be saveable. */
    public String whyNotSaved(ClassModel type) {
        return accounts.whyNotSaved(type);
    }

    /**
     * Describes how each state field of a class is rolled back; empty for a class that is neither tracked nor
     * checkpointed.
     *
     * @param nest its tracked nest; null if it is untracked, or was woven earlier
     * @param checkpointed whether it has a checkpointed method
     */
    public List<StateField> account(ClassModel type, @Nullable TrackedNest nest, boolean checkpointed) {
        return accounts.of(type, nest, checkpointed);
    }

    /** Returns {@link ClassReport#roles}; those of unwoven classes only for a class with checkpointed methods. */
    public List<ClassReport.Role> roles(ClassModel type, boolean isOwner, boolean isOnlyRolledBack) {
        return accounts.roles(
                type, isOwner ? StateTypes.of(type, index).declared() : Set.of(), types.libraries(), isOnlyRolledBack);
    }

    /** Describes how each field of a checkpointed class is rolled back when tracking is switched off. */
    public static List<StateField> accountWithout(ClassModel type, ClassIndex index) {
        return new StateAccount(index, name -> false, true).ofCopied(type, "tracking is switched off");
    }

    // ---- deciding on related classes

    /**
     * Returns whether a superclass is tracked, or null if that cannot be known. The decision is recorded, and is
     * binding when the superclass is woven later.
     */
    private @Nullable Boolean isTracked(
            String name, String subclass, boolean durable, Plans plans, Set<String> underway) {
        ClassModel type = index.find(name).orElse(null);
        if (type == null) {
            return null;
        }
        if (type.isWoven()) {
            return Names.isTracked(type);
        }
        TrackedNest known = decisions.nest(name);
        if (known == null && !decisions.hasPassed(name)) {
            if (!scope.isOwn(name, subclass)) {
                return null;
            }
            // Undecided so far: register the superclass as part of the state, and decide on it now.
            StateTypes inherited = StateTypes.ofNames(Set.of(), Set.of(name));
            types.add(inherited);
            if (durable) {
                saving.types().add(inherited);
            }
            known = decideNestByName(name, plans, underway);
            if (known == null && letPass(name)) {
                return false;
            }
            // Read the decision again, since another thread may have made it.
            known = decisions.nest(name);
        }
        return known != null && known.find(name) != null;
    }

    private @Nullable TrackedNest decideNestByName(String name, Plans plans, Set<String> underway) {
        try {
            byte[] classFile = index.read(name);
            return classFile == null ? null : decideNest(ClassModelReader.whole(classFile), classFile, plans, underway);
        } catch (RuntimeException | LinkageError unreadable) {
            return null;
        }
    }
}
