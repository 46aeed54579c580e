package dev.reknit.weaver.check;

import dev.reknit.runtime.internal.ForeignFailures;
import java.util.List;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Detects exceptions that are easily mistaken for those of Reknit's policies, such as
 * {@code java.util.concurrent.TimeoutException} or the exceptions of another resilience library.
 */
public final class LookalikeExceptions {
    private static final String PACKAGE = "dev/reknit/";

    private LookalikeExceptions() {}

    /** Whether a type is a foreign look-alike of one of Reknit's exceptions. */
    public static boolean contain(Type type) {
        return policy(type) != null;
    }

    private static @Nullable String policy(Type type) {
        return type.getSort() == Type.OBJECT ? ForeignFailures.policy(type.getClassName()) : null;
    }

    /**
     * Warns if an attribute lists a foreign look-alike of an exception, but not the exception that one of the method's
     * policies actually throws.
     */
    static void warn(AnnotationUse at, Problems problems, String list) {
        List<Type> listed = at.annotation().types(list);
        for (Type each : listed) {
            String policy = policyMissed(at, listed, each);
            if (policy != null) {
                problems.warning(
                        at,
                        list,
                        each,
                        "is not what @" + policy + " throws; write "
                                + ours(policy).getClassName() + ", or both if both are meant");
            }
        }
    }

    /**
     * Warns if a fallback method takes the look-alike, and none takes Reknit's exception.
     *
     * @param attribute the attribute that names the fallback methods
     * @param taken the failure types that the fallback methods take
     */
    public static void warnOfParameters(
            FailureLists failures, AnnotationUse at, Problems problems, String attribute, List<Type> taken) {
        String name = at.annotation().text(attribute);
        for (Type each : taken) {
            String policy = policyMissed(at, taken, each);
            if (policy != null && failures.mayApplyTo(ours(policy).getInternalName())) {
                problems.warning(
                        at,
                        attribute,
                        name,
                        "takes " + each.getClassName() + ", which is not what @" + policy + " throws; let it take "
                                + ours(policy).getClassName() + ", or add another " + name + " if both are meant");
            }
        }
    }

    /**
     * Returns the method's policy whose exception resembles {@code namesake}, provided that none of {@code types}
     * covers the policy's real exception; otherwise returns null.
     */
    private static @Nullable String policyMissed(AnnotationUse at, List<Type> types, Type namesake) {
        String policy = policy(namesake);
        return policy != null && at.hasPolicy("L" + PACKAGE + policy + ";") && !covers(at, types, ours(policy))
                ? policy
                : null;
    }

    private static Type ours(String policy) {
        return Type.getType(ForeignFailures.thrownBy(policy));
    }

    static boolean covers(AnnotationUse at, List<Type> types, Type ours) {
        for (Type each : types) {
            if (at.types().is(ours.getInternalName(), each.getInternalName())) {
                return true;
            }
        }
        return false;
    }
}
