package dev.reknit.weaver.check.policy;

import dev.reknit.Redundant;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Validates {@link Redundant} on a field. */
final class RedundantField {
    private static final String SOURCES = "an Iterable, an array, a Stream (from a method), or a Supplier of these";

    private final AnnotationUse at;
    private final Problems problems;
    private final FieldModel field;
    private final String from;

    RedundantField(AnnotationUse at, Problems problems, FieldModel field) {
        this.at = at;
        this.problems = problems;
        this.field = field;
        this.from = at.annotation().text("from");
    }

    void check() {
        if (isOnTheInstances()) {
            return;
        }
        AnnotationValues redundant = at.annotation();
        if (redundant.isWritten("alternates")) {
            problems.error(
                    at,
                    "alternates",
                    redundant.value("alternates"),
                    null,
                    "is for methods; on a field, name from instead");
        }
        new PoolAttributes(at, problems).check();
        checkField();
        ProbeMethod.check(at, problems, field);
        DeferredWork.warnOfPool(at, problems, Type.getType(field.descriptor()));
        if (from.isEmpty()) {
            error("names nothing; name the field or method without parameters that supplies the instances");
        } else if (from.equals(field.name())) {
            error("is the annotated field itself; name the member that supplies the instances");
        } else {
            checkSource();
        }
    }

    /** Reports an annotation on the collection of the instances, whose other errors would mislead. */
    private boolean isOnTheInstances() {
        TypeUse type = Signatures.of(field);
        boolean isCollection = type instanceof TypeUse.Array
                || (type instanceof TypeUse.Named named && at.types().is(named.name(), "java/util/Collection"));
        TypeUse element = isCollection && (from.isEmpty() || from.equals(field.name())) ? element(type) : null;
        if (element != null) {
            problems.error(
                    at,
                    "is on the field that holds the instances; move it to a second field, which Reknit fills: "
                            + "@Redundant(from = \"" + field.name() + "\") " + element.display() + " pool");
        }
        return element != null;
    }

    private void checkField() {
        Type type = Type.getType(field.descriptor());
        if (!mayBeInterface(type)) {
            problems.error(
                    at,
                    "the field is a " + type.getClassName() + "; declare it as an interface that the instances share");
        }
        if (field.isFinal()) {
            problems.error(at, "the field is final, but Reknit fills it; remove final");
        }
        // Skip a class that is already woven: there, Reknit's generated code assigns the field.
        List<MethodModel> assigning =
                at.type().isWoven() ? List.of() : at.type().methods();
        for (MethodModel each : assigning) {
            if (each.writes().stream()
                    .anyMatch(write -> write.field().equals(field.name()) && write.isStatic() == field.isStatic())) {
                problems.error(
                        at, "the field is assigned in " + place(each) + ", but Reknit fills it; remove the assignment");
            }
        }
    }

    private boolean mayBeInterface(Type type) {
        if (type.getSort() != Type.OBJECT) {
            return false;
        }
        ClassModel found = at.index().find(type.getInternalName()).orElse(null);
        return found == null || found.isInterface();
    }

    private static String place(MethodModel method) {
        return switch (method.name()) {
            case "<init>" -> "a constructor or its initializer";
            case "<clinit>" -> "its static initializer";
            default -> method.display();
        };
    }

    private void checkSource() {
        for (ClassModel type : at.hierarchy().classes()) {
            MethodModel method = getter(type);
            if (method != null) {
                checkSource(Signatures.result(method), method.isStatic(), /* isMethod= */ true);
                return;
            }
            FieldModel other = type.field(from).orElse(null);
            if (other != null) {
                checkSource(Signatures.of(other), other.isStatic(), /* isMethod= */ false);
                return;
            }
        }
        if (at.hierarchy().isComplete()) {
            error(at.hierarchy().unknownSource(from, field.name()));
        }
    }

    private @Nullable MethodModel getter(ClassModel type) {
        for (MethodModel each : type.methods()) {
            if (each.name().equals(from) && each.parameters().length == 0) {
                return each;
            }
        }
        return null;
    }

    private void checkSource(TypeUse source, boolean isStatic, boolean isMethod) {
        TypeUse given = source;
        if (given instanceof TypeUse.Named named && at.types().is(named.name(), "java/util/function/Supplier")) {
            given = at.types().argument(given, "java/util/function/Supplier");
        } else if (!isMethod
                && given instanceof TypeUse.Named named
                && named.name().equals("java/util/stream/Stream")) {
            error("is a field that holds a Stream, which can be read once only; name a method that makes one");
            return;
        }
        TypeUse element = element(given);
        TypeUse wanted = TypeUse.of(Type.getType(field.descriptor()));
        if (element == null) {
            error("is a " + source.display() + ", which gives no instances");
        } else if (!at.types().takes(wanted, element)) {
            error("gives " + element.display() + ", but the field is a " + wanted.display());
        }
        if (field.isStatic() && !isStatic) {
            error("is not static, but the field is; declare it static");
        }
    }

    /** Returns the element type of a source of instances; null if the type is not a valid source. */
    private @Nullable TypeUse element(TypeUse source) {
        if (source instanceof TypeUse.Array array) {
            return array.element() instanceof TypeUse.Primitive ? null : array.element();
        }
        if (source instanceof TypeUse.Named named) {
            for (String each : List.of("java/lang/Iterable", "java/util/stream/Stream")) {
                if (at.types().mayBe(named.name(), each)) {
                    return at.types().argument(source, each);
                }
            }
            return null;
        }
        return source instanceof TypeUse.Primitive ? null : TypeUse.UNKNOWN;
    }

    private void error(String message) {
        problems.error(at, "from", from, SOURCES, message);
    }
}
