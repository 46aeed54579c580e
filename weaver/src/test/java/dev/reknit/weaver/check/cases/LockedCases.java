package dev.reknit.weaver.check.cases;

import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Right and wrong uses of {@link Locked} and {@link LeaderOnly}. */
final class LockedCases {
    private LockedCases() {}

    static class Right {
        @Locked("report")
        static int plain() {
            return 1;
        }

        @Locked(value = "report", maxWait = 0, maxWaitUnit = ChronoUnit.MILLIS)
        CompletionStage<String> all() {
            return new CompletableFuture<>();
        }

        @LeaderOnly("cleaner")
        void clean() {}
    }

    static class Wrong {
        @Locked("")
        @Expect("error: @Locked.value = \"\": is out of range; allowed: a name of 1 to 200 characters")
        void nameless() {}

        @Locked(value = "report", maxWait = -1)
        @Expect("error: @Locked.maxWait = -1: is out of range; allowed: 0 or more")
        void negative() {}

        @Locked(value = "report", minHold = -1)
        @Expect("error: @Locked.minHold = -1: is out of range; allowed: 0 or more")
        void minHold() {}

        @LeaderOnly(value = "report", minHold = -1)
        @Expect("error: @LeaderOnly.minHold = -1: is out of range; allowed: 0 or more")
        void minHoldOfLeader() {}

        @Locked(value = "report", maxWaitUnit = ChronoUnit.MILLIS)
        @Expect("error: @Locked.maxWaitUnit = MILLIS: is the unit of the default maxWait = 10; write maxWait as well")
        void unit() {}

        @LeaderOnly(" ")
        @Expect("error: @LeaderOnly.value = \" \": is out of range; allowed: a name of 1 to 200 characters")
        void nobody() {}

        @LeaderOnly("cleaner")
        @Expect("error: @LeaderOnly: is for methods without a result, since calls are skipped unless this"
                + " process is the leader; make it void, and wait for any asynchronous work in the method. With"
                + " @Locked, every process would run it in turn")
        int count() {
            return 1;
        }
    }
}
