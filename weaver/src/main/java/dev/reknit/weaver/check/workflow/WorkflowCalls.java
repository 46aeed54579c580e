package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs;
import dev.reknit.weaver.check.Handoffs.Handoff;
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
        List<Use> methods = Stream.concat(Stream.of(workflow), body.stream().flatMap(this::entered))
                .map(each -> new Use(
                        /* isField= */ false,
                        each.type().name(),
                        each.guarded().name(),
                        each.guarded().descriptor()))
                .toList();
        return handoffs.in(methods, matters, /* needsOnlyMarks= */ false);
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
