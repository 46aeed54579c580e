package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Checks an attribute that names a predicate on the method's result. */
final class ResultTest {
    private final AnnotationUse at;
    private final Problems problems;
    private final String attribute;
    private final String name;

    /** The types that the method may return, the usual one first. */
    private final List<Type> results;

    private ResultTest(AnnotationUse at, Problems problems, String attribute, List<Type> results) {
        this.results = results;
        this.at = at;
        this.problems = problems;
        this.attribute = attribute;
        this.name = at.annotation().text(attribute);
    }

    /** Checks the attribute, unless it is empty. */
    static void check(AnnotationUse at, Problems problems, String attribute) {
        check(at, problems, attribute, List.of(Type.BOOLEAN_TYPE));
    }

    /** Checks an attribute whose method reads an amount from the result, if the attribute is set. */
    static void checkAmount(AnnotationUse at, Problems problems, String attribute) {
        check(at, problems, attribute, List.of(Type.LONG_TYPE, Type.INT_TYPE));
    }

    private static void check(AnnotationUse at, Problems problems, String attribute, List<Type> results) {
        ResultTest test = new ResultTest(at, problems, attribute, results);
        if (!test.name.isEmpty()) {
            test.check();
        }
    }

    private void check() {
        MethodModel method = at.guarded();
        if (method.result().equals(Type.VOID_TYPE)) {
            error(null, method.display() + " returns nothing that could be tested; remove " + attribute);
            return;
        }
        Hierarchy hierarchy = at.hierarchy();
        List<MethodModel> named =
                hierarchy.methods(name).stream().map(Hierarchy.Located::method).toList();
        List<MethodModel> tests = named.stream().filter(this::isTest).toList();
        MethodModel chosen = tests.size() == 1 ? tests.get(0) : mostSpecific(tests);
        if (chosen != null) {
            check(chosen);
        } else if (tests.size() > 1) {
            error(allowed(), "is ambiguous: " + Display.signatures(tests) + "; rename all but one");
        } else if (!named.isEmpty()) {
            error(allowed(), "has the wrong signature: found " + Display.signatures(named));
        } else if (hierarchy.isComplete()) {
            error(allowed(), hierarchy.unknownMethod(name, method.name()));
        }
    }

    /** Returns the overload that Java would choose for the result type; null if that is ambiguous or none fits. */
    private @Nullable MethodModel mostSpecific(List<MethodModel> tests) {
        TypeUse result = StandIn.value(at.guarded(), at.types());
        List<MethodModel> fitting = new ArrayList<>(tests);
        fitting.removeIf(each -> !at.types().takes(parameter(each), result));
        MethodModel found = null;
        for (MethodModel each : fitting) {
            if (fitting.stream().allMatch(other -> at.types().takes(parameter(other), parameter(each)))) {
                found = found == null ? each : null;
            }
        }
        return found;
    }

    private static TypeUse parameter(MethodModel test) {
        return Signatures.parameters(test).get(0);
    }

    private boolean isTest(MethodModel method) {
        return method.parameters().length == 1 && results.contains(method.result());
    }

    private void check(MethodModel test) {
        MethodModel method = at.guarded();
        TypeUse result = StandIn.value(method, at.types());
        if (!at.types().takes(parameter(test), result)) {
            error(
                    allowed(),
                    "takes " + parameter(test).display() + ", but the result of " + method.display() + " is "
                            + result.display()
                            + (at.types().is(test.parameters()[0].getInternalName(), "java/lang/Throwable")
                                    ? "; name a predicate on exceptions in @Classify(retryIf)"
                                    : ""));
        }
        if (method.isStatic() && !test.isStatic()) {
            error(allowed(), "is not static, but " + method.display() + " is; declare it static");
        }
    }

    private String allowed() {
        return (at.guarded().isStatic() ? "static " : "") + results.getFirst().getClassName() + " " + name + "("
                + StandIn.value(at.guarded(), at.types()).display() + ")";
    }

    private void error(@Nullable String allowed, String message) {
        problems.error(at, attribute, name, allowed, message);
    }
}
