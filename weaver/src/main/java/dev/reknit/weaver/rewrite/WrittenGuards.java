package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.Guards;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.select.PolicyAnnotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Type;

/**
 * Records a method's resolved policies as annotations, so that the runtime need not search for them again: their names,
 * and copies of the annotations that the method inherits.
 */
final class WrittenGuards {
    static final String GUARDS = Type.getDescriptor(Guards.class);

    private WrittenGuards() {}

    /** Writes the annotations to the method that holds the code. */
    static void write(MethodPlan method, MethodVisitor code) {
        for (AnnotationModel each : of(method)) {
            each.accept(code.visitAnnotation(each.descriptor(), true));
        }
    }

    /** The annotations to write. */
    static List<AnnotationModel> of(MethodPlan method) {
        List<Object> names = new ArrayList<>();
        List<Object> ofClass = new ArrayList<>();
        List<Object> explicit = new ArrayList<>();
        List<AnnotationModel> all = new ArrayList<>();
        for (Applied each : method.applied()) {
            boolean attempts = each.guard().tier() == PolicyAnnotation.Tier.ATTEMPTS;
            String name = each.values().name();
            if (attempts) {
                names.add(name);
                // Lists the explicit attributes that their values do not reveal: those equal to the default, and those
                // chosen in a part of @Resilient.
                boolean isPart = each.values().written().presets() != null;
                if (isPart) {
                    explicit.add(name + "." + ResilientParts.MARKER);
                }
                for (String attribute :
                        new TreeSet<>(each.values().written().chosen().keySet())) {
                    if (isPart || each.values().isDefault(attribute)) {
                        explicit.add(name + "." + attribute);
                    }
                }
            }
            if (attempts && each.source() == Applied.Source.CLASS) {
                ofClass.add(name);
            }
            if (!each.isOn(method.method())
                    && (each.guard().tier() != PolicyAnnotation.Tier.STATE || each.source() == Applied.Source.METHOD)) {
                all.add(each.values().written());
            }
        }
        if (!names.isEmpty()) {
            Map<String, Object> values = new TreeMap<>(Map.of("value", names, "explicit", explicit));
            if (!ofClass.isEmpty()) {
                values.put("ofClass", ofClass);
            }
            if (!method.lockFree().isEmpty()) {
                values.put("lockFree", method.lockFree());
            }
            all.add(new AnnotationModel(GUARDS, values));
        }
        return all;
    }
}
