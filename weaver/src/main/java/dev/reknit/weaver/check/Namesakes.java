package dev.reknit.weaver.check;

import dev.reknit.runtime.internal.ForeignFailures;
import java.util.List;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Exceptions that are easily taken for those that policies throw: {@code java.util.concurrent.TimeoutException} is imported as
 * easily as ours, and who comes from another library may bring its exceptions along.
 */
public final class Namesakes {
    private static final String PACKAGE = "dev/reknit/";

    private Namesakes() {}

    /** Whether an exception is named as one of ours and is another. */
    public static boolean contain(Type type) {
        return policy(type) != null;
    }

    private static @Nullable String policy(Type type) {
        return type.getSort() == Type.OBJECT ? ForeignFailures.policy(type.getClassName()) : null;
    }

    /** Warns of one in a list of a method that has the policy which throws ours, unless ours is there, too. */
    static void warn(Subject at, Problems problems, String list) {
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
     * Warns where methods that answer for failures take one, and none takes ours.
     *
     * @param taken what the methods take that the fallback names
     */
    static void warnOfParameters(FailureLists failures, Subject at, Problems problems, List<Type> taken) {
        String name = at.annotation().text(FallbackMethods.ATTRIBUTE);
        for (Type each : taken) {
            String policy = policyMissed(at, taken, each);
            if (policy != null && failures.mayApplyTo(ours(policy).getInternalName())) {
                problems.warning(
                        at,
                        FallbackMethods.ATTRIBUTE,
                        name,
                        "takes " + each.getClassName() + ", which is not what @" + policy + " throws; let it take "
                                + ours(policy).getClassName() + ", or add another " + name + " if both are meant");
            }
        }
    }

    /** The policy of the method whose exception is named as this one, where no type covers that; null if there is none. */
    private static @Nullable String policyMissed(Subject at, List<Type> types, Type namesake) {
        String policy = policy(namesake);
        return policy != null && at.hasPolicy("L" + PACKAGE + policy + ";") && !covers(at, types, ours(policy))
                ? policy
                : null;
    }

    private static Type ours(String policy) {
        return Type.getType(ForeignFailures.thrownBy(policy));
    }

    private static boolean covers(Subject at, List<Type> types, Type ours) {
        for (Type each : types) {
            if (at.types().is(ours.getInternalName(), each.getInternalName())) {
                return true;
            }
        }
        return false;
    }
}
