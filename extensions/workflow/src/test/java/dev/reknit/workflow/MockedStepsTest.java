package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.InOrder;
import org.mockito.MockMakers;

/** A stubbed step behaves as a recorded one. Mockito attaches its agent with another process. */
@Tag("integration")
@ReknitTest
class MockedStepsTest {
    private static final Duration DAY = Duration.ofDays(1);

    interface Payments {
        String charge(String order);
    }

    static class Bank implements Payments {
        int charges;

        @Step(undo = "refund")
        public String charge(String order) {
            return "p" + ++charges;
        }

        void refund(String order, Optional<String> payment) {}

        @Step(undo = "release")
        long reserve(double amount, String order, long cents, int... items) {
            return cents + items.length;
        }

        private void release(double amount, String order, long cents, int[] items, boolean returned) {
            charges = 1 / charges;
        }

        @Step
        List<String> items() {
            return List.of();
        }

        @Step
        String ship(String payment) throws IOException {
            return payment;
        }
    }

    interface Mailer {
        @Step
        void mail(String address);
    }

    /** A class without annotations that calls a step. */
    static final class Checkout {
        static String pay(Bank bank, String order) {
            return bank.charge(order);
        }

        private Checkout() {}
    }

    static class Shop {
        private final Bank bank;
        private final Mailer mailer;

        Shop(Bank bank, Mailer mailer) {
            this.bank = bank;
            this.mailer = mailer;
        }

        @Workflow(failOn = IOException.class)
        String place(@Key String order) throws IOException {
            String payment = bank.charge(order);
            long reserved = bank.reserve(1.5, order, 7, 1, 2);
            Workflows.sleep(DAY);
            return bank.ship(payment) + "/" + reserved;
        }

        @Workflow(failOn = {})
        String indirect(@Key String order) {
            String payment = Checkout.pay(bank, order);
            List.of("ann", "bob").forEach(mailer::mail);
            Workflows.sleep(DAY);
            return payment;
        }

        @Workflow(failOn = {})
        String nested(@Key String order) {
            String payment = charge(order);
            Workflows.sleep(DAY);
            return payment;
        }

        @Workflow(failOn = {})
        List<String> collect(@Key String order) {
            Payments payments = bank;
            List<String> items = bank.items();
            items.add(payments.charge(order));
            Workflows.sleep(DAY);
            return items;
        }

        @Workflow(failOn = {})
        String repeat(@Key String order, String earlier) {
            String payment = bank.charge(order);
            Workflows.sleep(DAY);
            if (earlier.isEmpty()) {
                Workflows.continueWith(() -> repeat(order, payment));
            }
            return earlier + payment;
        }

        @Step
        String charge(String order) {
            return bank.charge(order);
        }
    }

    private final Mailer mailer = mock();

    @BeforeEach
    void configure(@TempDir Path folder) {
        Reknit.configuration().set("reknit.store.default.folder", folder.toString());
    }

    private static Bank bank(String maker) throws IOException {
        Bank bank = mock(Bank.class, withSettings().mockMaker(maker));
        when(bank.charge("A")).thenReturn("p1", "p2");
        when(bank.reserve(1.5, "A", 7, 1, 2)).thenReturn(3L);
        when(bank.ship("p1")).thenReturn("shipped");
        return bank;
    }

    private Shop serve(Bank bank) {
        Shop shop = new Shop(bank, mailer);
        Workflows.serve(shop);
        return shop;
    }

    @ParameterizedTest
    @ValueSource(strings = {MockMakers.INLINE, MockMakers.SUBCLASS})
    void stub_isCalledOnce_andAReplayGetsItsResult(String maker) throws IOException {
        Bank bank = bank(maker);
        assertThat(serve(bank).place("A")).isEqualTo("shipped/3");
        verify(bank).charge("A");
        verify(bank).reserve(1.5, "A", 7, 1, 2);
        verify(bank).ship("p1");
        verifyNoMoreInteractions(bank);
    }

    @ParameterizedTest
    @ValueSource(strings = {MockMakers.INLINE, MockMakers.SUBCLASS})
    void stubbedStep_isCompensatedOnTheMock(String maker) throws IOException {
        Bank bank = bank(maker);
        when(bank.ship("p1")).thenThrow(new IOException("sold out"));
        assertThatThrownBy(() -> serve(bank).place("A")).hasMessage("sold out");
        InOrder order = inOrder(bank);
        order.verify(bank).ship("p1");
        order.verify(bank).refund("A", Optional.of("p1"));
    }

    @Test
    void cancellation_compensatesAStubbedStep(VirtualTime time) throws IOException {
        Bank bank = bank(MockMakers.INLINE);
        Shop shop = serve(bank);
        WorkflowRun run = Workflows.start(() -> shop.place("A"));
        time.advance(Duration.ofHours(1));
        run.cancel();
        time.advance(Duration.ofHours(1));
        assertThat(run.state()).isEqualTo(RunState.CANCELLED);
        verify(bank).charge("A");
        verify(bank).refund("A", Optional.of("p1"));
    }

    @Test
    void retry_repeatsOnlyTheStubThatHasFailed(VirtualTime time) throws IOException {
        Bank bank = bank(MockMakers.INLINE);
        when(bank.ship("p1")).thenThrow(new IllegalStateException("a bug")).thenReturn("shipped");
        Shop shop = serve(bank);
        WorkflowRun run = Workflows.start(() -> shop.place("A"));
        time.advance(DAY.plusHours(1));
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        run.retry();
        assertThat(run.await(DAY)).isEqualTo("shipped/3");
        verify(bank).charge("A");
        verify(bank, times(2)).ship("p1");
    }

    @Test
    void callsByAHelperClass_andByAMethodReference_areCovered() throws IOException {
        assertThat(serve(bank(MockMakers.INLINE)).indirect("A")).isEqualTo("p1");
        verify(mailer).mail("ann");
        verify(mailer).mail("bob");
    }

    @Test
    void stepBehindAPlainInterface_isCalledOnce_andAChangedResultIsReplayedAsItWas() throws IOException {
        Bank bank = bank(MockMakers.INLINE);
        when(bank.items()).thenAnswer(any -> new ArrayList<>(List.of("tea")));
        assertThat(serve(bank).collect("A")).containsExactly("tea", "p1");
    }

    @Test
    void continuation_callsTheStubAgain() throws IOException {
        assertThat(serve(bank(MockMakers.INLINE)).repeat("A", "")).isEqualTo("p1p2");
    }

    @Test
    void mockThatARealStepCalls_isCalledAsItIs() throws IOException {
        Bank bank = bank(MockMakers.INLINE);
        assertThat(serve(bank).nested("A")).isEqualTo("p1");
        verify(bank).charge("A");
    }

    @Test
    void realStepsOfASpy_areRecorded() throws IOException {
        assertThat(serve(spy(new Bank())).place("A")).isEqualTo("p1/9");
        assertThat(Workflows.find("Shop.place", "A").orElseThrow().progress().completedSteps())
                .containsExactly("charge", "reserve", "ship");
    }

    @Test
    void stubbedStepOfTheWorkflowsOwnClass_isCalledOnce() {
        Shop shop = spy(new Shop(new Bank(), mailer));
        doReturn("p7", "p8").when(shop).charge("A");
        Workflows.serve(shop);
        assertThat(shop.nested("A")).isEqualTo("p7");
        verify(shop).charge("A");
    }
}
