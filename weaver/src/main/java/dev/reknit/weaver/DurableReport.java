package dev.reknit.weaver;

import dev.reknit.Checkpointed;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.report.DurableObjects;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.select.PolicyAnnotation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the report entry of a durable class. */
final class DurableReport {
    private DurableReport() {}

    /** Returns the entry, or null if the class is not durable. */
    static @Nullable DurableObjects of(ClassPlan plan, ClassIndex index) {
        Applied durable = plan.durable();
        if (durable == null) {
            return null;
        }
        AnnotationValues values = durable.values();
        return new DurableObjects(
                values.text("name").isEmpty() ? plan.type().binaryName() : values.text("name"),
                key(plan.type(), index),
                values.text("store"),
                values.number("every"),
                interval(values),
                values.number("keep"),
                values.constant("recover"),
                Objects.requireNonNull(plan.journal()).reason(),
                journal(plan));
    }

    private static @Nullable String interval(AnnotationValues values) {
        long interval = values.number("interval");
        return interval == 0
                ? null
                : interval == Checkpointed.AUTO ? "AUTO" : interval + " " + values.constant("intervalUnit");
    }

    private static @Nullable String key(ClassModel type, ClassIndex index) {
        Set<String> seen = new HashSet<>();
        ClassModel next = type;
        while (next != null && seen.add(next.name())) {
            for (FieldModel each : next.fields()) {
                if (each.annotation(Marks.KEY).isPresent()) {
                    return each.name();
                }
            }
            next = next.superName() == null
                    ? null
                    : index.find(next.superName()).orElse(null);
        }
        return null;
    }

    private static List<DurableObjects.Entry> journal(ClassPlan plan) {
        List<DurableObjects.Entry> entries = new ArrayList<>();
        for (MethodPlan method : plan.methods()) {
            for (Applied each : method.applied()) {
                if (each.guard() == PolicyAnnotation.JOURNALED) {
                    AnnotationValues values = each.values();
                    String name = values.text("name");
                    entries.add(new DurableObjects.Entry(
                            method.method().display(),
                            name.isEmpty() ? method.method().name() : name,
                            values.number("version"),
                            values.constant("durability")));
                }
            }
        }
        return entries;
    }
}
