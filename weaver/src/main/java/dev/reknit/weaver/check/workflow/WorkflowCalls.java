package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.InPlaceCalls;
import dev.reknit.weaver.check.MemberAccesses;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Follows the calls of a workflow through the classes of its application. Not thread-safe. */
final class WorkflowCalls {
    static final String WORKFLOWS = "dev/reknit/workflow/Workflows";

    private static final int MAX_ACCESSES = 20_000;

    private final AnnotationUse workflow;
    private final Application application;
    private final Handoffs handoffs;
    private final Map<String, Map<String, List<Access>>> code = new HashMap<>();
    private final Map<Use, Optional<AnnotationUse>> targets = new HashMap<>();

    WorkflowCalls(AnnotationUse workflow) {
        this.workflow = workflow;
        application = Application.of(workflow.index(), workflow.type().name());
        handoffs = new Handoffs(workflow.index(), application);
    }

    /** Finds the declaration of a called method outside of the JDK and the engine. */
    Optional<AnnotationUse> target(Use call) {
        return call.isField()
                        || RawClassFile.isPlatform(call.owner())
                        || call.owner().equals(WORKFLOWS)
                ? Optional.empty()
                : targets.computeIfAbsent(
                        call,
                        _ -> supertypes(call.owner())
                                .flatMap(
                                        type -> type
                                                .method(call.name(), call.descriptor())
                                                .map(each -> annotationUse(type, each))
                                                .stream())
                                .findFirst());
    }

    Optional<AnnotationUse> step(Access call) {
        return target(call.use).filter(RecordedMethods::isStep);
    }

    /** Returns the functions that the workflow hands off, given the accesses of its body. */
    List<Handoff> handoffsIn(List<Access> body, Predicate<Use> matters) {
        return handoffs.in(methodsOf(body), matters, /* needsOnlyMarks= */ false);
    }

    /** Returns the workflow and the methods that its body enters. */
    List<Use> methodsOf(List<Access> body) {
        return Stream.concat(Stream.of(workflow), body.stream().flatMap(this::entered))
                .map(each -> new Use(
                        /* isField= */ false,
                        each.type().name(),
                        each.guarded().name(),
                        each.guarded().descriptor()))
                .distinct()
                .toList();
    }

    Handoffs handoffs() {
        return handoffs;
    }

    static boolean isMap(Use call) {
        return call.owner().equals(WORKFLOWS)
                && (call.name().equals("map") || call.name().equals("forEach"));
    }

    /**
     * Returns the given accesses, and those that are known to run as a part of them: in the called methods, and in the
     * lambdas that go directly to a map or to a call that runs them in place. Any other function may run elsewhere.
     */
    List<Access> reachDirectly(List<Access> first, Predicate<AnnotationUse> isEntered) {
        List<Access> all = new ArrayList<>();
        Set<Access> seen = new HashSet<>();
        Consumer<Access> add = each -> {
            if (seen.add(each)) {
                all.add(each);
            }
        };
        first.stream().filter(each -> !each.isLambda()).forEach(add);
        for (int i = 0; i < Math.min(all.size(), MAX_ACCESSES); i++) {
            Access call = all.get(i);
            target(call.use).filter(isEntered).stream()
                    .flatMap(each -> of(each).stream())
                    .filter(each -> !each.isLambda())
                    .forEach(add);
            lambdasOf(call)
                    .filter(_ -> isMap(call.use) || runsInPlace(call.use))
                    .forEach(add);
        }
        return all;
    }

    static Stream<Access> lambdasOf(Access call) {
        return call.operands.stream()
                .flatMap(each ->
                        each instanceof Access lambda && lambda.isLambda() ? Stream.of(lambda) : Stream.empty());
    }

    private boolean runsInPlace(Use call) {
        if (call.isField()) {
            return false;
        }
        InPlaceCalls.Kind kind = InPlaceCalls.kindOf(call, workflow.index());
        return kind == InPlaceCalls.Kind.RUNS || kind == InPlaceCalls.Kind.WRAPS;
    }

    /** Returns the accesses in a method's own code, without following its calls. */
    List<Access> of(AnnotationUse method) {
        return code.computeIfAbsent(method.type().name(), type -> MemberAccesses.of(type, workflow.index()))
                .getOrDefault(method.guarded().name() + method.guarded().descriptor(), List.of());
    }

    /**
     * Returns the given accesses, followed by the accesses of the methods that are reachable from them. Steps are not
     * followed, nor are workflows, whose bodies belong to other runs or histories.
     */
    List<Access> reach(List<Access> first) {
        List<Access> all = new ArrayList<>(first);
        Set<Access> seen = new HashSet<>(first);
        for (int i = 0; i < Math.min(all.size(), MAX_ACCESSES); i++) {
            entered(all.get(i))
                    .flatMap(each -> of(each).stream())
                    .filter(seen::add)
                    .forEachOrdered(all::add);
        }
        return all;
    }

    /** Returns the followed methods that an access calls, or that run as a function which it creates or reads. */
    private Stream<AnnotationUse> entered(Access access) {
        return Stream.concat(Stream.of(access.use), handoffs.bodiesOf(access.use).stream())
                .flatMap(each -> target(each).stream())
                .filter(this::isFollowed);
    }

    boolean isFollowed(AnnotationUse method) {
        return isOfApplication(method)
                && !RecordedMethods.isStep(method)
                && !RecordedMethods.isWorkflow(method.guarded());
    }

    boolean isOfApplication(AnnotationUse method) {
        return application.has(method.type().name());
    }

    /** Returns a class and its supertypes, as far as they are found. */
    Stream<ClassModel> supertypes(String name) {
        return handoffs.supertypesOf(name);
    }

    AnnotationUse annotationUse(ClassModel type, MethodModel method) {
        return new AnnotationUse(type, method, null, workflow.annotation(), workflow.index());
    }
}
