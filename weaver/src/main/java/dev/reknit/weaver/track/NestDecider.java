package dev.reknit.weaver.track;

import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.NestMembers.Member;
import dev.reknit.weaver.track.TrackingDecisions.Plans;
import dev.reknit.weaver.track.TrackingDecisions.Scope;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a nest is <i>tracked</i>, that is, woven to log its changes, and which of its fields are logged. A
 * nest is tracked as a whole or not at all, since its classes write each other's fields. A class that is <i>left
 * untracked</i> has been passed on without tracking, which is final, since it may be loaded by now.
 *
 * <p>The decision on a nest needs those on its superclasses, so {@link #decideNest} and {@link #decideSuperclass} call
 * each other. Their parameter {@code underway} has the hosts of the nests that are being decided, which ends cycles.
 *
 * <p>Thread-safe without a lock of its own: a thread computes a decision, offers it to {@link Decisions}, and adopts
 * another thread's decision or starts again if that refuses it. Both retry loops here follow this pattern.
 */
final class NestDecider {
    /** The class that all code with barriers refers to. */
    private static final String LOG = "dev/reknit/runtime/state/UndoLog";

    private final ClassIndex index;
    private final Scope scope;
    private final Decisions decisions;
    /** The types known to occur in checkpointed state. {@link Saving#durableTypes} has those in durable state. */
    private final OwnedTypes checkpointedTypes;

    private final Saving saving;
    private final OutsideFieldAccess outsideAccess;

    NestDecider(
            ClassIndex index,
            Scope scope,
            Decisions decisions,
            OwnedTypes checkpointedTypes,
            Saving saving,
            OutsideFieldAccess outsideAccess) {
        this.index = index;
        this.scope = scope;
        this.decisions = decisions;
        this.checkpointedTypes = checkpointedTypes;
        this.saving = saving;
        this.outsideAccess = outsideAccess;
    }

    /**
     * Returns the nest with which a class must be woven: its own, together with the fields of other nests that it
     * accesses. Returns null if the class needs no barriers.
     */
    @Nullable
    TrackedNest decide(ClassModel type, byte[] classFile, Plans plans) {
        TrackedNest known = decisions.wovenWith(type.name());
        if (known != null) {
            return known;
        }
        while (true) {
            // The number of other nests that need barriers in this class. If it grows before the result is recorded,
            // the result lacks their fields, so the recording fails and the loop repeats.
            int foreignNestCount = decisions.foreignNestCount(type.name());
            TrackedNest ownNest = decideNest(type, classFile, plans, new HashSet<>());
            if (ownNest == null && decisions.isLeftUntracked(type.name())) {
                return null;
            }
            TrackedNest nest = outsideAccess.withForeignFields(
                    type, classFile, ownNest, plans, each -> decideNestByName(each.name(), plans, new HashSet<>()));
            if (nest == null) {
                return null;
            }
            boolean isTrackedItself = ownNest != null;
            boolean isRecorded = decisions.recordWovenWith(type.name(), nest, isTrackedItself, foreignNestCount);
            if (isRecorded) {
                return nest;
            }
        }
    }

    /** Like {@link #decideNest}; a class that is missing or unreadable is not tracked. */
    private @Nullable TrackedNest decideNestByName(String name, Plans plans, Set<String> underway) {
        try {
            byte[] classFile = index.read(name);
            return classFile == null ? null : decideNest(index.whole(classFile), classFile, plans, underway);
        } catch (RuntimeException | LinkageError unreadable) {
            return null;
        }
    }

    /**
     * Returns the tracked nest of a class, without the other nests whose fields it accesses. Returns null if the nest
     * cannot be tracked now, for any of the reasons below; only the caller makes that final, by leaving the class
     * untracked.
     */
    private @Nullable TrackedNest decideNest(ClassModel type, byte[] classFile, Plans plans, Set<String> underway) {
        TrackedNest known = decisions.nest(type.name());
        if (known != null || decisions.isLeftUntracked(type.name())) {
            return known;
        }
        NestMembers nestMembers = collectMembers(type, classFile, underway);
        if (nestMembers == null) {
            return null;
        }
        // Register the workflow types of every nest member here, because the agent may decide on a nest, for a nestmate
        // or a subclass, before the class that declares the steps is loaded.
        for (Member each : nestMembers.members().values()) {
            saving.addWorkflowTypes(each.type(), checkpointedTypes);
        }
        // The roots are the reasons to track the nest: its classes that are checkpointed, occur in checkpointed state,
        // or are superclasses of such classes.
        Roots roots = Roots.of(nestMembers, plans, checkpointedTypes, saving.durableTypes());
        if (roots.isEmpty() || !areAllEligible(nestMembers, plans)) {
            return null;
        }
        // A package-private or protected field is logged only if the outside classes that access it get barriers, so
        // commit them to that. If one has meanwhile been woven or skipped, choose again, which copies its fields.
        TrackedNest nest;
        boolean areAccessorsCommitted;
        do {
            nest = chooseMembersAndFields(nestMembers, roots, plans, underway);
            areAccessorsCommitted = decisions.requireBarriers(outsideAccess.accessors(nest, nestMembers));
        } while (!areAccessorsCommitted);
        boolean hasNothingToTrack = nest.members().isEmpty() && nest.saved().isEmpty();
        if (hasNothingToTrack || !survivesTrial(nestMembers, nest, plans)) {
            return null;
        }
        return publish(nestMembers, nest, roots);
    }

    /**
     * Returns the classes of a nest that must be woven together. Returns null if there is nothing to decide: the nest
     * is unknown, is already being decided, or was only partly compiled again, which is recorded as an error.
     */
    private @Nullable NestMembers collectMembers(ClassModel type, byte[] classFile, Set<String> underway) {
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
        return nestMembers;
    }

    /**
     * Returns whether a nest member was left unwoven and is {@linkplain NestIndependence independent} of the other
     * members, so that they can treat it as outside the nest.
     */
    private boolean isDetached(Member member, NestMembers nestMembers) {
        return decisions.isLeftUntracked(member.type().name())
                && !member.type().isWoven()
                && NestIndependence.contain(member, nestMembers.members().keySet());
    }

    /** Returns the problem if a class has barriers for members of the nest that are now unwoven; otherwise null. */
    private @Nullable String partlyRecompiled(NestMembers nestMembers) {
        for (Member each : nestMembers.members().values()) {
            boolean woven = each.type().isWoven() && new RawClassFile(each.classFile()).hasTextBeginning(LOG);
            String other = woven ? each.type().name() : outsideAccess.staleAccessor(each.type(), nestMembers);
            if (other != null) {
                return "was compiled again without " + other.replace('/', '.')
                        + ", which is woven together with it; compile both again, as mvn clean does";
            }
        }
        return null;
    }

    private boolean areAllEligible(NestMembers nestMembers, Plans plans) {
        for (Member each : nestMembers.members().values()) {
            if (decisions.isLeftUntracked(each.type().name())
                    || !OutsideFieldAccess.isEligible(each.type(), each.classFile(), scope, plans)) {
                return false;
            }
        }
        return true;
    }

    /** Chooses the tracked classes of a nest and their logged fields and, for durable state, its saved classes. */
    private TrackedNest chooseMembersAndFields(
            NestMembers nestMembers, Roots roots, Plans plans, Set<String> underway) {
        Superclasses.Known tracked =
                (name, subclass) -> decideSuperclass(name, subclass, roots.durable(), plans, underway);
        Superclasses superclasses = new Superclasses(index);
        boolean hasIndirectWrites = nestMembers.members().values().stream()
                .anyMatch(each -> FieldChoice.mayWriteIndirectly(each.classFile()));
        FieldChoice fields = new FieldChoice(
                index,
                hasIndirectWrites,
                (type, field) -> outsideAccess.canWeaveAllAccessors(type, field, nestMembers, plans));
        TrackedNest nest =
                new NestChoice(nestMembers, fields, superclasses, tracked, checkpointedTypes::isInherited).choose();
        TrackedNest chosen = roots.durable() ? saving.choose(nest, nestMembers, tracked, plans) : nest;
        // Only the topmost tracked or saveable class of a hierarchy declares the mark field.
        Set<String> inheritingMark = new MarkSubclasses(chosen, nestMembers, index, tracked, decisions).find();
        return chosen.withInheritingMark(inheritingMark);
    }

    /**
     * Decides on a superclass if that is still open, and returns whether it is tracked. The decision is binding when
     * the superclass is woven later. Returns null if no answer would be reliable, because the superclass is missing or
     * may belong to another class loader; the subclass is then not tracked.
     */
    private @Nullable Boolean decideSuperclass(
            String name, String subclass, boolean durable, Plans plans, Set<String> underway) {
        ClassModel type = index.find(name).orElse(null);
        if (type == null || type.isOfNamedLibrary()) {
            return null;
        }
        if (type.isWoven()) {
            return Names.isTracked(type);
        }
        TrackedNest known = decisions.nest(name);
        if (known != null || decisions.isLeftUntracked(name)) {
            return tracks(known, name);
        }
        if (!scope.isOwn(name, subclass)) {
            return null;
        }
        // Undecided so far: register the superclass as part of the state, and decide on it now.
        addStateTypes(StateTypes.ofNames(Set.of(), Set.of(name)), durable);
        TrackedNest decided = decideNestByName(name, plans, underway);
        boolean staysUntracked = decided == null && decisions.leaveUntracked(name);
        if (staysUntracked) {
            return false;
        }
        // Read the decision again, since another thread may have made it.
        return tracks(decisions.nest(name), name);
    }

    private static boolean tracks(@Nullable TrackedNest nest, String name) {
        return nest != null && nest.find(name) != null;
    }

    /**
     * Weaves each member on trial, because if one turned out to be too large later, the others would already be woven
     * wrongly. Records a warning for the nest, and returns false, if one cannot be woven.
     */
    private boolean survivesTrial(NestMembers nestMembers, TrackedNest nest, Plans plans) {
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

    /**
     * Publishes a decision, and returns the one that counts. If no other thread was first, the types in this nest's
     * state are registered, so that they are tracked in turn.
     */
    private @Nullable TrackedNest publish(NestMembers nestMembers, TrackedNest nest, Roots roots) {
        TrackedNest published = decisions.publish(nestMembers, nest);
        if (published == nest) {
            for (StateTypes each : roots.ownedBy(index)) {
                addStateTypes(each, roots.durable());
            }
        }
        return published;
    }

    private void addStateTypes(StateTypes state, boolean durable) {
        checkpointedTypes.add(state);
        if (durable) {
            saving.durableTypes().add(state);
        }
    }
}
