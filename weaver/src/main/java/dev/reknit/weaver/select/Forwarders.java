package dev.reknit.weaver.select;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.MethodModel.Call;

/**
 * Recognizes the forwarding methods that the Kotlin, Scala and Groovy compilers generate for a source method, and that
 * carry copies of its annotations:
 *
 * <ul>
 *   <li>overloads for default arguments ({@code @JvmOverloads});
 *   <li>static forwarders to methods of companions and objects ({@code @JvmStatic});
 *   <li>interface method bodies for older classes ({@code DefaultImpls});
 *   <li>methods that a class delegates ({@code by}).
 * </ul>
 *
 * <p>These methods are not marked as synthetic, so they are recognized by their code.
 */
final class Forwarders {
    private static final String MADE_BY_GROOVY = "Lgroovy/transform/Generated;";

    private Forwarders() {}

    /** Whether a method is a forwarder, in which case only its target is guarded. */
    static boolean contain(ClassModel type, MethodModel method) {
        for (Call each : method.passedOn()) {
            if (isOverload(type, method, each)
                    || isStaticForwarder(type, method, each)
                    || isDefaultImplsForwarder(type, method, each)
                    || isDelegated(method, each)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOverload(ClassModel type, MethodModel method, Call call) {
        boolean kotlins = call.name().equals(method.name() + "$default");
        boolean groovys = call.name().equals(method.name())
                && method.annotation(MADE_BY_GROOVY).isPresent();
        return call.owner().equals(type.name()) && (kotlins || groovys);
    }

    /**
     * Whether a static method forwards to a Kotlin companion (in a field named after it) or a Scala {@code MODULE$}.
     */
    private static boolean isStaticForwarder(ClassModel type, MethodModel method, Call call) {
        return method.isStatic()
                && call.field() != null
                && call.owner().startsWith(type.name() + "$")
                && (call.field().equals("MODULE$") || call.owner().equals(type.name() + "$" + call.field()))
                && call.name().equals(method.name())
                && call.descriptor().equals(method.descriptor());
    }

    private static boolean isDefaultImplsForwarder(ClassModel type, MethodModel method, Call call) {
        return type.name().equals(call.owner() + "$DefaultImpls")
                && call.name().equals("access$" + method.name() + "$jd");
    }

    /**
     * Returns whether an annotated method forwards to a Kotlin delegate, which has its own guards. An unannotated
     * method does not count as a forwarder, because a rule may select it.
     */
    private static boolean isDelegated(MethodModel method, Call call) {
        return call.field() != null
                && call.field().startsWith("$$delegate_")
                && call.name().equals(method.name())
                && call.descriptor().equals(method.descriptor())
                && isAnnotated(method);
    }

    private static boolean isAnnotated(MethodModel method) {
        for (AnnotationModel each : method.annotations()) {
            if (each.descriptor().startsWith(Marks.PACKAGE)) {
                return true;
            }
        }
        return false;
    }
}
