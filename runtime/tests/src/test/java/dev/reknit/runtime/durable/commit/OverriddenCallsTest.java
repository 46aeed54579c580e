package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A {@code super} call is replayed as the same method, regardless of overrides. */
class OverriddenCallsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    @Checkpointed(name = "account")
    static class Account {
        private long cents;

        @Journaled
        @Retry
        void deposit(long amount) {
            cents += amount;
        }

        long cents() {
            return cents;
        }
    }

    @Checkpointed(name = "with fee")
    static class WithFee extends Account {
        @Override
        @Journaled
        void deposit(long amount) {
            super.deposit(amount - 5);
        }

        void refund(long amount) {
            super.deposit(amount);
        }

        @Checkpointed
        void refundGuarded(long amount) {
            super.deposit(amount);
        }

        @Journaled
        void refundJournaled(long amount) {
            super.deposit(amount);
        }

        LongConsumer refunds() {
            return super::deposit;
        }
    }

    static final class WithTax extends WithFee {
        @Override
        @Journaled(version = 2)
        void deposit(long amount) {
            super.deposit(amount - 20);
        }

        void depositFreeOfTax(long amount) {
            super.deposit(amount);
        }
    }

    /**
     * The ways to deposit 100 cents, each with the balance that results after the fee of 5 and the tax of 20, if any.
     */
    enum Call {
        OVERRIDE(75),
        ONE_UP(95),
        TWO_UP(100),
        IN_GUARDED_CALL(100),
        IN_JOURNALED_CALL(100),
        BY_REFERENCE(100);

        private final long right;

        Call(long right) {
            this.right = right;
        }

        Consumer<WithTax> action() {
            return switch (this) {
                case OVERRIDE -> account -> account.deposit(100);
                case ONE_UP -> account -> account.depositFreeOfTax(100);
                case TWO_UP -> account -> account.refund(100);
                case IN_GUARDED_CALL -> account -> account.refundGuarded(100);
                case IN_JOURNALED_CALL -> account -> account.refundJournaled(100);
                case BY_REFERENCE -> account -> account.refunds().accept(100);
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void superCall_isRecoveredAsAcknowledged(Call call) {
        SimulatedDisk disk = new SimulatedDisk();
        World before = new World(disk);
        WithTax account = new WithTax();
        call.action().accept(account);
        assertThat(account.cents()).isEqualTo(call.right);
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World world = new World(disk)) {
            assertThat(new WithTax().cents()).isEqualTo(call.right);
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Checkpointed(name = "register")
    static class Register<E> {
        private final List<E> entries = new ArrayList<>();

        @Journaled
        Object enter(E entry) {
            entries.add(entry);
            return entry;
        }

        List<E> entries() {
            return entries;
        }
    }

    static final class Names extends Register<String> {
        @Override
        @Journaled
        String enter(String name) {
            return (String) super.enter(name.trim());
        }

        void enterAsItIs(String name) {
            super.enter(name);
        }
    }

    @Test
    void overrideWithOtherTypes_needsNoSeparateName() {
        SimulatedDisk disk = new SimulatedDisk();
        World before = new World(disk);
        Names names = new Names();
        Register<String> register = names;
        names.enter(" ann ");
        register.enter(" bob ");
        names.enterAsItIs(" eve ");
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            assertThat(new Names().entries()).containsExactly("ann", "bob", " eve ");
        }
    }
}
