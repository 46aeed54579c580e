package dev.reknit.weaver.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Recognizes workflows, steps and undo methods. */
public final class WorkflowMethods {
    /** The descriptor of the {@code @Workflow} annotation. */
    public static final String WORKFLOW = "Ldev/reknit/Workflow;";

    /** The descriptor of the {@code @Step} annotation. */
    public static final String STEP = "Ldev/reknit/Step;";

    private WorkflowMethods() {}

    /** Returns the workflows and steps of a class. */
    public static List<MethodModel> of(ClassModel type) {
        List<MethodModel> found = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            if (each.annotation(WORKFLOW).isPresent() || each.annotation(STEP).isPresent()) {
                found.add(each);
            }
        }
        return found;
    }

    /** Returns whether a method is the one that a step names as its undo method. */
    public static boolean undoes(MethodModel method, MethodModel step) {
        Optional<AnnotationModel> annotation = step.annotation(STEP);
        if (annotation.isEmpty()
                || !method.name().equals(annotation.get().values().get("undo"))) {
            return false;
        }
        String parameters = step.descriptor().substring(0, step.descriptor().indexOf(')'));
        return (method.isStatic() || !step.isStatic())
                && (method.descriptor().startsWith(parameters + ")")
                        || method.descriptor().startsWith(parameters + "Ljava/util/Optional;)")
                        || method.descriptor().startsWith(parameters + "Z)"));
    }
}
