package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.replay.ReplicatedCheck;
import dev.reknit.weaver.check.state.DurableCheck;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates {@link dev.reknit.Redundant} on a class. */
final class RedundantClass {
    private static final int MAX_REPLICAS = 15;
    private static final String OUTBOX = "Ldev/reknit/runtime/durable/Outbox;";
    private static final List<String> UNSUPPORTED_ATTRIBUTES = List.of(
            "from",
            "alternates",
            "weight",
            "slowStart",
            "timeout",
            "timeoutUnit",
            "delay",
            "delayUnit",
            "rethrow",
            "maxAttempts",
            "budget",
            "budgetRatio",
            "budgetFloor",
            "id",
            "probe",
            "failBack");

    /** The name suffixes of the annotations by which containers inject fields. */
    private static final List<String> INJECTED = List.of("/Inject;", "/Autowired;", "/Resource;", "/annotation/Value;");

    private final AnnotationUse at;
    private final Problems problems;
    private final AnnotationValues redundant;

    RedundantClass(AnnotationUse at, Problems problems) {
        this.at = at;
        this.problems = problems;
        this.redundant = at.annotation();
    }

    void check() {
        ClassModel type = at.type();
        if ((type.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_INTERFACE)) != 0) {
            problems.error(
                    at,
                    "is on a type that cannot be instantiated; annotate the class that is constructed,"
                            + " or a field of this type");
        } else if (!"java/lang/Object".equals(type.superName())) {
            problems.error(
                    at,
                    "applies to a class that extends " + Display.dotted(String.valueOf(type.superName()))
                            + ", whose code would run on the proxy, which has no state; keep an object of that"
                            + " class in a field instead");
        } else if (!DurableCheck.isDurable(at)) {
            problems.error(
                    at,
                    "is on a class that is not @Checkpointed at class level, so a replica could not get"
                            + " the state of another; annotate it with that, too");
        } else if (type.annotation(ReplicatedCheck.ANNOTATION).isPresent()) {
            problems.error(
                    at, "is on a class that is @Replicated, and has a replica on each machine; remove one of the two");
        } else {
            checkAttributes();
            type.fields().forEach(this::check);
            type.methods().forEach(this::check);
        }
    }

    private void checkAttributes() {
        for (String each : UNSUPPORTED_ATTRIBUTES) {
            if (redundant.isWritten(each)) {
                problems.error(
                        at,
                        each,
                        redundant.value(each),
                        null,
                        "is not for classes, whose replicas are alike and run on the caller's thread; remove it");
            }
        }
        boolean votes = redundant.constant("strategy").equals("VOTE");
        if (!votes && !redundant.constant("strategy").equals("FAILOVER")) {
            problems.error(
                    at,
                    "strategy",
                    redundant.value("strategy"),
                    "FAILOVER, VOTE",
                    "is for fields; replicas take one call at a time");
        }
        if (votes && !redundant.constant("standby").equals("HOT")) {
            problems.error(
                    at,
                    "standby",
                    redundant.value("standby"),
                    "HOT",
                    "executes no calls, so there is nothing to vote on");
        }
        int minReplicas = votes ? 3 : 2;
        if (redundant.number("replicas") < minReplicas || redundant.number("replicas") > MAX_REPLICAS) {
            problems.error(
                    at,
                    "replicas",
                    redundant.value("replicas"),
                    minReplicas + " to " + MAX_REPLICAS,
                    "is out of range");
        }
        new PoolAttributes(at, problems).check();
    }

    private void check(FieldModel field) {
        if (field.isStatic() || (field.access() & Opcodes.ACC_SYNTHETIC) != 0) {
            return;
        }
        AnnotationUse place = new AnnotationUse(at.type(), null, field, redundant, at.index());
        if ((field.access() & Opcodes.ACC_PRIVATE) == 0) {
            problems.error(place, "can be used from outside, but new returns a proxy without state; make it private");
        } else if (field.descriptor().equals(OUTBOX)) {
            problems.error(
                    place,
                    "is an outbox, which each replica would deliver; keep it in a durable object without replicas");
        }
        checkInjected(place, field.annotations());
    }

    private void check(MethodModel method) {
        if (method.isStatic() || method.isInitializer()) {
            return;
        }
        AnnotationUse place = new AnnotationUse(at.type(), method, null, redundant, at.index());
        if (method.has(Opcodes.ACC_NATIVE) && !method.has(Opcodes.ACC_PRIVATE)) {
            problems.error(
                    place,
                    "is native, and would run on the proxy, which has no state; make it private, and"
                            + " call it from another method");
        }
        checkInjected(place, method.annotations());
    }

    private void checkInjected(AnnotationUse place, List<AnnotationModel> annotations) {
        if (annotations.stream().anyMatch(each -> INJECTED.stream().anyMatch(each.descriptor()::endsWith))) {
            problems.error(place, "is injected, which would not reach each replica; let the constructor take it");
        }
    }
}
