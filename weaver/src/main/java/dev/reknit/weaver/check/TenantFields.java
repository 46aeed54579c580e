package dev.reknit.weaver.check;

import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ContextFields;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.List;

/** Checks {@link dev.reknit.Tenant}. */
public final class TenantFields {
    private TenantFields() {}

    /** Returns the errors of a class. */
    public static List<Problem> errors(ClassModel type, ClassIndex index) {
        List<Problem> errors = new ArrayList<>();
        for (FieldModel each : type.fields()) {
            String error = ContextFields.isTenant(each) ? errorOf(each, type, index) : "";
            if (!error.isEmpty()) {
                errors.add(Problem.ofClass(type.binaryName(), "Tenant", "the field " + each.name() + " " + error));
            }
        }
        return errors;
    }

    private static String errorOf(FieldModel field, ClassModel type, ClassIndex index) {
        if (!ContextFields.holdsTenant(field)) {
            return "cannot hold the tenant; declare it as a static final ScopedValue<String> or ThreadLocal<String>,"
                    + " or bind a second field of that type beside it";
        }
        // Nobody can bind a new holder before its class has declared it. A library can bind its own.
        boolean isNew = MemberAccesses.of(type.name(), index).getOrDefault("<clinit>()V", List.of()).stream()
                .anyMatch(each -> !each.use.isField()
                        && ContextFields.HOLDERS.contains(each.use.owner())
                        && assigns(each, field));
        return isNew || type.methods().stream().anyMatch(each -> each.name().equals("main"))
                ? ""
                : "may be bound before its class is initialized; create its value here, or declare the field in the"
                        + " class with the main method";
    }

    private static boolean assigns(Access creation, FieldModel field) {
        Access next = creation.next;
        return next != null && next.isWrite() && next.use.name().equals(field.name());
    }
}
