package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.types.RenamedClasses;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The decisions that durable state needs in addition to tracking: which classes are made <i>saveable</i>, so that their
 * objects can be written to a store, and the <i>allowlist</i> of each durable class, which names the classes that
 * recovery may instantiate. It also holds the {@link Helpers} and the {@link WorkflowClasses}. Thread-safe.
 */
final class Saving {
    private final ClassIndex index;
    private final Decisions decisions;
    /** The types known so far to occur in durable state. */
    private final OwnedTypes types;

    private final Helpers helpers;
    private final WorkflowClasses workflows;
    private final Subtypes subtypes = new Subtypes();

    /** The binary names of the classes that have former names. */
    private final Set<String> renamed = new ConcurrentSkipListSet<>();

    Saving(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions, LibraryClasses libraries) {
        this.helpers = new Helpers(index, scope, decisions);
        this.workflows = new WorkflowClasses(index, scope);
        this.index = index;
        this.decisions = decisions;
        this.types = new OwnedTypes(index, OwnedTypes.SAVEABLE, libraries);
    }

    OwnedTypes types() {
        return types;
    }

    WorkflowClasses workflows() {
        return workflows;
    }

    Subtypes subtypes() {
        return subtypes;
    }

    Helpers helpers() {
        return helpers;
    }

    /** Lets recovery find a class by its former names, if it has any, although no field may declare the class. */
    void addIfRenamed(byte[] classFile) {
        if (new RawClassFile(classFile).hasTextBeginning(Names.FORMER_NAMES)) {
            RawClassFile.of(classFile)
                    .map(RawClassFile::name)
                    .flatMap(index::find)
                    .filter(each -> each.annotation(Names.FORMER_NAMES).isPresent())
                    .ifPresent(each -> renamed.add(each.binaryName()));
        }
    }

    /** Registers a class that is already woven. */
    void woven(ClassModel type) {
        if (Names.isSaveable(type)) {
            types.add(StateTypes.ofNames(Set.of(type.name()), Set.of()));
        }
    }

    /** Makes the arguments and results of the workflows and steps of a class saveable. */
    void addRecorded(ClassModel type, OwnedTypes tracked) {
        RecordedMethods recorded = new RecordedMethods(type, index);
        List<MethodModel> methods = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            if (recorded.recordsResult(each)) {
                methods.add(each);
            }
        }
        if (!methods.isEmpty()) {
            types.libraries().addApplication(type.name());
            workflows.add(type, methods);
            StateTypes values = StateTypes.ofCalls(methods, index);
            tracked.add(values);
            types.add(values);
        }
    }

    /**
     * Returns a copy of a nest that includes its saveable classes.
     *
     * @param tracked tests whether a superclass is tracked, and makes that decision if it is still open
     */
    TrackedNest choose(
            TrackedNest nest, NestMembers nestMembers, Superclasses.Known tracked, TrackingDecisions.Plans plans) {
        for (Member each : nestMembers.members().values()) {
            for (String parent : each.type().supertypes()) {
                if (!RawClassFile.isPlatform(parent)) {
                    subtypes.add(parent, each.type().name());
                }
            }
        }
        // Whether a superclass is saved is known once its tracking is decided.
        Superclasses.Known known = (name, subclass) -> tracked.is(name, subclass) == null ? null : isSaved(name);
        return nest.with(new SavedChoice(
                        nestMembers,
                        index,
                        known,
                        type -> allowlistWithRenamed(type, nestMembers, plans),
                        types.libraries())
                .choose());
    }

    private boolean isSaved(String name) {
        TrackedNest nest = decisions.nest(name);
        return nest != null
                ? nest.saves(name)
                : index.find(name).filter(Names::isSaveable).isPresent();
    }

    /**
     * Returns the names of the classes that the state of a durable class may contain, and of the renamed classes,
     * separated by commas. Returns null unless the class is a durable member of the nest.
     */
    private @Nullable String allowlistWithRenamed(
            ClassModel type, NestMembers nestMembers, TrackingDecisions.Plans plans) {
        Member member = nestMembers.members().get(type.name());
        if (member == null || !plans.isDurable(type)) {
            return null;
        }
        List<String> names = new ArrayList<>(
                List.of(allowlist(type, member.classFile(), plans).split(",", -1)));
        for (String each : renamed) {
            if (!names.contains(each)) {
                names.add(RenamedClasses.PREFIX + each);
            }
        }
        return String.join(",", names);
    }

    private String allowlist(ClassModel type, byte[] classFile, TrackingDecisions.Plans plans) {
        return AllowedClasses.of(type, Roots.withArguments(plans.checkpointed(type, classFile)), index, subtypes);
    }

    /** As {@link TrackingDecisions#recordHelpers}. */
    List<Problem> recordHelpers(ClassModel durable, byte[] classFile, TrackingDecisions.Plans plans) {
        return helpers.record(durable, () -> allowlist(durable, classFile, plans));
    }

    /** Returns the problems with classes that were woven earlier; see {@link TrackingDecisions#outdated}. */
    List<TrackingDecisions.Failure> outdated(
            ClassModel type,
            byte[] classFile,
            @Nullable TrackedNest nest,
            TrackingDecisions.Plans plans,
            TrackingDecisions.Scope scope,
            boolean logsEffects) {
        Predicate<String> library = each -> types.libraries().contains(each) || extendsUnwovenState(each);
        Predicate<String> passed = each -> scope.covers(each) && decisions.hasPassed(each) && !library.test(each);

        SavedClass known = nest == null ? null : nest.saved().get(type.name());
        List<MethodModel> methods = new ArrayList<>(Roots.withArguments(plans.checkpointed(type, classFile)));
        if (logsEffects) {
            methods.removeIf(Roots::isJournaledWithoutArguments);
        }
        boolean isWovenNow = known != null && known.classes() != null;
        Outdated outdated = new Outdated(index, type, passed, library);
        String stored = AllowedClasses.of(type, methods, index, subtypes);
        if (!isWovenNow) {
            return outdated.missingFromAllowlist(stored);
        }
        List<TrackingDecisions.Failure> found = outdated.unsaveableParts(stored);
        if (logsEffects) {
            found.addAll(outdated.unwoven(AllowedClasses.exposed(type, methods, index, subtypes)));
        }
        if (found.isEmpty()) {
            found.addAll(outdated.mutablePartsOfOtherModules(AllowedClasses.exposed(type, methods, index, subtypes)));
        }
        return found;
    }

    /** Returns whether a class stays unwoven because it inherits fields from a class that cannot be woven here. */
    private boolean extendsUnwovenState(String name) {
        return decisions.hasPassed(name)
                && index.find(name).map(index::withSuperclasses).orElse(List.of()).stream()
                        .anyMatch(each -> index.origin(each.name()).isOutOfReach()
                                && !Names.isSaveable(each)
                                && each.fields().stream().anyMatch(State::has));
    }
}
