package dev.reknit.runtime;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Hedge;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.LateAttemptChanges;
import dev.reknit.runtime.internal.TransientErrors;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.regex.Matcher;

/**
 * Resolves the alternates of a method, which run in its place after it has failed.
 *
 * <p>If the guarded method has a <i>state annotation</i> ({@link Checkpointed}, {@link Journaled} or {@link Atomic}),
 * its attempts run in a <i>scope</i> that rolls back or commits their changes. {@link #inStateScope} decides whether an
 * alternate gets such a scope too.
 */
final class AlternateMethods {
    private AlternateMethods() {}

    /** Finds the method for {@link GuardedMethod#alternate}. */
    static Method find(String attribute, String name, GuardedMethod guarded) {
        Method method = guarded.method();
        Class<?> owner = method.getDeclaringClass();
        Method found = guarded.named(name).stream()
                .filter(each -> Arrays.equals(Supertypes.parameters(each, owner), method.getParameterTypes()))
                .filter(each -> method.getReturnType().isAssignableFrom(Supertypes.result(each, owner)))
                .filter(guarded::canCall)
                .findFirst()
                .orElseThrow(() -> missing(attribute, name, guarded));
        if (found.equals(method)) {
            throw new IllegalArgumentException(
                    attribute + " = \"" + name + "\" on " + guarded.site() + ": names the method itself; name another");
        }
        return found;
    }

    private static IllegalArgumentException missing(String attribute, String name, GuardedMethod guarded) {
        Method method = guarded.method();
        String signature = GuardedMethod.describe(method).replaceFirst("^[^(]*", Matcher.quoteReplacement(name));
        return new IllegalArgumentException(attribute + " = \"" + name + "\" on " + guarded.site()
                + ": no " + guarded.requiredKind() + method.getReturnType().getSimpleName() + " " + signature + " in "
                + guarded.site().owner().getName());
    }

    /**
     * Returns an invoker that runs an alternate in the scope that it needs. The first of these cases applies:
     *
     * <ol>
     *   <li>The alternate may run on another thread, or is atomic itself: no scope.
     *   <li>The guarded method is <i>durable</i> (atomic or journaled), and the alternate has no state annotation: the
     *       durable scope of the guarded method.
     *   <li>The guarded method is checkpointed and not atomic: its checkpoint scope.
     *   <li>Otherwise: no scope.
     * </ol>
     *
     * @param plain calls the alternate without a scope
     */
    static Invoker inStateScope(Method alternate, Invoker plain, GuardedMethod guarded) {
        Method method = guarded.method();
        MethodHandles.Lookup lookup = guarded.lookup();
        AnnotationLookup ofAlternate = AnnotationLookup.of(alternate);
        if (mayRunElsewhere(ofAlternate, guarded)) {
            return plain;
        }
        // The alternate is a transaction of its own. For a checkpointed method, only note that it has committed.
        if (ofAlternate.annotation(Atomic.class) != null) {
            return guarded.annotation(Checkpointed.class) == null ? plain : notingCommit(plain, method);
        }
        boolean atomic = guarded.annotation(Atomic.class) != null;
        boolean durable = atomic || guarded.annotation(Journaled.class) != null;
        if (durable
                && ofAlternate.annotation(Journaled.class) == null
                && MetaAnnotations.by(alternate, Checkpointed.class) == null) {
            Site site = new Site(alternate.getDeclaringClass(), GuardedMethod.describe(alternate));
            // An alternate that uses no mutable state can answer even if the locks are not available.
            boolean locks = guarded.annotationLookup().needsLocks(alternate);
            return atomic
                    ? durableScope().aroundAtomic(lookup, method, plain, site, locks)
                    : durableScope().around(lookup, method, plain);
        }
        if (atomic || guarded.annotation(Checkpointed.class) == null) {
            return plain;
        }
        // The state module depends on this one, so its scope is loaded by name.
        return Services.own(StandInScope.class, "state.AlternateScope").around(lookup, method, plain);
    }

    /**
     * Returns whether an alternate may run on another thread or machine. It would wait there for the object's lock, so
     * no scope may enclose it.
     */
    private static boolean mayRunElsewhere(AnnotationLookup ofAlternate, GuardedMethod guarded) {
        Timeout timeout = ofAlternate.annotation(Timeout.class);
        return guarded.asynchronous()
                || ofAlternate.annotation(Hedge.class) != null
                || (timeout != null && timeout.mode() != TimeoutMode.INTERRUPT)
                || guarded.lookup().lookupClass().isAnnotationPresent(Replicated.class);
    }

    /** Records that the alternate has committed changes, which a timeout checks before it discards a late result. */
    private static Invoker notingCommit(Invoker plain, Method method) {
        return (self, arguments) -> {
            Object result = plain.invoke(self, arguments);
            LateAttemptChanges.add(method);
            return result;
        };
    }

    /** Asks the durable module, which depends on this one, for the scope of a journaled or atomic alternate. */
    private static StandInScope durableScope() {
        String name = AlternateMethods.class.getPackageName() + ".durable.DurableGate";
        try {
            return (StandInScope) Class.forName(name).getMethod("alternates").invoke(null);
        } catch (ReflectiveOperationException missing) {
            TransientErrors.throwIfCauseOf(missing);
            throw IncompleteRuntimeException.missing(name, missing);
        }
    }
}
