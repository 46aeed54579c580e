package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import java.util.List;
import java.util.TreeMap;

/**
 * Computes the stamp that a woven class passes to its gates: a hash (64-bit FNV-1a) of the annotations that the class
 * and its methods have after weaving. The runtime reads annotations only from a class file with the same stamp.
 */
final class Stamp {
    private long hash = 0xcbf29ce484222325L;

    private Stamp() {}

    static long of(ClassPlan plan) {
        Stamp stamp = new Stamp();
        stamp.add(plan.type().name());
        stamp.add(plan.type().annotations());
        for (MethodModel each : plan.type().methods()) {
            stamp.add(List.of(each.name(), each.descriptor(), each.annotations(), each.keys()));
        }
        for (MethodPlan method : plan.methods()) {
            stamp.add(List.of(method.method().name(), method.method().descriptor(), WrittenGuards.of(method)));
            for (Applied each : method.applied()) {
                stamp.add(each.values().written());
            }
        }
        return stamp.hash;
    }

    // A record's toString would be shorter, but linking it slows down the agent's start.
    private void add(Object value) {
        if (value instanceof List<?> elements) {
            for (Object each : elements) {
                add(each);
            }
        } else if (value instanceof AnnotationModel annotation) {
            add(annotation.descriptor());
            for (var each : new TreeMap<>(annotation.values()).entrySet()) {
                add(List.of(each.getKey(), each.getValue()));
            }
        } else if (value instanceof AnnotationModel.EnumValue constant) {
            add(List.of(constant.descriptor(), constant.name()));
        } else {
            for (char each : value.toString().toCharArray()) {
                mix(each);
            }
        }
        mix(-1); // ends the value
    }

    private void mix(int unit) {
        hash = (hash ^ unit) * 0x100000001b3L;
    }
}
