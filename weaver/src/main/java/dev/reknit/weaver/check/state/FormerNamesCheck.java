package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Validates uses of {@link dev.reknit.FormerNames}. */
public final class FormerNamesCheck implements Check {
    static final String ANNOTATION = "Ldev/reknit/FormerNames;";

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        List<String> names = annotationUse.annotation().texts("value");
        for (String each : names) {
            if (each.isBlank() || each.chars().anyMatch(Character::isWhitespace)) {
                problems.error(
                        annotationUse,
                        "value",
                        each,
                        "names as they were in the source",
                        "is not a valid name; remove it");
            }
        }
        FieldModel field = annotationUse.field();
        if (field == null || mayBeSavedByName(field)) {
            return;
        }
        if (!State.has(field)) {
            problems.warning(annotationUse, "has no effect on a field that is not saved; remove it");
            return;
        }
        for (FieldModel each : annotationUse.type().fields()) {
            if (!each.name().equals(field.name()) && State.has(each)) {
                checkAgainst(each, names, annotationUse, problems);
            }
        }
    }

    /** Returns whether a field may be an enum constant, another constant or a comparator, whose name is saved. */
    private static boolean mayBeSavedByName(FieldModel field) {
        return field.isStatic()
                && field.isFinal()
                && field.descriptor().startsWith("L")
                && !field.descriptor().equals("Ljava/lang/String;");
    }

    private static void checkAgainst(
            FieldModel other, List<String> names, AnnotationUse annotationUse, Problems problems) {
        List<String> taken = of(other.annotations());
        String both = names.stream()
                .filter(each -> each.equals(other.name()) || taken.contains(each))
                .collect(Collectors.joining(", "));
        if (!both.isEmpty()) {
            problems.error(
                    annotationUse,
                    "value",
                    names,
                    null,
                    "has " + both + ", which is a name of " + other.name() + ", too; remove it from one of the two");
        }
    }

    /** Returns the former names of a class. */
    static List<String> of(ClassModel type) {
        return of(type.annotations());
    }

    private static List<String> of(List<AnnotationModel> annotations) {
        Optional<AnnotationModel> found = AnnotationModel.find(annotations, ANNOTATION);
        return found.isPresent() && found.get().values().get("value") instanceof List<?> names
                ? names.stream().map(String::valueOf).toList()
                : List.of();
    }
}
