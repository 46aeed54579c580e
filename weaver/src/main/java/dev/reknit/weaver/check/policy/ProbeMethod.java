package dev.reknit.weaver.check.policy;

import dev.reknit.Probe;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.redundancy.ProbeNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;

/** Checks {@link Probe}, which annotates a method of a {@code @Redundant} field's interface. */
final class ProbeMethod {
    private static final String DESCRIPTOR = Type.getDescriptor(Probe.class);
    private static final Set<String> RESULTS = Set.of("Z", "V", "Ljava/net/InetSocketAddress;", "Ljava/net/URI;");

    private ProbeMethod() {}

    static boolean isResult(Type type) {
        return RESULTS.contains(type.getDescriptor());
    }

    /** Checks the probes of a field's type, if the class file of that type can be read. */
    static void check(AnnotationUse at, Problems problems, FieldModel field) {
        Type type = Type.getType(field.descriptor());
        ClassModel found = type.getSort() == Type.OBJECT
                ? at.index().find(type.getInternalName()).orElse(null)
                : null;
        if (found == null) {
            return;
        }
        int probes = 0;
        for (MethodModel method : found.methods()) {
            for (AnnotationModel each : method.annotations()) {
                if (each.descriptor().equals(DESCRIPTOR)) {
                    probes++;
                    check(at, problems, method, new AnnotationValues(Probe.class, each), type.getClassName());
                }
            }
        }
        if (probes > 1) {
            problems.error(at, type.getClassName() + " has " + probes + " methods with @Probe; remove all but one");
        }
    }

    private static void check(
            AnnotationUse at, Problems problems, MethodModel method, AnnotationValues probe, String type) {
        if (!Shape.fits(at, probe, "@Probe.", problems)) {
            return;
        }
        String place = " on " + method.display() + " of " + type;
        ProbeNumbers numbers = new ProbeNumbers(
                probe.number("interval"),
                probe.number("timeout"),
                (int) probe.number("rise"),
                (int) probe.number("fall"),
                probe.real("phi"));
        List<Violation> violations = numbers.violations();
        for (Violation each : violations) {
            problems.error(
                    at,
                    "@Probe." + each.attribute() + " = " + each.found() + place + " is out of range; allowed: "
                            + each.allowed());
        }
        if (method.parameters().length > 0 || !RESULTS.contains(method.result().getDescriptor())) {
            problems.error(
                    at,
                    "@Probe" + place + ": the method cannot be used as a probe; give it no parameters, and the result"
                            + " boolean, void, InetSocketAddress or URI");
        }
    }
}
