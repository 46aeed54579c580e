package dev.reknit.weaver;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.loaded.LoadedRefusals;
import dev.reknit.weaver.loaded.LoadedRewriter;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.rewrite.ClassRewriter;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.Configured;
import dev.reknit.weaver.select.Durability;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.select.PolicyAnnotation;
import dev.reknit.weaver.select.Rules;
import dev.reknit.weaver.select.Selection;
import dev.reknit.weaver.track.FrontFields;
import dev.reknit.weaver.track.HelperRewriter;
import dev.reknit.weaver.track.Reflection;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingDecisions;
import dev.reknit.weaver.track.TrackingRewriter;
import dev.reknit.weaver.track.WorkflowRewriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Weaves class files: the one engine behind the build plugin, the agent and Byte Buddy's plugins.
 * Immutable, and safe for use by several threads.
 *
 * <p>A caller first asks {@code mayConcern}, which rejects most classes from their raw bytes. It passes a rejected
 * class to {@link #letPass}, and any other to {@link #weave}, which takes these steps:
 *
 * <ol>
 *   <li>{@link Selection} finds the members to guard and validates their annotations. A class that is already woven is
 *       not rewritten again.
 *   <li>{@link TrackingDecisions} decides whether the class's nest is <i>tracked</i>, that is, records its changes in
 *       an undo log. Durability is removed from the plan if the objects cannot be saved.
 *   <li>{@link TrackingRewriter} and {@link ClassRewriter} change the bytecode.
 *   <li>{@link HelperRewriter} makes a <i>helper</i> read the time and random values through the journal. A helper is a
 *       class without saved state that has workflow methods, or whose code journaled methods may call.
 *   <li>{@link WorkflowRewriter} makes a last pass over a class that may take part in workflows.
 *   <li>A {@link ClassReport} describes the result.
 * </ol>
 */
public final class Weaver {
    private static final Weaver STANDARD =
            new Weaver(Rules.NONE, Configured.NONE, /* tracking= */ null, /* hints= */ true);

    private final Rules rules;
    /** The configuration that is validated against each class. */
    private final Configured configured;
    /** Null if change tracking is switched off. */
    private final @Nullable TrackingDecisions tracking;
    /** Whether to compute the warnings that {@link #withoutHints} skips. */
    private final boolean hints;

    private Weaver(Rules rules, Configured configured, @Nullable TrackingDecisions tracking, boolean hints) {
        this.hints = hints;
        this.rules = rules;
        this.configured = configured;
        this.tracking = tracking;
    }

    /** Returns a weaver that uses only annotations and tracks no changes, so checkpointed calls copy the state. */
    public static Weaver standard() {
        return STANDARD;
    }

    /** Returns a copy of this weaver with different rules. */
    public Weaver with(Rules other) {
        return new Weaver(other, configured, tracking, hints);
    }

    /** Returns a copy that also validates the classes' configuration. Configuration does not affect the woven code. */
    public Weaver with(Configured configured) {
        return new Weaver(rules, configured, tracking, hints);
    }

    /**
     * Returns a copy that tracks changes according to the given decisions. The caller must pass every class that it
     * does not weave to {@link #letPass}.
     */
    public Weaver with(TrackingDecisions tracking) {
        return new Weaver(rules, configured, tracking, hints);
    }

    /**
     * Returns a copy that skips the costly warnings about call policies, for a caller that would not show them. Errors,
     * warnings about state, and the woven code are the same.
     */
    public Weaver withoutHints() {
        return new Weaver(rules, configured, tracking, false);
    }

    // ---- deciding which classes to weave

    /**
     * Whether a class file may concern this weaver. A fast test, to be called before {@link #weave}.
     *
     * @param passesOn tests by internal name whether a type passes on annotations, such as
     *     {@link ClassIndex#passesOnAnnotations}; applied to the class's supertypes and annotations outside the
     *     platform
     */
    public boolean mayConcern(byte[] classFile, Predicate<String> passesOn) {
        return mayConcern(classFile, passesOn, name -> null);
    }

    /**
     * Like {@link #mayConcern(byte[], Predicate)}, but looks for related class files in {@code near} first.
     *
     * @param near returns a class file, or null if it does not have it
     */
    public boolean mayConcern(byte[] classFile, Predicate<String> passesOn, ClassIndex.ClassFiles near) {
        return mayConcern(new RawClassFile(classFile), passesOn, near);
    }

    /** Like the other {@code mayConcern} methods, but for a caller that has already scanned the class file. */
    public boolean mayConcern(RawClassFile raw, Predicate<String> passesOn, ClassIndex.ClassFiles near) {
        byte[] classFile = raw.bytes();
        return Prefilter.of(raw).mayHaveAnnotations(passesOn)
                || rules.mayConcern(classFile, near)
                || servesWorkflows(raw)
                || (tracking != null && (tracking.mayConcern(classFile, near) || StartClass.mayConcern(raw, near)));
    }

    /**
     * Records that a class stays unwoven because it does not {@linkplain #mayConcern concern} this weaver. Returns
     * false if it has become relevant in the meantime, and must be woven after all.
     *
     * @param name the internal name
     */
    public boolean letPass(String name) {
        return tracking == null || (tracking.letPass(name) && !tracking.isHelper(name));
    }

    /**
     * Whether a class needs a final pass through {@link HelperRewriter}. A nest with saved classes does not, because
     * all its code already consults the journal.
     */
    boolean isHelper(ClassModel type, @Nullable TrackedNest nest) {
        return (nest == null || nest.saved().isEmpty())
                && (!WorkflowMethods.of(type).isEmpty() || (tracking != null && tracking.isHelper(type.name())));
    }

    /** Whether a class may need a final pass through {@link WorkflowRewriter}. */
    boolean servesWorkflows(RawClassFile raw) {
        return tracking != null && tracking.servesWorkflows(raw);
    }

    /** Returns the name and descriptor of each workflow step that has been seen. */
    Set<String> steps() {
        return tracking == null ? Set.of() : tracking.steps();
    }

    /** Starts a survey, for builds that know all classes before weaving the first. Returns null if tracking is off. */
    public @Nullable Survey survey(ClassIndex index) {
        return tracking == null
                ? null
                : tracking.survey(
                        new NestPlans(this, rules, index),
                        // A quick test of whether a class file may declare state or a workflow.
                        each -> new RawClassFile(each).hasTextBeginning(PolicyAnnotation.CHECKPOINTED.descriptor())
                                || new RawClassFile(each).hasTextBeginning(PolicyAnnotation.ATOMIC.descriptor())
                                || new RawClassFile(each).hasTextBeginning(WorkflowMethods.WORKFLOW)
                                || new RawClassFile(each).hasTextBeginning(WorkflowMethods.STEP)
                                || rules.mayConcern(each, index::read));
    }

    // ---- weaving a class before it is loaded

    /**
     * Weaves a class. Members with invalid annotations are left unwoven and listed in the report.
     *
     * @param classFile the bytes to weave; malformed input causes no exception other than the one below
     * @param index finds the classes that this one names
     * @throws ClassFileException if the class file cannot be read, or is too large once woven; nothing has changed then
     */
    public Weaving weave(byte[] classFile, ClassIndex index) {
        ClassModel type = ClassModelReader.whole(classFile);
        ClassPlan plan = plan(type, classFile, index);
        if (type.isWoven()) {
            if (tracking != null) {
                tracking.woven(type);
            }
            return new Weaving(null, true, report(scheduleHelpers(plan, classFile, index), classFile, null, index));
        }
        TrackedNest nest = nest(type, classFile, index);
        ClassPlan feasible = scheduleHelpers(possible(plan, nest, index), classFile, index);
        byte[] woven = rewrite(classFile, type, feasible, nest, index);
        if (isHelper(type, nest)) {
            woven = HelperRewriter.rewrite(woven == null ? classFile : woven);
        }
        if (servesWorkflows(new RawClassFile(classFile))) {
            byte[] rewritten = WorkflowRewriter.rewrite(woven == null ? classFile : woven, type, index, steps());
            woven = rewritten == null ? woven : rewritten;
        }
        return new Weaving(woven, false, report(feasible, classFile, nest, index));
    }

    /** Schedules the helpers of a durable class for rewriting, and adds warnings for those that cannot be rewritten. */
    private ClassPlan scheduleHelpers(ClassPlan plan, byte[] classFile, ClassIndex index) {
        return plan.durable() == null || tracking == null
                ? plan
                : plan.withReplayProblems(
                        tracking.recordHelpers(plan.type(), classFile, new NestPlans(this, rules, index)));
    }

    private ClassReport report(ClassPlan plan, byte[] classFile, @Nullable TrackedNest nest, ClassIndex index) {
        ClassReport report = Reports.of(plan, configured, tracking, nest, index);
        List<Problem> problems = new ArrayList<>(report.problems());
        problems.addAll(outdated(plan, classFile, nest, index));
        if (plan.durable() != null && nest != null) {
            Reflection.warning(plan.type(), nest).ifPresent(problems::add);
        }
        Problem packageRuleWarning = tracking == null || nest == null ? null : tracking.assumed(plan.type());
        if (packageRuleWarning != null) {
            problems.add(packageRuleWarning);
        }
        if (hints && tracking != null && (nest != null || Application.isWovenAsState(plan.type()))) {
            // An owner has checkpointed state itself, whereas other tracked classes are only parts of such state.
            boolean isOwner = plan.durable() != null || plan.methods().stream().anyMatch(MethodPlan::hasState);
            report = report.withRoles(tracking.roles(
                    plan.type(),
                    isOwner,
                    /* isOnlyRolledBack= */ plan.durable() == null
                            && plan.methods().stream().noneMatch(MethodPlan::isAtomic)));
        }
        return report.withProblems(problems);
    }

    /**
     * Returns the problems with classes in a checkpointed object's state that are unwoven, or were woven before the
     * weaver knew that they belong to this state.
     */
    List<Problem> outdated(ClassPlan plan, byte[] classFile, @Nullable TrackedNest nest, ClassIndex index) {
        if (tracking == null || (plan.durable() == null && nest == null)) {
            return List.of();
        }
        NestPlans plans = new NestPlans(this, rules, index);
        List<TrackingDecisions.Failure> failures = plan.durable() == null
                ? tracking.unwoven(plan.type(), classFile, plans)
                : tracking.outdated(plan.type(), classFile, nest, plans, plan.logsEffects());
        return failures.stream()
                .map(each -> each.severity() == Problem.Severity.WARNING
                        ? new Problem(
                                each.severity(),
                                plan.type().binaryName(),
                                "",
                                "Checkpointed",
                                null,
                                null,
                                each.why(),
                                each.code())
                        : Problem.at(plan.type().binaryName(), each.severity(), each.why()))
                .toList();
    }

    /** Returns the feasible part of a plan: durability is removed, with an error, if the objects cannot be saved. */
    ClassPlan possible(ClassPlan plan, @Nullable TrackedNest nest, ClassIndex index) {
        if (plan.durable() == null || (nest != null && nest.saves(plan.type().name()))) {
            // Tracking is no obstacle. If the checks have already refused durability, constructors must throw.
            return Durability.refusingConstruction(plan, index);
        }
        String why = tracking == null
                ? "tracking is switched off, and saving depends on it; switch it on"
                : tracking.whyNotSaved(plan.type());
        return Durability.refused(
                plan,
                Problem.ofClass(
                        plan.type().binaryName(),
                        "Checkpointed",
                        "objects of the class cannot be saved, because " + why),
                index);
    }

    /**
     * Returns how a class is tracked, or null if it is not tracked. A decision not to track a class is never revised.
     */
    @Nullable
    TrackedNest nest(ClassModel type, byte[] classFile, ClassIndex index) {
        if (tracking == null) {
            return null;
        }
        TrackingDecisions.Plans plans = new NestPlans(this, rules, index);
        TrackedNest nest = tracking.nest(type, classFile, plans);
        // Make "not tracked" final. If letPass refuses, a decision on another class has meanwhile required barriers in
        // this one, so ask again.
        return nest != null || tracking.letPass(type.name()) ? nest : tracking.nest(type, classFile, plans);
    }

    /** Returns the woven class file, or null if there is nothing to weave. */
    static byte @Nullable [] rewrite(
            byte[] classFile, ClassModel type, ClassPlan plan, @Nullable TrackedNest nest, ClassIndex index) {
        if (nest != null) {
            return ClassRewriter.rewrite(
                    classFile, plan, index, (reader, next) -> TrackingRewriter.before(next, reader, type, nest, index));
        }
        return plan.isEmpty() ? null : ClassRewriter.rewrite(classFile, plan, index);
    }

    // ---- weaving a loaded class

    /**
     * Weaves a class that is already loaded. Policies that need no new members are inlined into the existing methods;
     * the others become errors in the report.
     *
     * @param classFile the class file that was loaded, not woven
     * @param index finds the classes that this one names
     * @throws ClassFileException if the class file cannot be read, or is too large once woven; nothing has changed then
     */
    public Weaving weaveLoaded(byte[] classFile, ClassIndex index) {
        return weaveLoaded(classFile, index, /* inUse= */ true);
    }

    /**
     * Like {@link #weaveLoaded(byte[], ClassIndex)}, but for use before the application has started. No work is in
     * progress yet, so methods whose changes could not be saved are rewritten to throw.
     */
    public Weaving weaveLoadedEarly(byte[] classFile, ClassIndex index) {
        return weaveLoaded(classFile, index, /* inUse= */ false);
    }

    private Weaving weaveLoaded(byte[] classFile, ClassIndex index, boolean inUse) {
        ClassModel type = ClassModelReader.whole(classFile);
        if (type.isWoven()) {
            return new Weaving(null, true, Reports.of(plan(type, classFile, index), configured, tracking, null, index));
        }
        letPass(type.name());
        // A loaded class cannot gain members, so it stays untracked, and keeps only the policies that need none.
        ClassPlan plan = LoadedRefusals.possible(plan(type, classFile, index), inUse, index);
        byte[] woven = plan.isEmpty() ? null : LoadedRewriter.rewrite(classFile, plan, index);
        return new Weaving(woven, false, Reports.of(plan, configured, tracking, null, index));
    }

    // ---- planning, for both kinds of weaving

    /**
     * Plans the weaving of a class. Rules are not applied to a woven class, which already contains their annotations.
     */
    public ClassPlan plan(ClassModel type, byte[] classFile, ClassIndex index) {
        Rules.ForClass fromRules = type.isWoven() ? Rules.ForClass.NOTHING : rules.of(type, classFile);
        // From the inside out: select the members; drop @Redundant if code may access a field of its stateless proxy
        // (FrontFields); and empty the plan if AspectJ has already woven the class (LeftToAspectJ).
        return LeftToAspectJ.unless(
                classFile,
                FrontFields.checked(Selection.select(type, index, fromRules, configured, hints), classFile, index));
    }
}
