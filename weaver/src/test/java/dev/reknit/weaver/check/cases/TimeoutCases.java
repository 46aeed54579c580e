package dev.reknit.weaver.check.cases;

import dev.reknit.Checkpointed;
import dev.reknit.Hedge;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;

/** Right and wrong uses of {@link Timeout}. */
final class TimeoutCases {
    private TimeoutCases() {}

    static class Ranges {
        @Timeout
        void defaults() {}

        @Timeout(value = 250, unit = ChronoUnit.MICROS)
        void written() {}

        @Timeout(0)
        void none() {}

        @Timeout(Long.MAX_VALUE)
        void longest() {}

        @Timeout(-1)
        @Expect("error: @Timeout.value = -1: is out of range; allowed: 0 (no limit) or more")
        void negative() {}

        @Timeout(value = 0, unit = ChronoUnit.SECONDS, mode = TimeoutMode.ABANDON)
        @Expect("warning: @Timeout.value = 0: means that there is no limit, so these have no effect: mode,"
                + " unit; set a limit, or remove @Timeout")
        void noneAtLength() {}

        @Timeout(unit = ChronoUnit.SECONDS)
        @Expect("error: @Timeout.unit = SECONDS: is the unit of the default value = 1000; write value as well")
        void unitAlone() {}
    }

    static class Abandoned {
        @Timeout(mode = TimeoutMode.ABANDON)
        void fine() {}

        @Timeout(mode = TimeoutMode.ABANDON)
        @Expect("warning: @Timeout.mode = ABANDON: has no effect on a method that returns a stage, whose"
                + " caller never waits; remove it")
        CompletionStage<String> stage() {
            return new CompletableFuture<>();
        }

        @Timeout(mode = TimeoutMode.DETACH)
        CompletionStage<String> stageLeftAlone() {
            return new CompletableFuture<>();
        }

        @Timeout(mode = TimeoutMode.DETACH)
        @Expect("error: @Timeout.mode = DETACH: cannot be combined with synchronized: the attempt runs on"
                + " another thread, which waits forever for a monitor that the caller holds, and keeps it"
                + " when abandoned; lock what must be exclusive inside the method, or use INTERRUPT")
        synchronized void exclusiveAndDetached() {}

        @Timeout(mode = TimeoutMode.ABANDON)
        @Checkpointed
        @Expect("error: @Timeout.mode = ABANDON: cannot be combined with @Checkpointed: the abandoned"
                + " attempt would keep changing the state that is being restored; use INTERRUPT")
        void checkpointed() {}

        @Timeout(mode = TimeoutMode.ABANDON)
        @Expect("error: @Timeout.mode = ABANDON: cannot be combined with synchronized: the attempt runs on"
                + " another thread, which waits forever for a monitor that the caller holds, and keeps it"
                + " when abandoned; lock what must be exclusive inside the method, or use INTERRUPT")
        synchronized void exclusive() {}
    }

    static class InTransactions {
        @Timeout(mode = TimeoutMode.DETACH)
        @Transactional
        @Expect("error: @Timeout.mode = DETACH: runs the attempt on another thread, outside the"
                + " transaction of @Transactional: its writes are not rolled back when the call fails; use"
                + " INTERRUPT, or begin the transaction inside the method")
        void saves() {}

        @Timeout(mode = TimeoutMode.ABANDON)
        @Transactional(TxType.NEVER)
        void reads() {}

        @Timeout
        @Transactional
        void interrupted() {}
    }

    static class Channels {
        private final FileChannel file;
        private long position;

        Channels(FileChannel file) {
            this.file = file;
        }

        @Timeout
        @Expect("warning: @Timeout: interrupts the thread when the time is up, which closes the channel in file for all"
                + " who use it; write mode = DETACH, or open a channel for each call")
        int reads(ByteBuffer into) throws IOException {
            return file.read(into, position);
        }

        @Timeout(mode = TimeoutMode.DETACH)
        int leftAlone(ByteBuffer into) throws IOException {
            return file.read(into, position);
        }

        @Timeout
        int ofItsOwn(Path path, ByteBuffer into) throws IOException {
            try (FileChannel own = FileChannel.open(path)) {
                return own.read(into, position);
            }
        }

        @Hedge
        @Expect("warning: @Hedge: interrupts the slower attempt, which closes the channel in file for all who use it;"
                + " open a channel for each call")
        int twice() throws IOException {
            ByteBuffer into = ByteBuffer.allocate(1);
            return file.read(into, position);
        }
    }

    static class Interrupted {
        @Timeout
        @Checkpointed
        void checkpointed() {}

        @Timeout
        synchronized void exclusive() {}
    }

    @Timeout(-2)
    @Expect("error: @Timeout.value = -2: is out of range; allowed: 0 (no limit) or more")
    static class OnClass {
        void first() {}
    }

    @Timeout(mode = TimeoutMode.ABANDON)
    static class AbandonedByClass {
        void fine() {}

        @Expect("error: @Timeout.mode = ABANDON: cannot be combined with synchronized: the attempt runs on"
                + " another thread, which waits forever for a monitor that the caller holds, and keeps it"
                + " when abandoned; lock what must be exclusive inside the method, or use INTERRUPT")
        synchronized void exclusive() {}
    }

    static class Executors {
        @Timeout(mode = TimeoutMode.ABANDON, executor = ForkJoinPool.class)
        void right() {}

        @Timeout(executor = ForkJoinPool.class)
        @Expect(
                "warning: @Timeout.executor = java.util.concurrent.ForkJoinPool: has no effect unless a blocking method has mode = ABANDON or DETACH; set the mode, or remove it")
        void onCallersThread() {}
    }

    static class Streams {
        @Timeout(betweenElements = 100)
        @Expect("error: @Timeout.betweenElements = 100: cannot see the elements of this result;"
                + " return a publisher such as Flux, or remove it")
        void noStream() {}
    }
}
