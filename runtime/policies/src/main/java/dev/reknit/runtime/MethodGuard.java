package dev.reknit.runtime;

import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Applies the policies of an annotated method for an engine that intercepts calls instead of rewriting code, such as an
 * aspect. Plans, order, configuration, events and meters are the same as for a woven method, but calls pass the
 * policies in {@linkplain SharedPath code that all methods share}.
 *
 * <p>The plan is built at the first call. If that fails, an error is logged and the method runs unguarded.
 * {@link dev.reknit.Checkpointed} is not a call policy; {@code state.CheckpointGate} applies it within each attempt.
 * Thread-safe.
 *
 * <p>An aspect gets its guard from {@link #of}, and a proxy around a woven method from {@link #outside}. The engine
 * passes each call as a {@link Call} that can run the body. So the guarded class needs no generated members, and the
 * runtime depends neither on the name that AspectJ gives the body nor on entering the method again, which is slow.
 *
 * @hidden Internal; not part of the API.
 */
public final class MethodGuard {
    private final Class<?> owner;

    /** Finds and caches the {@link PolicyChain} for each receiver class. */
    private final Gate gate;

    private final boolean returnsStage;

    /** Whether the declared result type is so general that each result has to be checked for deferred work. */
    private final boolean returnsObject;

    /** Lets attempts skip the woven policies; null unless {@link #outside} has created this guard. */
    private @Nullable Bypass bypass;

    private MethodGuard(Class<?> owner, Gate gate, boolean returnsStage, boolean returnsObject) {
        this.owner = owner;
        this.gate = gate;
        this.returnsStage = returnsStage;
        this.returnsObject = returnsObject;
    }

    /** One call of the method, whose attempts run the method's own body. */
    public interface Call extends Attempt {
        /** Returns the object that the method is called on; null for a static method. */
        @Nullable
        Object self();

        /**
         * Returns the arguments, with primitives boxed. Called only if a policy needs them. The array is not modified.
         */
        @Nullable
        Object[] arguments();

        /** Called before a fallback supplies the result of the call. */
        default void fallsBack() {}
    }

    /**
     * Returns a guard for a method. All guards of one method share its policies.
     *
     * @param lookup the class that declares the method, or an interface that inherits it; its access rights are used
     *     for methods that annotations name
     * @param name the method's name
     * @param type its parameters and its result
     * @throws IllegalArgumentException if the method lacks the declaration of its idempotency that a build asks for
     */
    public static MethodGuard of(MethodHandles.Lookup lookup, String name, MethodType type) {
        Class<?> result = type.returnType();
        // Throws now, and not at the first call, if the adapter of the result is missing.
        GuardedMethod method = GuardedMethod.find(lookup, name, type.toMethodDescriptorString());
        // The annotation of a class also covers its getters, which need no declaration.
        boolean isOperation = method.method().getDeclaringClass().isInterface() || method.isOfMethod(Retry.class);
        if (isOperation && PlanBuilder.needsDeclaration(method, /* receiverClass= */ null)) {
            throw new IllegalArgumentException(method.site() + ": @Resilient may repeat a call that has taken effect;"
                    + " add @Idempotent for a read or another call that is safe to repeat, or @Idempotent(false) for a"
                    + " write");
        }
        boolean returnsStage =
                result == CompletionStage.class || result == CompletableFuture.class || result == Future.class;
        return new MethodGuard(
                lookup.lookupClass(),
                CallSites.sharedGate(lookup, name, type.toMethodDescriptorString()),
                returnsStage,
                result == Object.class);
    }

    /**
     * Returns a guard for a proxy that applies the policies of a woven method outside other advice. Its attempts must
     * reach the method through {@link #bypass}.
     *
     * @param blocking whether to guard a method that returns a future as blocking code. An attempt then returns the
     *     future's value, whereas a fallback still returns a future
     */
    public static MethodGuard outside(GuardedMethod woven, boolean blocking) {
        GuardedMethod method = blocking ? woven.blocking() : woven;
        MethodGuard guard = new MethodGuard(
                method.site().owner(),
                Gate.create(new GuardTarget.Found(method), PolicyChain.SLOTS),
                method.asynchronous() && method.deferred() == null,
                method.method().getReturnType() == Object.class);
        // The guard has a gate of its own. Find the one in the woven class, whose policies the attempts must skip.
        guard.bypass = FastPaths.gates().stream()
                .filter(each -> each.target() instanceof GuardTarget.Named named
                        && named.lookup().lookupClass() == guard.owner
                        && named.name().equals(method.name())
                        && named.find().method().equals(method.method()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(method.site() + " is not woven"))
                .bypass();
        return guard;
    }

    /** Returns a guard that serves only to {@link #plan} a method. It shares the state of the method's own guard. */
    public static MethodGuard forPlanning(GuardedMethod method) {
        return new MethodGuard(
                method.site().owner(),
                Gate.create(new GuardTarget.Found(method), PolicyChain.SLOTS),
                /* returnsStage= */ false,
                /* returnsObject= */ false);
    }

    /**
     * Plans a method before its first call, so that its breaker and meters exist. The plan follows changes of the
     * configuration while this guard is reachable.
     *
     * @param type the class of the objects; null for a static method
     */
    public void plan(@Nullable Class<?> type, Environment environment) {
        PolicyChain _ = gate.chains(environment).of(type);
    }

    /** Returns a policy as it is currently configured for calls on an object; null if it is absent or disabled. */
    public <A extends Annotation> @Nullable A configured(Class<A> policy, Object self) {
        return policy.cast(gate.chain(self).plan().annotation(policy.getSimpleName()));
    }

    /** Returns whether a result counts as failed, and a policy may replace it. */
    public boolean mayReplace(@Nullable Object self, @Nullable Object result) throws Throwable {
        PolicyChain chain = gate.chain(self);
        Plan plan = chain.plan();
        if ((plan.callsAgain() || plan.mayRepeat()) && !plan.classification().isSuccess(self, result)) {
            return true;
        }
        return plan.annotation("Redundant") instanceof Redundant redundant
                && !redundant.accept().isEmpty()
                && !chain.method()
                        .resultTest("Redundant.accept", redundant.accept())
                        .test(self, result);
    }

    /**
     * Runs code that calls the method once, and disables the woven policies for that call. A failure that occurs before
     * the body runs, such as one thrown by a stub, is wrapped in an {@code UnguardedFailure}.
     */
    public @Nullable Object bypass(Attempt entry) throws Throwable {
        return bypass == null ? entry.make() : bypass.enter(entry);
    }

    /**
     * Runs a call through the policies.
     *
     * @return the result of an attempt or of a fallback; a stage if the method returns one
     * @throws Throwable the exception of the last attempt, unwrapped, or that of a policy
     */
    public @Nullable Object call(Call call) throws Throwable {
        Object self = call.self();
        Object result = runPolicies(call, self);
        if (returnsObject) {
            gate.checkResult(self, result); // Reports a result, such as a future, whose work the policies cannot guard.
        }
        return result;
    }

    private @Nullable Object runPolicies(Call call, @Nullable Object self) throws Throwable {
        // ownChain() is the faster lookup for a receiver of the declaring class itself.
        PolicyChain chain = self != null && self.getClass() == owner ? gate.ownChain(self) : gate.chain(self);
        if (!chain.isQuiet()) {
            return SharedPath.call(gate, chain, returnsStage, self, key(chain, call), call);
        }
        // No policy needs to see a success, so the body runs without admissions, and there are no tickets.
        Object result;
        try {
            result = call.make();
        } catch (Throwable failure) {
            return SharedPath.failed(
                    gate, chain, returnsStage, /* tickets= */ null, failure, self, /* key= */ null, call);
        }
        return returnsStage && !Gate.succeededAlready(result)
                ? SharedPath.returned(
                        chain, /* staged= */ true, /* tickets= */ null, result, self, /* key= */ null, call)
                : result;
    }

    private static @Nullable Object key(PolicyChain chain, Call call) {
        int parameter = chain.method().keyParameter();
        return parameter < 0 ? null : call.arguments()[parameter];
    }
}
