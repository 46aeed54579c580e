package com.acme.heirs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.acme.heirs.abroad.Abroad;
import com.acme.heirs.abroad.Early;
import dev.reknit.scenarios.Fault;
import dev.reknit.scenarios.Script;
import dev.reknit.testkit.ReknitTest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Subclasses and implementors inherit the {@code @Retry} of a type, and a call is guarded once however many overrides
 * it passes through. The inherited policy makes two attempts, so one attempt means that a method is not guarded.
 */
@ReknitTest
class SubclassesTest {
    private final Script script = Script.failingAlways();

    private void isTried(int times, ThrowingCallable call) {
        assertThat(catchThrowable(call)).isInstanceOf(Fault.class);
        assertThat(script.attempts()).isEqualTo(times);
    }

    @Test
    void samePackage_implementedMethodIsGuarded() {
        isTried(2, new Heirs.Near(script::attempt)::work);
    }

    @Test
    void samePackage_newMethodIsGuarded() {
        isTried(2, new Heirs.Near(script::attempt)::packagePrivate);
    }

    @Test
    void privateMethodOfTheSubclass_isNotCovered() {
        isTried(1, () -> Heirs.Near.callOwn(new Heirs.Near(script::attempt)));
    }

    @Test
    void inheritedMethod_isGuardedAsInTheSuperclass() {
        isTried(2, new Heirs.Near(script::attempt)::call);
    }

    @Test
    void twoOverridesThatCallSuper_formOneGuardedCall() {
        isTried(2, new Heirs.Deep(script::attempt)::work);
    }

    @Test
    void laterAttemptSucceeds_resultPassesThroughAllLevels() {
        assertThat(new Heirs.Deep(Script.failing(1)::attempt).work()).isEqualTo("deep near 2");
        assertThat(new Heirs.Deep(Script.failing(1)::attempt).inner()).isEqualTo("deep inner base 2");
    }

    @Test
    void otherPackage_publicMethodIsGuarded() {
        isTried(2, new Abroad.Worker(script::attempt)::work);
    }

    @Test
    void otherPackage_overrideThatCallsSuperIsOneGuardedCall() {
        isTried(2, new Abroad.Worker(script::attempt)::call);
    }

    @Test
    void otherPackage_protectedMethodIsGuarded() {
        isTried(2, () -> Abroad.Worker.callInner(new Abroad.Worker(script::attempt)));
    }

    @Test
    void otherPackage_privateFallbackOfTheSuperclassIsCalled() {
        assertThat(new Abroad.Speechless().ask("why")).isEqualTo("no answer to why of Speechless");
    }

    @Test
    void subclassHasItsOwnPolicy_thatPolicyApplies() {
        isTried(3, new Heirs.Replacing(script::attempt)::work);
    }

    @Test
    void methodAnnotation_replacesTheInheritedOne() {
        isTried(4, new Heirs.Replacing(script::attempt)::call);
    }

    @Test
    void subclassOfThatSubclass_inheritsItsPolicy() {
        isTried(3, new Heirs.OfReplacing(script::attempt)::work);
    }

    @Test
    void overriddenMethodIsAnnotated_overrideUsesTheClassAnnotation() {
        isTried(3, new Heirs.OfReplacing(script::attempt)::call);
    }

    @Test
    void bridgeMethod_doesNotMultiplyAttempts() {
        Taking<String> taking = new Heirs.TakingText(script::attempt);
        isTried(2, () -> taking.take("text"));
    }

    @Test
    void containerGeneratedSubclass_leavesGuardingToItsSuperclass() {
        isTried(2, new Heirs.Near$$Proxy(script::attempt)::work);
    }

    @Test
    void containerGeneratedSubclass_itsOwnCodeIsNotRetried() {
        assertThat(new Heirs.Near$$Proxy(Script.failing(1)::attempt).work()).isEqualTo("by proxy near 2");
        assertThat(Heirs.Near$$Proxy.class.getDeclaredMethods())
                .noneMatch(each -> each.getName().startsWith("reknit$"));
    }

    @Test
    void anonymousClass_isGuarded() {
        isTried(2, Heirs.anonymous(script::attempt)::work);
    }

    @Test
    void constantOfAnEnum_isGuarded() {
        isTried(2, () -> Signal.UP.send(script::attempt));
    }

    @Test
    void interfaceAnnotated_implementorIsGuarded() {
        isTried(2, new Marker(script::attempt)::mark);
    }

    @Test
    void interfaceAnnotated_guardsItsDefaultMethodWithoutGuardingNestedCallsAgain() {
        isTried(2, new Marker(script::attempt)::markTwice);
    }

    @Test
    void usedBeforeItsSuperclass_isGuarded() {
        isTried(2, () -> Early.call(script::attempt));
    }
}
