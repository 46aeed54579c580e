package dev.reknit.weaver.track;

import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;

/**
 * Finds the classes that need the {@link WorkflowRewriter}: those with workflows or steps, the other callers of these
 * steps, and records that copy a set or map. Any record may be the payload of a message, and may be loaded before the
 * workflow, so all records that see the engine are covered. Thread-safe.
 */
final class WorkflowClasses {
    private static final String ENGINE = "dev/reknit/workflow/Workflows";

    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Set<Application> applications = new CopyOnWriteArraySet<>();

    /** The name and descriptor of each known step. */
    private final Set<String> steps = ConcurrentHashMap.newKeySet();

    WorkflowClasses(ClassIndex index, TrackingDecisions.Scope scope) {
        this.index = index;
        this.scope = scope;
    }

    /**
     * Registers the application of a class, given its workflows and steps. An application without the workflow runtime,
     * which may only declare steps in an interface, is skipped so that weaving adds no dependency on it.
     */
    void add(ClassModel type, List<MethodModel> recorded) {
        Application application = Application.of(index, type.name());
        if (applications.contains(application) || index.read(Marks.WORKFLOW_HOOKS) != null) {
            applications.add(application);
            for (MethodModel each : recorded) {
                if (each.annotation(WorkflowMethods.WORKFLOW).isEmpty()) {
                    steps.add(each.name() + each.descriptor());
                }
            }
        }
    }

    Set<String> steps() {
        return Collections.unmodifiableSet(steps);
    }

    /** Returns whether a class may need the rewriter. Returns quickly if there are no workflows. */
    boolean mayConcern(RawClassFile raw) {
        RawClassFile pool = applications.isEmpty() && !(raw.mayBeRecord() && raw.hasTextBeginning("copyOf"))
                ? null
                : RawClassFile.of(raw.bytes()).orElse(null);
        String name = pool == null ? null : pool.name();
        if (pool == null || name == null) {
            return false;
        }
        boolean copies = copiesTable(pool);
        return (copies
                        || callsStep(pool)
                        || raw.hasTextBeginning(List.of(WorkflowMethods.WORKFLOW, WorkflowMethods.STEP)))
                && !raw.hasTextBeginning(List.of(Marks.WORKFLOW_HOOKS, Marks.COPY_OF))
                && scope.covers(name)
                && (isOfApplication(name) || (copies && index.find(ENGINE).isPresent()));
    }

    private boolean isOfApplication(String name) {
        for (Application each : applications) {
            if (each.has(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean copiesTable(RawClassFile pool) {
        if (WorkflowRewriter.RECORD.equals(pool.superName())) {
            for (MemberReference each : pool.interfaceMethods()) {
                if (WorkflowRewriter.isCopy(each.owner(), each.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean callsStep(RawClassFile pool) {
        return !steps.isEmpty()
                && Stream.concat(pool.methods().stream(), pool.interfaceMethods().stream())
                        .anyMatch(each -> steps.contains(each.name() + each.descriptor()));
    }
}
