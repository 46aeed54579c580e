package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Overrides with more specific types, which calls reach through bridges. */
class OverridesTest extends FolderFixture {
    abstract static class Checkout<T> {
        final List<String> calls = new ArrayList<>();

        @Workflow(name = "checkout", failOn = IllegalStateException.class)
        T place(@Key T order) {
            return pay(order);
        }

        @Step(undo = "refund")
        T pay(T order) {
            calls.add("pay");
            return order;
        }

        abstract void refund(T order, Optional<T> payment);
    }

    static final class Cash extends Checkout<String> {
        @Override
        @Workflow(name = "checkout", failOn = IllegalStateException.class)
        String place(@Key String order) {
            throw new IllegalStateException(super.place(order));
        }

        @Override
        String pay(String order) {
            return "cash for " + super.pay(order);
        }

        @Override
        void refund(String order, Optional<String> payment) {
            calls.add("refund " + payment.orElseThrow());
        }
    }

    @BeforeEach
    void openStore() {
        open("store");
    }

    @Test
    void overriddenWorkflowStepAndUndo_areEachRecordedOnce() {
        Checkout<String> cash = new Cash();
        Engines.register(cash);
        assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> cash.place("a")))
                .hasMessage("cash for a");
        assertThat(cash.calls).containsExactly("pay", "pay", "refund cash for a", "refund cash for a");
    }

    @Test
    void unwovenOverride_isNotServed_andBlocksBeforeItsStep() throws Exception {
        Checkout<String> other = unwoven();
        assertThatThrownBy(() -> Engines.register(other)).hasMessageContainingAll("Unwoven.refund", "not woven");
        script.code = () -> other.pay("a");
        assertThatThrownBy(this::run).hasMessageContainingAll("blocked", "Unwoven.refund", "not woven");
        assertThat(other.calls).isEmpty();
    }

    @SuppressWarnings("unchecked")
    private Checkout<String> unwoven() throws Exception {
        Path source = Files.writeString(root.resolve("Unwoven.java"), """
                package dev.reknit.workflow;
                class Unwoven extends OverridesTest.Checkout<String> {
                    void refund(String order, java.util.Optional<String> payment) {}
                }
                """);
        Javac.compile(source, System.getProperty("java.class.path"));
        Class<?> type = MethodHandles.lookup()
                .defineClass(Files.readAllBytes(root.resolve("dev/reknit/workflow/Unwoven.class")));
        return (Checkout<String>) type.getDeclaredConstructor().newInstance();
    }
}
