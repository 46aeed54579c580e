package dev.reknit.weaver.track;

import dev.reknit.runtime.encoding.types.ConstantSerializer;
import dev.reknit.runtime.encoding.types.RenamedClasses;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.state.ConstantHolders;
import dev.reknit.weaver.check.state.DurableCheck;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The decisions that durable state needs in addition to tracking. Thread-safe.
 *
 * <p>It first collects facts from the classes that it is shown: the types in durable state, the subtypes of each type,
 * and the renamed classes. From these, {@link #choose} decides which classes are made <i>saveable</i>, so that their
 * objects can be written to a store, and computes the <i>allowlist</i> of each durable class, which names the classes
 * that recovery may instantiate. Afterwards, {@link #outdatedPartProblems} reports the classes for which that came too
 * late. It also owns the {@link Helpers} and the {@link WorkflowClasses}, which are found along the way.
 */
final class Saving {
    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Decisions decisions;
    /** The types known so far to occur in durable state. */
    private final OwnedTypes durableTypes;

    private final Helpers helpers;
    private final WorkflowClasses workflows;
    private final Subtypes subtypes = new Subtypes();

    /** The binary names of the classes that have former names. */
    private final Set<String> renamed = new ConcurrentSkipListSet<>();

    Saving(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions, LibraryClasses libraries) {
        this.helpers = new Helpers(index, scope, decisions);
        this.workflows = new WorkflowClasses(index, scope);
        this.index = index;
        this.scope = scope;
        this.decisions = decisions;
        this.durableTypes = new OwnedTypes(index, OwnedTypes.SAVEABLE, libraries);
    }

    OwnedTypes durableTypes() {
        return durableTypes;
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

    // ---- collecting facts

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

    /** Registers a class that is already woven. If it is saveable, its subclasses are durable state too. */
    void registerWoven(ClassModel type) {
        if (Names.isSaveable(type)) {
            durableTypes.add(StateTypes.ofNames(Set.of(type.name()), Set.of()));
        }
    }

    /**
     * Registers the arguments and results of the workflows and steps of a class as durable state.
     *
     * @param checkpointedTypes receives them too, because only tracked nests are made saveable
     */
    void addWorkflowTypes(ClassModel type, OwnedTypes checkpointedTypes) {
        RecordedMethods recorded = new RecordedMethods(type, index);
        List<MethodModel> methods = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            if (recorded.recordsResult(each)) {
                methods.add(each);
            }
        }
        if (!methods.isEmpty()) {
            durableTypes.libraries().addApplication(type.name());
            workflows.add(type, methods);
            StateTypes values = StateTypes.ofCalls(methods, index);
            checkpointedTypes.add(values);
            durableTypes.add(values);
        }
    }

    // ---- choosing the saveable classes

    /**
     * Returns a copy of a nest that includes its saveable classes.
     *
     * @param tracked decides on a superclass if that is still open; yields null if its tracking cannot be known
     */
    TrackedNest choose(
            TrackedNest nest, NestMembers nestMembers, Superclasses.Known tracked, TrackingDecisions.Plans plans) {
        addAsSubtypes(nestMembers);
        Superclasses.Known isSuperclassSaveable = (name, subclass) -> {
            // The decision on the tracking of a superclass includes that on its saving.
            boolean isDecided = tracked.is(name, subclass) != null;
            return isDecided ? Boolean.valueOf(isSaveable(name)) : null;
        };
        return nest.with(new SavedChoice(
                        nestMembers,
                        index,
                        isSuperclassSaveable,
                        type -> allowlistWithRenamed(type, nestMembers, plans),
                        durableTypes.libraries())
                .choose());
    }

    /** Lets allowlists admit the classes of a nest wherever a field declares one of their supertypes. */
    private void addAsSubtypes(NestMembers nestMembers) {
        for (Member each : nestMembers.members().values()) {
            for (String parent : each.type().supertypes()) {
                if (!RawClassFile.isPlatform(parent)) {
                    subtypes.add(parent, each.type().name());
                }
            }
        }
    }

    private boolean isSaveable(String name) {
        TrackedNest nest = decisions.nest(name);
        return nest != null
                ? nest.saves(name)
                : index.find(name).filter(Names::isSaveable).isPresent();
    }

    /**
     * Returns the names of the classes that the state of a durable class may contain, of the holders of its
     * constants and of the renamed classes, separated by commas. Returns null unless the class is a durable member of the nest.
     */
    private @Nullable String allowlistWithRenamed(
            ClassModel type, NestMembers nestMembers, TrackingDecisions.Plans plans) {
        Member member = nestMembers.members().get(type.name());
        if (member == null || !plans.isDurable(type)) {
            return null;
        }
        List<String> names = new ArrayList<>(
                List.of(allowlist(type, member.classFile(), plans).split(",", -1)));
        List<String> state = names.stream().map(each -> each.replace('.', '/')).toList();
        Set<String> candidates = new HashSet<>(subtypes.of(DurableCheck.ANY_TYPE));
        candidates.addAll(state);
        candidates.addAll(nestMembers.members().keySet());
        ConstantHolders.of(candidates, state, index)
                .forEach(each -> names.add(ConstantSerializer.HOLDER_PREFIX + each));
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
        return helpers.scheduleFor(durable, () -> allowlist(durable, classFile, plans));
    }

    // ---- reporting the classes that are not saveable

    /**
     * Returns the problems with the classes in the state of a durable class.
     *
     * @param nest the class's tracked nest; null if the class was woven earlier
     * @param logsEffects whether its journal holds redo records, rather than calls with their arguments
     */
    List<TrackingDecisions.Failure> outdatedPartProblems(
            ClassModel type,
            byte[] classFile,
            @Nullable TrackedNest nest,
            TrackingDecisions.Plans plans,
            boolean logsEffects) {
        List<MethodModel> withStoredArguments =
                new ArrayList<>(Roots.withArguments(plans.checkpointed(type, classFile)));
        if (logsEffects) {
            withStoredArguments.removeIf(Roots::isJournaledWithoutArguments); // Redo records omit these arguments.
        }
        Outdated checks = new Outdated(index, type, this::wasSkippedTooEarly, this::isUnwovenLibraryClass);
        SavedClass saved = nest == null ? null : nest.saved().get(type.name());
        boolean getsAllowlistNow = saved != null && saved.allowlist() != null;
        return getsAllowlistNow
                ? checks.ofNewDurableClass(withStoredArguments, subtypes, logsEffects)
                : checks.ofWovenDurableClass(withStoredArguments, subtypes);
    }

    /** Returns whether a class could have been woven, but was left untracked before it was known to be state. */
    private boolean wasSkippedTooEarly(String name) {
        return scope.covers(name) && decisions.isLeftUntracked(name) && !isUnwovenLibraryClass(name);
    }

    private boolean isUnwovenLibraryClass(String name) {
        return durableTypes.libraries().contains(name) || extendsUnwovenState(name);
    }

    /** Returns whether a class stays unwoven because it inherits fields from a class that cannot be woven here. */
    private boolean extendsUnwovenState(String name) {
        return decisions.isLeftUntracked(name)
                && index.find(name).map(index::withSuperclasses).orElse(List.of()).stream()
                        .anyMatch(each -> index.origin(each.name()).isOutOfReach()
                                && !Names.isSaveable(each)
                                && each.fields().stream().anyMatch(State::has));
    }
}
