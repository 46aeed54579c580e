package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Hierarchy;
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
import java.util.stream.Stream;

/** Follows the calls of a workflow through the classes of its application. Not thread-safe. */
final class WorkflowCalls {
    static final String WORKFLOWS = "dev/reknit/workflow/Workflows";

    private static final int MAX_ACCESSES = 20_000;

    private final AnnotationUse workflow;
    private final Application application;
    private final Map<String, Map<String, List<Access>>> code = new HashMap<>();
    private final Map<Use, Optional<AnnotationUse>> targets = new HashMap<>();

    WorkflowCalls(AnnotationUse workflow) {
        this.workflow = workflow;
        application = Application.of(workflow.index(), workflow.type().name());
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

    /** Returns the methods that a lambda runs, or those of a new thread, task or anonymous object. */
    List<AnnotationUse> callbacks(Access access) {
        AnnotationUse target = target(access.use).orElse(null);
        if (target == null || access.isLambda()) {
            return Stream.ofNullable(target).toList();
        }
        ClassModel type = target.type();
        List<String> tasks =
                List.of("java/lang/Runnable", "java/util/concurrent/Callable", "java/util/concurrent/ForkJoinTask");
        return access.use.name().equals("<init>")
                        && (type.local() || workflow.types().isAny(type.name(), tasks))
                ? type.methods().stream().map(each -> annotationUse(type, each)).toList()
                : List.of();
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
            Stream.concat(target(all.get(i).use).stream(), callbacks(all.get(i)).stream())
                    .filter(each -> isOfApplication(each) && !RecordedMethods.isStep(each))
                    .filter(each -> !RecordedMethods.isWorkflow(each.guarded()))
                    .flatMap(each -> of(each).stream())
                    .filter(seen::add)
                    .forEachOrdered(all::add);
        }
        return all;
    }

    boolean isOfApplication(AnnotationUse method) {
        return application.has(method.type().name());
    }

    /** Returns a class and its supertypes, as far as they are found. */
    Stream<ClassModel> supertypes(String name) {
        return workflow.index().find(name).stream()
                .flatMap(type -> new Hierarchy(type, workflow.index()).names())
                .flatMap(each -> workflow.index().find(each).stream());
    }

    AnnotationUse annotationUse(ClassModel type, MethodModel method) {
        return new AnnotationUse(type, method, null, workflow.annotation(), workflow.index());
    }
}
