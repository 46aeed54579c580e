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
 * steps, and records that call {@code Set.copyOf} or {@code Map.copyOf}. Thread-safe.
 *
 * <p>The order of such a copy differs between runs of the JVM, so a replayed workflow would not see the recorded order
 * unless the record is rewritten. Any record may be the payload of a message, and may be loaded before the workflow, so
 * all records that see the engine are covered.
 */
final class WorkflowClasses {
    /** A class of the workflow extension. Its presence shows that workflows may exist before any has been seen. */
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
     * Registers the application of a class, given its workflows and steps. Rewritten code calls the hooks of the
     * durable runtime. An application without them, which may only declare steps in an interface, is skipped so that
     * weaving adds no dependency.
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
        if (applications.isEmpty() && !(raw.mayBeRecord() && raw.hasTextBeginning("copyOf"))) {
            return false;
        }
        RawClassFile validClassFile = RawClassFile.of(raw.bytes()).orElse(null);
        return validClassFile != null && needsRewriter(validClassFile);
    }

    private boolean needsRewriter(RawClassFile classFile) {
        String name = classFile.name();
        if (name == null) {
            return false;
        }
        boolean isCopyingRecord = isRecordThatCopiesSetOrMap(classFile);
        boolean isRelevant = isCopyingRecord || callsStep(classFile) || declaresWorkflowOrStep(classFile);
        if (!isRelevant || isAlreadyRewritten(classFile) || !scope.covers(name)) {
            return false;
        }
        // A record of any library counts, as long as workflows are possible at all.
        return isOfApplication(name) || (isCopyingRecord && index.find(ENGINE).isPresent());
    }

    private static boolean declaresWorkflowOrStep(RawClassFile classFile) {
        return classFile.hasTextBeginning(List.of(WorkflowMethods.WORKFLOW, WorkflowMethods.STEP));
    }

    private static boolean isAlreadyRewritten(RawClassFile classFile) {
        return classFile.hasTextBeginning(List.of(Marks.WORKFLOW_HOOKS, Marks.COPY_OF));
    }

    private boolean isOfApplication(String name) {
        for (Application each : applications) {
            if (each.has(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRecordThatCopiesSetOrMap(RawClassFile classFile) {
        if (WorkflowRewriter.RECORD.equals(classFile.superName())) {
            for (MemberReference each : classFile.interfaceMethods()) {
                if (WorkflowRewriter.isCopy(each.owner(), each.name())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean callsStep(RawClassFile classFile) {
        return !steps.isEmpty()
                && Stream.concat(classFile.methods().stream(), classFile.interfaceMethods().stream())
                        .anyMatch(each -> steps.contains(each.name() + each.descriptor()));
    }
}
