package dev.reknit.workflow;

import static dev.reknit.workflow.Family.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.Step;
import dev.reknit.runtime.journal.commands.BodyCalls;
import dev.reknit.workflow.internal.store.Hooks;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay repeats no effect that Reknit can see, and invents no value, on any store. */
public abstract class BodyCallSuite extends FamilyFixture {
    static Stream<Method> publicMethods() {
        return Stream.of(Workflows.class, WorkflowRun.class, RunSelection.class)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> Modifier.isPublic(each.getModifiers()) && !each.isSynthetic());
    }

    static String nameOf(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    @Test
    public void eachRefusedCall_blocksTheRun_beforeItChangesAnything() {
        WorkflowRun reminder = start(() -> family.keyed("reminder"));
        Map<Class<?>, Object> values = Map.ofEntries(
                Map.entry(WorkflowRun.class, reminder),
                Map.entry(RunSelection.class, Workflows.runs().named("keyed")),
                Map.entry(Workflows.Call.class, (Workflows.Call) () -> family.keyed("other")),
                Map.entry(String.class, "keyed"),
                Map.entry(Object.class, "reminder"),
                Map.entry(Class.class, String.class),
                Map.entry(Duration.class, HOUR),
                Map.entry(int.class, 1));

        assertThat(publicMethods().filter(each -> BodyCalls.isRefused(nameOf(each))))
                .hasSizeGreaterThan(25)
                .allSatisfy(method -> {
                    script.code = () -> invoke(method, values);
                    WorkflowRun run = start(() -> script.run(method.toString(), 1));
                    assertThat(run.state()).as("%s", method).isEqualTo(RunState.BLOCKED);
                    assertThat(run.reason()).contains(method.getName(), "step");
                    run.abandon();
                });
        assertThat(reminder.state()).isEqualTo(RunState.WAITING);
        assertThat(Workflows.runs().named("keyed").list(9)).hasSize(1);
    }

    private static Object invoke(Method method, Map<Class<?>, Object> values) throws Exception {
        try {
            return method.invoke(
                    values.get(method.getDeclaringClass()),
                    Stream.of(method.getParameterTypes()).map(values::get).toArray());
        } catch (InvocationTargetException thrown) {
            throw (Exception) thrown.getCause();
        }
    }

    @Test
    public void cancellationInAStep_sparesALaterRunOfTheSameKey() {
        WorkflowRun first = start(() -> family.keyed("reminder"));
        WorkflowRun order = startBody(() -> {
            Steps.cancelReminder();
            Workflows.sleep(HOUR);
            return first.name() + " " + first.key();
        });
        assertThat(first.state()).isEqualTo(RunState.CANCELLED);
        WorkflowRun second = start(() -> family.keyed("reminder"));

        assertThat(order.await(HOUR.multipliedBy(2))).isEqualTo("keyed reminder");
        assertThat(second.state()).isEqualTo(RunState.WAITING);
    }

    // ---- Durable objects in a step that is not atomic

    static final class Steps {
        static volatile Callable<Object> work;

        private Steps() {}

        @Step
        static void cancelReminder() {
            Workflows.find("keyed", "reminder").ifPresent(WorkflowRun::cancel);
        }

        @Step
        static Object plain() throws Exception {
            return work.call();
        }

        @Step
        @Idempotent
        static Object idempotent() throws Exception {
            return work.call();
        }
    }

    private WorkflowRun crashAfter(Callable<Object> work, Callable<Object> step) {
        AtomicBoolean crashes = new AtomicBoolean();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Steps.work = () -> {
            Object result = work.call();
            crashes.set(isFirst.getAndSet(false));
            return result;
        };
        Hooks.LISTENERS.add((_, _, _, _) -> {
            if (crashes.getAndSet(false)) {
                throw new Crash();
            }
        });
        WorkflowRun run = startBody(step);
        time.advance(HOUR);
        return run;
    }

    @ParameterizedTest
    @ValueSource(strings = {"journaled", "atomic"})
    public void plainStepThatHasChangedADurableObject_isNotRepeated(String kind) {
        Ledger ledger = new Ledger();
        Account account = new Account("a");

        WorkflowRun run = crashAfter(
                () -> {
                    if (kind.equals("atomic")) {
                        account.deposit(1);
                    } else {
                        ledger.deposit(1);
                    }
                    return "taken";
                },
                Steps::plain);

        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        run.complete("plain", "by hand");
        assertThat(run.await(HOUR)).isEqualTo("by hand");
        assertThat(ledger.cents() + account.cents()).isEqualTo(1);
    }

    @Test
    public void stepThatOnlyReads_isRepeated() {
        assertThat(crashAfter(new Ledger()::cents, Steps::plain).await(HOUR)).isEqualTo(0L);
    }

    @Test
    public void stepThatIsDeclaredIdempotent_isRepeated() {
        Ledger ledger = new Ledger();

        assertThat(crashAfter(() -> ledger.deposit(1), Steps::idempotent).await(HOUR))
                .isEqualTo(2L);
    }

    // ---- A step that gains a result

    static final class Releases {
        private Releases() {}

        @Step(name = "pay")
        static void first() {}

        static final class Second {
            private Second() {}

            @Step(name = "pay")
            static String pay() {
                return null;
            }
        }
    }

    @Test
    public void voidStepThatHasGainedAResult_blocksTheRun() {
        WorkflowRun run = startBody(() -> {
            Releases.first();
            Workflows.sleep(HOUR);
            return "shipped";
        });
        script.code = BodyCallSuite::shipWithReceipt;
        time.advance(HOUR);

        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("pay", "recorded no value");
    }

    @Test
    public void stepThatHasReturnedNull_isReplayed() {
        assertThat(startBody(BodyCallSuite::shipWithReceipt).await(HOUR.multipliedBy(2)))
                .isEqualTo("shipped with null");
    }

    private static String shipWithReceipt() {
        String receipt = Releases.Second.pay();
        Workflows.sleep(HOUR);
        return "shipped with " + receipt;
    }
}
