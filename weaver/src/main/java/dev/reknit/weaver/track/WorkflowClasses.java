package dev.reknit.weaver.track;

import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ConstantPool;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MemberReference;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Finds the classes that need the {@link WorkflowRewriter}: those with workflows or steps, the other callers of these
 * steps, and records that copy a set or map. Any record of the application may be the payload of a message, so all are
 * covered. Thread-safe.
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

    /** Covers the application of a class with the given workflows and steps, if it has the engine. */
    void add(ClassModel type, List<MethodModel> recorded) {
        Application application = Application.of(index, type.name());
        if (applications.contains(application) || index.read(ENGINE) != null) {
            applications.add(application);
            for (MethodModel each : recorded) {
                if (each.annotation(WorkflowMethods.WORKFLOW).isEmpty()) {
                    steps.add(each.name() + each.descriptor());
                }
            }
        }
    }

    /** Covers the application of a class that is woven as state, whose records the workflows of other modules use. */
    void addState(String name) {
        applications.add(Application.of(index, name));
    }

    /** Returns whether a class may need the rewriter. Returns quickly if there are no workflows. */
    boolean mayConcern(byte[] classFile) {
        ConstantPool pool =
                applications.isEmpty() ? null : ConstantPool.of(classFile).orElse(null);
        String name = pool == null ? null : pool.name();
        if (pool == null || name == null) {
            return false;
        }
        RawClassFile raw = new RawClassFile(classFile);
        return (raw.hasTextBeginning(WorkflowMethods.WORKFLOW)
                        || raw.hasTextBeginning(WorkflowMethods.STEP)
                        || hasCalls(pool))
                && !raw.hasTextBeginning(Marks.WORKFLOW_HOOKS)
                && scope.covers(name)
                && applications.stream().anyMatch(each -> each.has(name));
    }

    private boolean hasCalls(ConstantPool pool) {
        for (List<MemberReference> calls : List.of(pool.methods(), pool.interfaceMethods())) {
            for (MemberReference each : calls) {
                if (steps.contains(each.name() + each.descriptor())
                        || (WorkflowRewriter.isCopy(each.owner(), each.name())
                                && WorkflowRewriter.RECORD.equals(pool.superName()))) {
                    return true;
                }
            }
        }
        return false;
    }
}
