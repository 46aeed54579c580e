package dev.reknit.weaver.track;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles package-private and protected fields that classes outside their nest access. Such a class is an
 * <i>accessor</i>, and for it the field is <i>foreign</i>.
 *
 * <p><b>Idea.</b> Such a field can be logged like a private one if every accessor has barriers for it. In a build, all
 * accessors are known before the first class is woven ({@link TrackingDecisions.Scope#isClosed}). So the field is
 * logged if each of them <i>can</i> be woven; from then on they must be, whatever is decided for their own nests.
 * Whether a class can be woven depends on that class alone: it is woven on trial with every barrier that it could need.
 * Therefore no nest waits for the decision on another, and the order of the classes does not matter.
 *
 * <p>A class from an earlier or another build lists these logged fields in a constant. Any class that accesses one of
 * them gets barriers, also under the agent. Thread-safe.
 *
 * <p>Nests that access each other's fields are not merged into one unit: whole packages would merge, and a single class
 * that cannot be woven would make all of them fall back to copying.
 */
final class OutsideFieldAccess {
    private static final int OLDEST = TrackingDecisions.OLDEST;

    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Decisions decisions;
    private final Accesses accesses;
    /** The cached results of the trials, by internal name. */
    private final Map<String, Boolean> weavable = new ConcurrentHashMap<>();

    OutsideFieldAccess(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions) {
        this.index = index;
        this.scope = scope;
        this.decisions = decisions;
        this.accesses = new Accesses(index);
    }

    // ---- the survey of a build

    /** Adds a class of the build. */
    void add(String name, RawClassFile pool, byte[] classFile) {
        if (scope.isClosed()) {
            accesses.add(name, pool, classFile);
        }
    }

    /** Completes the index after all classes were added. Returns a line for each access, for {@link Survey#finish}. */
    Set<String> finish() {
        if (scope.isClosed()) {
            accesses.finish();
        }
        return accesses.describe();
    }

    /** Tests quickly whether a class may need barriers for other classes, or other classes may have barriers for it. */
    boolean mayConcern(byte[] classFile) {
        if (accesses.isEmpty()) {
            return false;
        }
        String name = RawClassFile.of(classFile).map(RawClassFile::name).orElse(null);
        return name != null && mayConcern(name);
    }

    private boolean mayConcern(String name) {
        return accesses.isAccessor(name) || accesses.wovenAccessorOf(name) != null;
    }

    /**
     * Detects a partial recompilation: a nest member is unwoven again, but a class outside the nest still calls the
     * barriers that an earlier build generated in it. Returns that outside class, or null if there is none.
     */
    @Nullable
    String staleAccessor(ClassModel member, NestMembers nestMembers) {
        String accessor = member.isWoven() ? null : accesses.wovenAccessorOf(member.name());
        return accessor == null || nestMembers.members().containsKey(accessor) ? null : accessor;
    }

    // ---- deciding which fields of a nest are logged

    /**
     * Returns whether all code outside a nest that accesses a package-private or protected field can get barriers for
     * it.
     */
    boolean canWeaveAllAccessors(
            ClassModel type, FieldModel field, NestMembers nestMembers, TrackingDecisions.Plans plans) {
        if (!scope.isClosed() || !accesses.isFinished() || accesses.mayBeWrittenIndirectly(type.name(), field.name())) {
            return false;
        }
        for (String each : outsideAccessors(type.name(), field, nestMembers)) {
            // No class is woven only because it uses a transient field.
            if (State.isNotStored(field) || decisions.isWovenOrSkipped(each) || !isWeavable(each, plans)) {
                return false;
            }
        }
        return true;
    }

    private Set<String> outsideAccessors(String type, FieldModel field, NestMembers nestMembers) {
        Set<String> all =
                new TreeSet<>(accesses.accessorsOf(new MemberReference(type, field.name(), field.descriptor())));
        all.removeAll(nestMembers.members().keySet());
        return all;
    }

    /** Returns the outside classes that need barriers for a nest. */
    Set<String> accessors(TrackedNest nest, NestMembers nestMembers) {
        Set<String> all = new TreeSet<>();
        for (TrackedClass type : nest.members().values()) {
            type.fieldsOpenToOtherNests()
                    .forEach(field -> all.addAll(outsideAccessors(type.name(), field, nestMembers)));
        }
        return all;
    }

    /** Returns whether a class can be woven with barriers for all foreign fields. The first call tries that out. */
    private boolean isWeavable(String name, TrackingDecisions.Plans plans) {
        Boolean known = weavable.get(name);
        if (known == null) {
            known = passesTrialAlone(name, plans);
            weavable.put(name, known);
        }
        return known;
    }

    private boolean passesTrialAlone(String name, TrackingDecisions.Plans plans) {
        try {
            byte[] classFile = index.read(name);
            if (classFile == null) {
                return false;
            }
            ClassModel type = index.whole(classFile);
            if (!isEligible(type, classFile, scope, plans)) {
                return false;
            }
            plans.tryOut(type, classFile, nestWithoutMembers(maxBarriers(type, classFile)));
            return true;
        } catch (RuntimeException | LinkageError cannot) {
            return false;
        }
    }

    /** Weaves a class on trial, with a nest and every barrier that it could need. */
    void tryOut(NestMembers.Member member, TrackedNest nest, TrackingDecisions.Plans plans) throws ClassFileException {
        plans.tryOut(
                member.type(),
                member.classFile(),
                nest.withForeignFields(maxBarriers(member.type(), member.classFile())));
    }

    /** Returns false if a class is already woven, too old, excluded, generated by a container, or left to AspectJ. */
    static boolean isEligible(
            ClassModel type, byte[] classFile, TrackingDecisions.Scope scope, TrackingDecisions.Plans plans) {
        return !type.isWoven()
                && type.version() >= OLDEST
                && scope.covers(type.name())
                && !GeneratedClasses.isContainerMade(type.name(), /* synthetic= */ false)
                && !plans.isLeft(classFile);
    }

    /** Returns a nest without members, for a class that needs barriers only for the fields of other classes. */
    private TrackedNest nestWithoutMembers(Map<MemberReference, TrackedClass> foreignFields) {
        return new TrackedNest(
                /* members= */ Map.of(), /* saved= */ Map.of(), /* inheritingMark= */ Set.of(), foreignFields);
    }

    /** Returns the fields of other classes for which a class would need barriers if all those classes were tracked. */
    Map<MemberReference, TrackedClass> maxBarriers(ClassModel type, byte[] classFile) {
        FieldChoice all = new FieldChoice(index, /* hasIndirectWrites= */ false, (owner, field) -> true);
        return foreignFields(type, classFile, other -> NestChoice.describeFields(all, other));
    }

    // ---- the barriers of an accessing class

    /**
     * Returns the nest of a class together with the foreign fields that it accesses. Records an error if it needs
     * barriers for those, and cannot be woven.
     *
     * @param ownNest null if the class's nest is not tracked
     * @param decide returns the nest of another class; null if that is not tracked
     * @return null if the class has nothing to log
     */
    @Nullable
    TrackedNest withForeignFields(
            ClassModel type,
            byte[] classFile,
            @Nullable TrackedNest ownNest,
            TrackingDecisions.Plans plans,
            Function<ClassModel, @Nullable TrackedNest> decide) {
        Map<MemberReference, TrackedClass> foreignFields =
                foreignFields(type, classFile, other -> trackedClassOf(other, decide));
        if (ownNest != null) {
            foreignFields.values().removeIf(each -> ownNest.find(each.name()) != null);
            return ownNest.withForeignFields(foreignFields);
        }
        if (foreignFields.isEmpty()) {
            return null;
        }
        // The class's own nest is untracked, but it needs barriers for other nests.
        if (isWeavable(type.name(), plans)) {
            return nestWithoutMembers(foreignFields);
        }
        String written = foreignFields.values().iterator().next().name().replace('/', '.');
        decisions.fail(
                List.of(type.name()),
                Severity.ERROR,
                "writes fields of " + written + ", which was woven to log such changes, and cannot be woven so itself;"
                        + " compile both again, as mvn clean does");
        return null;
    }

    /**
     * Maps a class's references to foreign fields to the tracked class that logs each field.
     *
     * @param tracked describes a declaring class; null if it is not tracked
     */
    private Map<MemberReference, TrackedClass> foreignFields(
            ClassModel type, byte[] classFile, Function<ClassModel, @Nullable TrackedClass> tracked) {
        Map<MemberReference, TrackedClass> foreignFields = new HashMap<>();
        accesses.accessedBy(type, classFile).forEach((reference, declared) -> {
            ClassModel owner = index.find(declared.owner()).orElse(null);
            TrackedClass other = owner == null ? null : tracked.apply(owner);
            if (other != null && other.loggedField(declared.name(), declared.descriptor()) != null) {
                foreignFields.put(reference, other);
            }
        });
        return foreignFields;
    }

    private @Nullable TrackedClass trackedClassOf(
            ClassModel other, Function<ClassModel, @Nullable TrackedNest> decide) {
        if (other.isWoven()) {
            return describeWoven(other);
        }
        TrackedNest nest = decide.apply(other);
        return nest == null ? null : nest.find(other.name());
    }

    /** Reconstructs the description of an already woven class; null if it logs no field that other nests can access. */
    private @Nullable TrackedClass describeWoven(ClassModel type) {
        // This constant lists the logged fields that other nests can access.
        Object constant = type.field(Marks.NEAR).map(FieldModel::constant).orElse(null);
        if (!(constant instanceof String names) || type.isOfNamedLibrary()) {
            return null;
        }
        Set<String> logged = Set.of(names.split(","));
        FieldChoice choice =
                new FieldChoice(index, /* hasIndirectWrites= */ false, (owner, field) -> logged.contains(field.name()));
        return NestChoice.describeFields(choice, type);
    }
}
