package dev.reknit.scenarios.durable;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import java.util.List;

/** Successive versions of the same durable class. */
final class Wallets {
    private Wallets() {}

    /** The first version, which deducts a fee of 2 %. */
    @Checkpointed(name = "wallet")
    static final class First {

        private long cents;

        @Journaled
        void journaled(long amount) {
            cents += net(amount);
        }

        @Atomic
        void atomic(long amount) {
            cents += net(amount);
        }

        private static long net(long amount) {
            return amount * 98 / 100;
        }

        long cents() {
            return cents;
        }
    }

    /** A later version, which deducts 3 % and rejects an amount that the first version accepted. */
    @Checkpointed(name = "wallet")
    @FormerNames("dev.reknit.scenarios.durable.Wallets$First")
    static final class Fixed {

        private long cents;

        @Journaled
        void journaled(long amount) {
            cents += net(amount);
        }

        @Atomic
        void atomic(long amount) {
            cents += net(amount);
        }

        private static long net(long amount) {
            if (amount < 0) {
                throw new IllegalArgumentException("negative");
            }
            return amount * 97 / 100;
        }

        long cents() {
            return cents;
        }
    }

    /**
     * A singleton that is recovered during class initialization, before the constant that its methods read is assigned.
     */
    @Checkpointed(name = "wallet")
    @FormerNames("dev.reknit.scenarios.durable.Wallets$First")
    static final class Singleton {
        static final Singleton INSTANCE = new Singleton();
        private static final List<Integer> PERCENT = List.of(98);

        private long cents;

        @Journaled
        void journaled(long amount) {
            cents += net(amount);
        }

        @Atomic
        void atomic(long amount) {
            cents += net(amount);
        }

        private static long net(long amount) {
            return amount * PERCENT.get(0) / 100;
        }

        long cents() {
            return cents;
        }
    }
}
