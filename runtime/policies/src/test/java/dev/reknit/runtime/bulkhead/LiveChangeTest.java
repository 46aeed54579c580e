package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.time.SystemTime;
import java.lang.invoke.MethodHandles;
import org.junit.jupiter.api.Test;

/** When the settings of a bulkhead change while calls run, the new policy takes over the permits of the old one. */
class LiveChangeTest {
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

    @Bulkhead(2)
    void two() {}

    @Bulkhead(1)
    void one() {}

    @Bulkhead(value = 3, adaptive = true)
    void adaptive() {}

    @Bulkhead(0)
    void wrong() {}

    @Test
    void smallerLimit_keepsHeldPermitsAndRetiresThemOnRelease() throws Throwable {
        Admission before = active("two");
        long first = enter(before);
        long second = enter(before);
        Admission after = active("one");
        assertThat(environment.states().all(Permits.class)).hasSize(1);
        assertThat(permits().running()).isEqualTo(2);
        before.leave(first, this, null);
        assertFull(after);
        before.leave(second, this, null);
        after.leave(enter(after), this, null);
        assertThat(permits().running()).isZero();
    }

    @Test
    void largerLimit_admitsMoreCallsImmediately() throws Throwable {
        Admission before = active("one");
        long first = enter(before);
        assertFull(before);
        Admission after = active("two");
        long second = enter(after);
        assertFull(after);
        before.leave(first, this, null);
        after.leave(second, this, null);
        assertThat(permits().running()).isZero();
    }

    /** Calls that began under one kind of limit end under the other. */
    @Test
    void switchToAdaptiveAndBack_losesNoPermit() throws Throwable {
        Admission fixed = active("two");
        long first = enter(fixed);
        Admission measured = active("adaptive");
        assertThat(permits().limit()).isEqualTo(3);
        long second = enter(measured);
        fixed.leave(first, this, null);
        Admission again = active("two");
        again.leave(second, this, null);
        assertThat(permits().running()).isZero();
        assertThat(permits().limit()).isEqualTo(2);
    }

    @Test
    void planThatDoesNotTakeEffect_changesNothing() throws Throwable {
        active("two");
        policy("one");
        assertThat(permits().limit()).isEqualTo(2);
    }

    @Test
    void valueOutOfRange_isRejected() {
        assertThatThrownBy(() -> policy("wrong"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Bulkhead.value = 0; allowed: 1 to 1000000");
    }

    /** Takes a permit as a caller outside any earlier call. */
    private long enter(Admission policy) throws Throwable {
        long before = AdmissionStack.bind(AdmittedAttempt.NONE, true);
        try {
            return policy.enter(this, null);
        } finally {
            AdmissionStack.unbind(before);
        }
    }

    private Permits permits() {
        return environment.states().all(Permits.class).get(0).state();
    }

    private void assertFull(Admission policy) {
        assertThatThrownBy(() -> enter(policy)).isInstanceOf(BulkheadException.class);
    }

    private Admission active(String annotated) throws Exception {
        BulkheadPolicy policy = policy(annotated);
        policy.activate();
        return policy.admission();
    }

    /** Returns the policy of one method, with the annotation of another. */
    private BulkheadPolicy policy(String annotated) throws Exception {
        Bulkhead bulkhead = LiveChangeTest.class.getDeclaredMethod(annotated).getAnnotation(Bulkhead.class);
        GuardedMethod method = GuardedMethod.find(MethodHandles.lookup(), "two", "()V");
        return new BulkheadPolicy(bulkhead, new PlanContext(method, LiveChangeTest.class, environment));
    }
}
