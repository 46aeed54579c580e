package dev.reknit.weaver.check.cases;

import dev.reknit.Checkpointed;
import dev.reknit.Hedge;
import dev.reknit.TimeoutMode;
import jakarta.transaction.Transactional;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;

/** Right and wrong uses of {@link Hedge}. */
final class HedgeCases {
    private HedgeCases() {}

    static class Right {
        @Hedge
        void plain() {}

        @Hedge(
                delay = 2,
                delayUnit = ChronoUnit.SECONDS,
                quantile = 0.9,
                budget = "any",
                budgetRatio = 0,
                budgetFloor = 1)
        CompletionStage<String> all() {
            return new CompletableFuture<>();
        }
    }

    static class Wrong {
        @Hedge(delay = -1)
        @Expect("error: @Hedge.delay = -1: is out of range; allowed: 0 or more")
        void delay() {}

        @Hedge(quantile = 1)
        @Expect("error: @Hedge.quantile = 1.0: is out of range; allowed: 0 (off) or more, less than 1")
        void quantile() {}

        @Hedge(budget = "any", budgetRatio = -0.1)
        @Expect("error: @Hedge.budgetRatio = -0.1: is out of range; allowed: 0 to 1")
        void ratio() {}

        @Hedge(budget = "any", budgetFloor = -1)
        @Expect("error: @Hedge.budgetFloor = -1.0: is out of range; allowed: 0 or more, finite")
        void floor() {}

        @Hedge(budgetFloor = 1)
        @Expect("warning: @Hedge.budgetFloor = 1.0: has no effect without a budget; name one, such as"
                + " budget = \"inventory\"")
        void unnamed() {}

        @Hedge(delayUnit = ChronoUnit.SECONDS)
        @Expect("error: @Hedge.delayUnit = SECONDS: is the unit of the default delay = 100; write delay as well")
        void unit() {}

        @Hedge
        @Checkpointed
        @Expect("error: @Hedge: cannot be combined with @Checkpointed: attempts on one object exclude each"
                + " other, so the second would only begin when the first has ended; remove one of the two")
        void restored() {}

        @Hedge
        @Expect("error: @Hedge: cannot be combined with synchronized: the second attempt would only begin"
                + " when the first has ended; lock what must be exclusive inside the method")
        synchronized void exclusive() {}
    }

    /** Begins a transaction, as another annotation that says so. */
    @Transactional
    @Retention(RetentionPolicy.RUNTIME)
    @interface Writes {}

    @Writes
    interface Store {}

    static class InTransactions implements Store {
        @Hedge
        @Expect("error: @Hedge: runs its second attempt on another thread, outside the transaction of"
                + " @Transactional: its writes are not rolled back when the call fails; begin the"
                + " transaction inside the method")
        void saves() {}

        @Hedge
        @Expect("error: @Hedge: runs its second attempt on another thread, outside the transaction of"
                + " @Transactional: its writes are not rolled back when the call fails; begin the"
                + " transaction inside the method")
        CompletionStage<String> savesLater() {
            return new CompletableFuture<>();
        }
    }

    static class Threads {
        @Hedge(mode = TimeoutMode.ABANDON, executor = ForkJoinPool.class)
        void right() {}

        @Hedge(mode = TimeoutMode.ABANDON)
        @Expect(
                "warning: @Hedge.mode = ABANDON: has no effect on a method that returns a stage, whose caller never waits; remove it")
        CompletionStage<String> mode() {
            return new CompletableFuture<>();
        }

        @Hedge(mode = TimeoutMode.DETACH, executor = ForkJoinPool.class)
        @Expect(
                "warning: @Hedge.executor = java.util.concurrent.ForkJoinPool: has no effect on a method that returns a stage, whose caller never waits; remove it")
        CompletionStage<String> executor() {
            return new CompletableFuture<>();
        }
    }
}
