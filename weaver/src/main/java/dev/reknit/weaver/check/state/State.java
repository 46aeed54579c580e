package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.Set;
import java.util.TreeSet;

/** Determines which fields belong to an object's state. */
public final class State {

    private State() {}

    /** Returns the state fields that a method writes, among the fields that its class declares. */
    public static Set<String> written(ClassModel type, MethodModel method) {
        Set<String> written = new TreeSet<>();
        for (MethodModel.FieldWrite each : method.writes()) {
            FieldModel field = type.field(each.field()).orElse(null);
            if (!each.isStatic() && field != null && has(field)) {
                written.add(each.field());
            }
        }
        return written;
    }

    /** Returns whether a field is captured with its object. A {@code @Redundant} field, which Reknit fills, is not. */
    public static boolean has(FieldModel field) {
        return field.role().isSaved();
    }

    /** Returns whether a field of a woven class is rolled back, but not saved. */
    public static boolean isNotStored(FieldModel field) {
        return field.role().isOnlyRolledBack();
    }

    /** Returns whether a field may hold data; false if its declared type is a lock, a logger or the like. */
    public static boolean isData(FieldModel field) {
        String descriptor = field.descriptor();
        return !descriptor.startsWith("L")
                || NonDataTypes.why(descriptor.substring(1, descriptor.length() - 1)) == null;
    }
}
