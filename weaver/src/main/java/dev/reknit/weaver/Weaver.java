package dev.reknit.weaver;

import dev.reknit.runtime.WeavingFormat;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.loaded.LoadedRefusals;
import dev.reknit.weaver.loaded.LoadedRewriter;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.rewrite.ClassRewriter;
import dev.reknit.weaver.rewrite.ContextRewriter;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.Configured;
import dev.reknit.weaver.select.Durability;
import dev.reknit.weaver.select.PolicyAnnotation;
import dev.reknit.weaver.select.Rules;
import dev.reknit.weaver.select.Selection;
import dev.reknit.weaver.select.StateRefusals;
import dev.reknit.weaver.track.HelperRewriter;
import dev.reknit.weaver.track.ProxyFieldAccesses;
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
 * Weaves class files: the one engine behind the build plugin, the agent and Byte Buddy's plugins. Immutable, and safe
 * for use by several threads.
 *
 * <p>A class's <i>plan</i> lists the members to guard, their policies, and the problems found. A class is
 * <i>tracked</i> if it records its changes in an undo log. That is decided for its whole <i>nest</i>, the classes that
 * share private members with it. A <i>durable</i> class also saves its objects to a store. A <i>helper</i> is a class
 * without saved state that has workflow methods, or whose code journaled methods may call.
 *
 * <p>A caller first asks {@code mayConcern}, which rejects most classes from their raw bytes. It passes a rejected
 * class to {@link #letPass}, and any other to {@link #weave}, which takes these steps:
 *
 * <ol>
 *   <li>{@link Selection} makes the plan. A class that is already woven is only reported.
 *   <li>{@link TrackingDecisions} decides whether the nest is tracked. Durability is removed from the plan if the
 *       objects cannot be saved.
 *   <li>{@link TrackingRewriter} and {@link ClassRewriter} change the bytecode.
 *   <li>{@link HelperRewriter} makes a helper read the time and random values through the journal.
 *   <li>{@link WorkflowRewriter} makes a pass over a class that may take part in workflows.
 *   <li>{@link ContextRewriter} declares the scoped values and the tenant to the runtime.
 *   <li>{@link Reports} and {@link TrackingFindings} describe the result.
 * </ol>
 *
 * <p>The steps are package-private, because {@link ReknitPlugin} also runs them, within Byte Buddy's engine.
 */
public final class Weaver {
    private static final Weaver STANDARD =
            new Weaver(Rules.NONE, Configured.NONE, /* tracking= */ null, /* hints= */ true, /* running= */ false);

    private final Rules rules;
    /** The configuration that is validated against each class. */
    private final Configured configured;
    /** Null if change tracking is switched off. */
    private final @Nullable TrackingDecisions tracking;
    /** Whether to compute the warnings that {@link #withoutHints} skips. */
    private final boolean hints;

    /** See {@link #inRunningProgram}. */
    private final boolean running;

    private Weaver(
            Rules rules, Configured configured, @Nullable TrackingDecisions tracking, boolean hints, boolean running) {
        this.running = running;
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
        return new Weaver(other, configured, tracking, hints, running);
    }

    /** Returns a copy that also validates the classes' configuration. Configuration does not affect the woven code. */
    public Weaver with(Configured configured) {
        return new Weaver(rules, configured, tracking, hints, running);
    }

    /**
     * Returns a copy that tracks changes according to the given decisions. The caller must pass every class that it
     * does not weave to {@link #letPass}.
     */
    public Weaver with(TrackingDecisions tracking) {
        return new Weaver(rules, configured, tracking, hints, running);
    }

    /**
     * Returns a copy that skips the costly warnings about call policies, for a caller that would not show them. Errors,
     * warnings about state, and the woven code are the same.
     */
    public Weaver withoutHints() {
        return new Weaver(rules, configured, tracking, /* hints= */ false, running);
    }

    /**
     * Returns a copy for a program that has run without Reknit so far. A method with an error is only reported, and
     * keeps working, unless it would lose data.
     */
    public Weaver inRunningProgram() {
        return new Weaver(rules, configured, tracking, hints, /* running= */ true);
    }

    // ---- deciding which classes to weave

    /**
     * Whether a class file may concern this weaver. A fast test, to be called before {@link #weave}.
     *
     * @param passesOn tests by internal name whether other classes can inherit Reknit annotations from a type, as
     *     {@link ClassIndex#passesOnAnnotations} does; applied to the class's supertypes and annotations outside the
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
        return Prefilter.of(raw).mayHaveAnnotations(passesOn)
                || raw.mayHaveScopedValue()
                || rules.mayConcern(raw.bytes(), near)
                || servesWorkflows(raw)
                || mayNeedTracking(raw, near);
    }

    /** A main class counts too: it loads before its nested classes, which cannot be tracked once it is left unwoven. */
    private boolean mayNeedTracking(RawClassFile raw, ClassIndex.ClassFiles near) {
        return tracking != null && (tracking.mayConcern(raw.bytes(), near) || StartClass.mayConcern(raw, near));
    }

    /**
     * Records that a class stays unwoven because it does not {@linkplain #mayConcern concern} this weaver. Returns
     * false if it has meanwhile become tracked or a helper, and must be woven after all.
     *
     * @param name the internal name
     */
    public boolean letPass(String name) {
        return tracking == null || (tracking.letPass(name) && !tracking.isHelper(name));
    }

    /**
     * Starts the first pass of a build, which knows all classes before it weaves any. Returns null if tracking is off.
     */
    public @Nullable Survey survey(ClassIndex index) {
        return tracking == null
                ? null
                : tracking.survey(nestPlans(index), each -> mayDeclareStateOrWorkflow(each, index));
    }

    private boolean mayDeclareStateOrWorkflow(byte[] classFile, ClassIndex index) {
        RawClassFile raw = new RawClassFile(classFile);
        return raw.hasTextBeginning(PolicyAnnotation.CHECKPOINTED.descriptor())
                || raw.hasTextBeginning(PolicyAnnotation.ATOMIC.descriptor())
                || raw.hasTextBeginning(WorkflowMethods.WORKFLOW)
                || raw.hasTextBeginning(WorkflowMethods.STEP)
                || rules.mayConcern(classFile, index::read);
    }

    // ---- weaving a class before it is loaded

    /**
     * Weaves a class. Invalid annotations are listed in the report, and their methods are rewritten to throw.
     *
     * @param classFile the bytes to weave; malformed input causes no exception other than the one below
     * @param index finds the classes that this one names
     * @throws ClassFileException if the class file cannot be read, or is too large once woven; nothing has changed then
     */
    public WeaveResult weave(byte[] classFile, ClassIndex index) {
        ClassModel type = index.whole(classFile);
        if (type.otherFormat().isPresent()) {
            return rejectWoven(type);
        }
        ClassPlan requested = plan(type, classFile, index);
        if (type.isWoven()) {
            return acceptWoven(type, requested, classFile, index);
        }
        TrackedNest nest = decideTracking(type, classFile, index);
        ClassPlan feasible = refuseIfUnsaveable(refuseIfInexact(requested, index), nest, index);
        List<Problem> ofState = new ArrayList<>(problemsOfStateClasses(feasible, classFile, nest, index));
        if (ofState.size() == 1 && TrackingFindings.isRefusal(ofState.getFirst())) {
            feasible = Durability.refused(feasible, ofState.removeFirst(), index);
        }
        ClassPlan plan = scheduleHelpers(feasible, classFile, index);

        // Null as long as no pass has changed the class.
        byte[] woven = rewrite(classFile, type, plan, nest, index);
        if (isHelper(type, nest)) {
            woven = HelperRewriter.rewrite(woven == null ? classFile : woven);
        }
        if (servesWorkflows(new RawClassFile(classFile))) {
            byte[] rewritten = WorkflowRewriter.rewrite(woven == null ? classFile : woven, type, index, knownSteps());
            woven = rewritten == null ? woven : rewritten;
        }
        ContextRewriter context = ContextRewriter.of(plan, classFile, index);
        if (context != null) {
            woven = context.rewrite(woven == null ? classFile : woven);
        }
        return new WeaveResult(woven, /* alreadyWoven= */ false, report(plan, classFile, nest, index, ofState));
    }

    /** Reports a class that another release has woven. It stays as it is, and the runtime rejects its first use. */
    private WeaveResult rejectWoven(ClassModel type) {
        letPass(type.name());
        String mismatch = WeavingFormat.mismatch(type.otherFormat().orElseThrow());
        Problem error = Problem.at(type.binaryName(), Problem.Severity.ERROR, mismatch);
        return new WeaveResult(
                null, /* alreadyWoven= */ false, new ClassReport(type.binaryName(), List.of(), List.of(error)));
    }

    /** Reports a class that is already woven. It stays as it is, but still affects the decisions on other classes. */
    private WeaveResult acceptWoven(ClassModel type, ClassPlan requested, byte[] classFile, ClassIndex index) {
        if (tracking != null) {
            tracking.registerWoven(type);
        }
        ClassPlan plan = scheduleHelpers(requested, classFile, index);
        List<Problem> ofState = problemsOfStateClasses(plan, classFile, /* nest= */ null, index);
        return new WeaveResult(
                null, /* alreadyWoven= */ true, report(plan, classFile, /* nest= */ null, index, ofState));
    }

    /**
     * Plans the weaving of a class. Rules are not applied to a woven class, which already contains their annotations.
     */
    public ClassPlan plan(ClassModel type, byte[] classFile, ClassIndex index) {
        Rules.ForClass fromRules = type.isWoven() ? Rules.ForClass.NOTHING : rules.of(type, classFile);
        ClassPlan selected = Selection.select(type, index, fromRules, configured, hints);
        if (running) {
            selected = selected.refusingOnlyForData();
        }
        // Drop @Redundant from the class if code may access a field of its stateless proxy.
        ClassPlan checked = ProxyFieldAccesses.checked(selected, classFile, index);
        // Empty the plan if AspectJ has already woven the class.
        return LeftToAspectJ.unless(classFile, checked);
    }

    /**
     * Returns how a class is tracked, or null if it is not tracked. A decision not to track a class is never revised.
     */
    @Nullable
    TrackedNest decideTracking(ClassModel type, byte[] classFile, ClassIndex index) {
        if (tracking == null) {
            return null;
        }
        NestPlans plans = nestPlans(index);
        TrackedNest nest = tracking.nest(type, classFile, plans);
        if (nest != null) {
            return nest;
        }
        // This fails if a decision on another class has meanwhile required barriers in this one; then ask again.
        boolean staysUntracked = tracking.letPass(type.name());
        return staysUntracked ? null : tracking.nest(type, classFile, plans);
    }

    private ClassPlan refuseIfInexact(ClassPlan plan, ClassIndex index) {
        if (plan.firstStatePolicy() == null) {
            return plan;
        }
        ClassPlan checked = StateRefusals.checked(plan, index, tracking == null ? null : tracking::subtypes);
        return running ? checked.refusingOnlyForData() : checked;
    }

    /** Returns the feasible part of a plan: durability is removed, with an error, if the objects cannot be saved. */
    ClassPlan refuseIfUnsaveable(ClassPlan plan, @Nullable TrackedNest nest, ClassIndex index) {
        boolean isUnsaveable = plan.durable() != null
                && (nest == null || !nest.saves(plan.type().name()));
        if (!isUnsaveable) {
            // The selection may already have refused durability, in which case the constructors must throw.
            return Durability.refusingConstruction(plan, index);
        }
        String why = tracking == null
                ? "tracking is switched off, and saving depends on it; switch it on"
                : tracking.whyNotSaved(plan.type());
        Problem error = Problem.ofClass(
                plan.type().binaryName(), "Checkpointed", "objects of the class cannot be saved, because " + why);
        return Durability.refused(plan, error, index);
    }

    /** Schedules the helpers of a durable class for rewriting, and adds warnings for those that cannot be rewritten. */
    private ClassPlan scheduleHelpers(ClassPlan plan, byte[] classFile, ClassIndex index) {
        return plan.durable() == null || tracking == null
                ? plan
                : plan.withReplayProblems(tracking.recordHelpers(plan.type(), classFile, nestPlans(index)));
    }

    /** Adds the tracking code and the wrappers of guarded methods. Returns null if the class needs neither. */
    static byte @Nullable [] rewrite(
            byte[] classFile, ClassModel type, ClassPlan plan, @Nullable TrackedNest nest, ClassIndex index) {
        if (nest != null) {
            return ClassRewriter.rewrite(
                    classFile, plan, index, (reader, next) -> TrackingRewriter.before(next, reader, type, nest, index));
        }
        return plan.isEmpty() ? null : ClassRewriter.rewrite(classFile, plan, index);
    }

    /**
     * Whether a class needs a pass through {@link HelperRewriter}. A nest with saved classes does not, because all its
     * code already consults the journal.
     */
    boolean isHelper(ClassModel type, @Nullable TrackedNest nest) {
        if (nest != null && !nest.saved().isEmpty()) {
            return false;
        }
        return !WorkflowMethods.of(type).isEmpty() || (tracking != null && tracking.isHelper(type.name()));
    }

    /** Whether a class may need a pass through {@link WorkflowRewriter}. */
    boolean servesWorkflows(RawClassFile raw) {
        return tracking != null && tracking.servesWorkflows(raw);
    }

    /** Returns the name and descriptor of each workflow step that has been seen. */
    Set<String> knownSteps() {
        return tracking == null ? Set.of() : tracking.steps();
    }

    private ClassReport report(
            ClassPlan plan, byte[] classFile, @Nullable TrackedNest nest, ClassIndex index, List<Problem> ofState) {
        ClassReport report = Reports.of(plan, configured, tracking, nest, index);
        if (tracking == null) {
            return report;
        }
        TrackingFindings findings = new TrackingFindings(tracking, plan, nest);
        List<Problem> problems = new ArrayList<>(report.problems());
        problems.addAll(ofState);
        problems.addAll(findings.warningsOfClass());
        problems.addAll(findings.advisories(classFile, index, hints));
        if (hints && findings.hasRoles()) {
            report = report.withRoles(findings.roles());
        }
        return report.withProblems(problems);
    }

    /** As {@link TrackingFindings#problemsOfStateClasses}; empty if tracking is off. */
    List<Problem> problemsOfStateClasses(
            ClassPlan plan, byte[] classFile, @Nullable TrackedNest nest, ClassIndex index) {
        return tracking == null
                ? List.of()
                : new TrackingFindings(tracking, plan, nest).problemsOfStateClasses(classFile, nestPlans(index));
    }

    /** Returns the callback by which {@link TrackingDecisions} plans other classes, and weaves them on trial. */
    private NestPlans nestPlans(ClassIndex index) {
        return new NestPlans(this, rules, index);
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
    public WeaveResult weaveLoaded(byte[] classFile, ClassIndex index) {
        return weaveLoaded(classFile, index, /* inUse= */ true);
    }

    /**
     * Like {@link #weaveLoaded(byte[], ClassIndex)}, but for use before the application has started. No work is in
     * progress yet, so annotated methods whose policies are impossible are rewritten to throw.
     */
    public WeaveResult weaveLoadedEarly(byte[] classFile, ClassIndex index) {
        return weaveLoaded(classFile, index, /* inUse= */ false);
    }

    private WeaveResult weaveLoaded(byte[] classFile, ClassIndex index, boolean inUse) {
        ClassModel type = index.whole(classFile);
        if (type.isWoven()) {
            return new WeaveResult(null, /* alreadyWoven= */ true, reportLoaded(plan(type, classFile, index), index));
        }
        // A loaded class cannot gain members. So it stays untracked even if letPass objects, and keeps only the
        // policies that need no members.
        letPass(type.name());
        ClassPlan plan = LoadedRefusals.possible(plan(type, classFile, index), inUse, index);
        byte[] woven = plan.isEmpty() ? null : LoadedRewriter.rewrite(classFile, plan, index);
        return new WeaveResult(woven, /* alreadyWoven= */ false, reportLoaded(plan, index));
    }

    private ClassReport reportLoaded(ClassPlan plan, ClassIndex index) {
        return Reports.of(plan, configured, tracking, /* nest= */ null, index);
    }
}
