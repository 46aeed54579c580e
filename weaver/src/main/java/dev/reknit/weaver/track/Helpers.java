package dev.reknit.weaver.track;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes outside the state that journaled methods may use and that read the time, random values, or the
 * default locale or time zone, such as an {@code Ids.next()} or the factory of a record. They are {@linkplain
 * HelperRewriter rewritten} to read these through the journal.
 *
 * <p>For time and randomness, all classes of the module, of the same jar and of class folders are covered, since no
 * analysis knows every implementation of an interface. For the locale and zone, which nearly every class reads through
 * {@code String.format}, only the classes that the {@link CallGraph} reaches are covered. Thread-safe.
 */
final class Helpers {
    private static final String JOURNALED = "Ldev/reknit/Journaled;";

    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Decisions decisions;

    /** The origins of the classes that have journaled methods. */
    private final Set<Origin> origins = new CopyOnWriteArraySet<>();

    /** The applications of the classes that have journaled methods, which tell their packages from libraries. */
    private final Set<Application> applications = new CopyOnWriteArraySet<>();

    Helpers(ClassIndex index, TrackingDecisions.Scope scope, Decisions decisions) {
        this.index = index;
        this.scope = scope;
        this.decisions = decisions;
    }

    /**
     * Schedules the helpers of a durable class for rewriting.
     *
     * @param state supplies the binary names of the classes that its state may contain, separated by commas
     * @return a warning for each helper that reads the time or random values, and cannot be rewritten
     */
    List<Problem> scheduleFor(ClassModel durable, Supplier<String> state) {
        List<Use> roots = journaledMethods(durable);
        if (roots.isEmpty()) {
            return List.of();
        }
        origins.add(index.origin(durable.name()));
        applications.add(Application.of(index, durable.name()));
        CodeUses code = new CodeUses(index);
        List<String> stateClasses =
                Stream.of(state.get().replace('.', '/').split(",")).toList();
        Map<String, Problem> problems = new LinkedHashMap<>();
        for (Use method : CallGraph.reach(index, code, durable, roots, stateClasses)) {
            List<Use> inputs =
                    code.of(method).stream().filter(RecordedCalls::replaces).toList();
            String whyNotRewritten = inputs.isEmpty() ? null : scheduleOrExplain(method.owner(), durable);
            for (Use each : inputs) {
                if (whyNotRewritten != null && !RecordedCalls.readsOnlyLocaleOrZone(each)) {
                    problems.putIfAbsent(method.owner(), warning(durable, method, each, whyNotRewritten));
                }
            }
        }
        return List.copyOf(problems.values());
    }

    /**
     * Schedules a newly seen class for rewriting if it reads the time or random values, and returns whether it is
     * scheduled. Returns quickly if no method is journaled.
     */
    boolean scheduleIfHelper(byte[] classFile) {
        if (origins.isEmpty() || !readsInputs(classFile)) {
            return false;
        }
        String name = RawClassFile.of(classFile).map(RawClassFile::name).orElse(null);
        return name != null
                && scope.covers(name)
                && isCovered(name)
                && !isRewritten(classFile)
                && decisions.requireHelper(name);
    }

    /** Covers the classes of a module that is woven as state, since journaled methods of other modules call them. */
    void addOwnModule() {
        origins.add(Origin.OWN);
    }

    /** Returns whether a class reads the time or random values. */
    static boolean readsInputs(byte[] classFile) {
        for (MemberReference each :
                RawClassFile.of(classFile).map(RawClassFile::methods).orElse(List.of())) {
            Use call = new Use(false, each.owner(), each.name(), each.descriptor());
            if (RecordedCalls.replaces(call) && !RecordedCalls.readsOnlyLocaleOrZone(call)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a class is rewritten even if no journaled method is known to reach it. That holds for the code of
     * the application, but not for that of libraries, which share a bundle with it or have their own jars. Reknit's own
     * modules are libraries even if they are folders.
     */
    private boolean isCovered(String name) {
        Origin origin = index.origin(name);
        return switch (origin.kind()) {
            case OWN -> true;
            case FOLDER -> origins.contains(origin) || !name.startsWith("dev/reknit/");
            case JAR -> origins.contains(origin) || isInApplicationPackages(name);
            case BUNDLE -> isInApplicationPackages(name);
            case MODULE, DEPENDENCY -> false;
        };
    }

    private boolean isInApplicationPackages(String name) {
        return applications.stream().anyMatch(each -> each.mayHave(name));
    }

    private static boolean isRewritten(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(Names.RECORDED);
    }

    /** Describes the findings so far, in a deterministic form. */
    List<String> describe() {
        return Stream.concat(origins.stream().map(Origin::toString), decisions.helpers().stream())
                .map(each -> "helper " + each)
                .toList();
    }

    /** Returns the journaled methods, including the bodies that an earlier build has moved out of them. */
    private List<Use> journaledMethods(ClassModel durable) {
        List<Use> roots = new ArrayList<>();
        for (ClassModel type : index.withSuperclasses(durable)) {
            for (MethodModel journaled : type.methods()) {
                if (journaled.annotation(JOURNALED).isPresent()) {
                    for (MethodModel each : type.methods()) {
                        if (each == journaled || isBody(each, journaled)) {
                            roots.add(new Use(false, type.name(), each.name(), each.descriptor()));
                        }
                    }
                }
            }
        }
        return roots;
    }

    private static boolean isBody(MethodModel body, MethodModel of) {
        return body.name().startsWith(Marks.PREFIX) && body.name().endsWith("$" + of.name());
    }

    /**
     * Schedules a helper class for rewriting. Returns null if the class is, or will be, rewritten; otherwise returns
     * the reason why not, with the remedy.
     */
    private @Nullable String scheduleOrExplain(String helper, ClassModel durable) {
        byte[] classFile = index.read(helper);
        if (classFile == null || isRewritten(classFile)) {
            return null;
        }
        if (!scope.covers(helper)
                || !scope.isOwn(helper, durable.name())
                || index.find(helper).filter(ClassModel::isWoven).isPresent()) {
            return "is not woven together with this class; " + UnwovenClasses.WEAVE_MODULE + ", move it here";
        }
        return decisions.requireHelper(helper) ? null : "was loaded before this class; have this one loaded first";
    }

    private static Problem warning(ClassModel durable, Use method, Use source, String whyNotRewritten) {
        String message = "a journaled method leads to " + display(method) + ", which uses " + display(source)
                + " and gets a different value when the call is replayed, since its class " + whyNotRewritten
                + ", or read the value in the caller, and pass it as an argument";
        return new Problem(
                Problem.Severity.WARNING,
                durable.binaryName(),
                "",
                "Journaled",
                null,
                null,
                message,
                WeaveCode.REPLAY_INPUT_UNRECORDED);
    }

    private static String display(Use method) {
        String type = method.owner().substring(method.owner().lastIndexOf('/') + 1);
        return method.name().equals("<init>") ? "new " + type + "()" : type + "." + method.name() + "()";
    }
}
