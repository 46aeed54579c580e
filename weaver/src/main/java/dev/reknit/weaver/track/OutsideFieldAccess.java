package dev.reknit.weaver.track;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.weaver.check.Problem.Severity;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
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
 * Handles package-private and protected fields that classes outside their nest access. The package calls such
 * fields <i>near</i>.
 *
 * <p><b>Idea.</b> Such a field is as safe as a private one if every class that accesses it has barriers for it. In a
 * build, all these classes are known before the first is woven. So the field is <i>closed</i> if each of them
 * <i>can</i> be woven; from then on they must be, whatever is decided for their own nests. Whether a class can be woven
 * depends on that class alone: it is woven on trial with every barrier that it could need. Therefore no nest waits for
 * the decision on another, and the order of the classes does not matter.
 *
 * <p>A class from an earlier or another build lists its closed fields in a constant. Any class that accesses one of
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

    /**
     * Completes the index after all classes were added, and returns a line of text for each access to another class's
     * field.
     */
    Set<String> finish() {
        if (scope.isClosed()) {
            accesses.finish();
        }
        return accesses.names();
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
        return accesses.isAccessor(name) || accesses.wovenFor(name) != null;
    }

    /** Returns a class outside the nest that has barriers for a member which is now unwoven, or null. */
    @Nullable
    String wovenFor(ClassModel member, NestMembers nestMembers) {
        String other = member.isWoven() ? null : accesses.wovenFor(member.name());
        return other == null || nestMembers.members().containsKey(other) ? null : other;
    }

    // ---- closing the fields of a nest

    /**
     * Returns whether all code outside a nest that accesses a package-private or protected field can get barriers for
     * it.
     */
    boolean isClosed(ClassModel type, FieldModel field, NestMembers nestMembers, TrackingDecisions.Plans plans) {
        if (!scope.isClosed() || !accesses.isKnown() || accesses.isByHandles(field.name())) {
            return false;
        }
        for (String each : outsideAccessors(type.name(), field, nestMembers)) {
            if (decisions.isDone(each) || !isWeavable(each, plans)) {
                return false;
            }
        }
        return true;
    }

    private Set<String> outsideAccessors(String type, FieldModel field, NestMembers nestMembers) {
        Set<String> all = new TreeSet<>(accesses.of(new MemberReference(type, field.name(), field.descriptor())));
        all.removeAll(nestMembers.members().keySet());
        return all;
    }

    /** Returns the outside classes that need barriers for a nest. */
    Set<String> accessors(TrackedNest nest, NestMembers nestMembers) {
        Set<String> all = new TreeSet<>();
        for (TrackedClass type : nest.members().values()) {
            type.near().forEach(field -> all.addAll(outsideAccessors(type.name(), field, nestMembers)));
        }
        return all;
    }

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
            ClassModel type = ClassModelReader.whole(classFile);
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
        plans.tryOut(member.type(), member.classFile(), nest.near(maxBarriers(member.type(), member.classFile())));
    }

    /** Returns whether a class is eligible for weaving. */
    static boolean isEligible(
            ClassModel type, byte[] classFile, TrackingDecisions.Scope scope, TrackingDecisions.Plans plans) {
        return !type.isWoven()
                && type.version() >= OLDEST
                && scope.covers(type.name())
                && !GeneratedClasses.isContainerMade(type.name(), false)
                && !plans.isLeft(classFile);
    }

    /** Returns a nest without members, for a class that needs barriers only for the fields of other classes. */
    private TrackedNest nestWithoutMembers(Map<MemberReference, TrackedClass> foreignFields) {
        return new TrackedNest(Map.of(), Map.of(), Set.of(), scope.java(), foreignFields);
    }

    /** Returns the fields of other classes for which a class would need barriers if all those classes were tracked. */
    Map<MemberReference, TrackedClass> maxBarriers(ClassModel type, byte[] classFile) {
        FieldChoice all = new FieldChoice(index, /* handles= */ false, (owner, field) -> true);
        return foreignFields(type, classFile, other -> NestChoice.make(all, other, null, 1));
    }

    // ---- the barriers of an accessing class

    /**
     * Adds to a class's nest description the other tracked classes whose fields it accesses.
     *
     * @param own null if the class's nest is not tracked
     * @param decide returns the nest of another class; null if that is not tracked
     * @return null if the class has nothing to log
     */
    @Nullable
    TrackedNest withForeignFields(
            ClassModel type,
            byte[] classFile,
            @Nullable TrackedNest own,
            TrackingDecisions.Plans plans,
            Function<ClassModel, @Nullable TrackedNest> decide) {
        Map<MemberReference, TrackedClass> foreignFields =
                foreignFields(type, classFile, other -> trackedClassOf(other, decide));
        if (own != null) {
            foreignFields.values().removeIf(each -> own.find(each.name()) != null);
            return own.near(foreignFields);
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
     * Maps a class's references to near fields of other classes to the tracked class that logs each field.
     *
     * @param tracked describes a declaring class; null if it is not tracked
     */
    private Map<MemberReference, TrackedClass> foreignFields(
            ClassModel type, byte[] classFile, Function<ClassModel, @Nullable TrackedClass> tracked) {
        Map<MemberReference, TrackedClass> foreignFields = new HashMap<>();
        accesses.by(type, classFile).forEach((named, declared) -> {
            ClassModel owner = index.find(declared.owner()).orElse(null);
            TrackedClass other = owner == null ? null : tracked.apply(owner);
            if (other != null && other.field(declared.name(), declared.descriptor()) != null) {
                foreignFields.put(named, other);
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

    /** Reconstructs the description of an already woven class from its constants. */
    private @Nullable TrackedClass describeWoven(ClassModel type) {
        Object near = type.field(Marks.NEAR).map(FieldModel::constant).orElse(null);
        if (!(near instanceof String names)) {
            return null;
        }
        Set<String> closed = Set.of(names.split(","));
        FieldChoice choice =
                new FieldChoice(index, /* handles= */ false, (owner, field) -> closed.contains(field.name()));
        boolean marked = type.method(Names.WROTE, "(L" + type.name() + ";Z)V").isPresent();
        boolean met = type.method(Names.MET, "(L" + type.name() + ";Ljava/lang/Object;)V")
                .isPresent();
        return NestChoice.make(choice, type, null, 1).asWoven(marked, met);
    }
}
