package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.Redundant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An atomic method times out because another thread has locked its object. Its alternates may then read values and
 * change other objects, but none may change the locked object.
 */
class LockedOutAlternatesTest {
    private final Account account = new Account();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    static class Backlog {
        private int size;

        @Checkpointed
        void add() {
            size++;
        }
    }

    static class Account {
        @Ephemeral
        private final Backlog backlog = new Backlog();

        private final List<String> lines = new ArrayList<>();
        private String owner = "ann";
        private int paid;
        private final AtomicInteger visits = new AtomicInteger();

        @Checkpointed
        void hold(Runnable meanwhile) {
            meanwhile.run();
        }

        String owner() {
            return owner;
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        @Redundant(alternates = "busy")
        static String close(Account account) {
            return "closed";
        }

        private static String busy(Account account) {
            return account.owner() + " is busy";
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        @Redundant(
                alternates = {"drop", "queue"},
                accept = "isGood")
        String payLater() {
            return "paid";
        }

        private String drop() {
            backlog.add();
            return "dropped";
        }

        private String queue() {
            backlog.add();
            return "ann is queued";
        }

        private boolean isGood(String result) {
            return result.startsWith(owner);
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        @Redundant(alternates = {"byField", "byLocal", "byLambda", "byInnerClass"})
        void pay() {}

        private void byField() {
            paid++;
        }

        private void byLocal() {
            List<String> local = lines;
            local.add("paid");
        }

        private void byLambda() {
            List.of(1).forEach(each -> paid += each);
        }

        private void byInnerClass() {
            Runnable payment = new Payment();
            payment.run();
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        @Fallback(fallbackMethod = "preview")
        String statement() {
            return "printed";
        }

        private String preview() {
            return "preview of " + lines.stream().sorted().toList();
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        @Redundant(alternates = "lastVisit")
        int visit() {
            return visits.incrementAndGet();
        }

        private int lastVisit() {
            return visits.get();
        }

        private class Payment implements Runnable {
            @Override
            public void run() {
                paid++;
            }
        }
    }

    @BeforeEach
    void lockOnAnotherThread() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        new Thread(() -> account.hold(() -> {
                    held.complete(null);
                    released.join();
                }))
                .start();
        held.join();
    }

    @AfterEach
    void release() {
        released.complete(null);
    }

    @Test
    void alternateThatReadsOnlyValues_answers() {
        assertThat(Account.close(account)).isEqualTo("ann is busy");
    }

    @Test
    void alternateThatReadsAnUntrackedPart_doesNotRun_andTheErrorNamesTheRemedy() {
        assertThatThrownBy(account::visit).cause().hasMessageContainingAll("lastVisit", "@Fallback");
    }

    @Test
    void fallbackThatIteratesOverState_answers() {
        assertThat(account.statement()).isEqualTo("preview of []");
    }

    @Test
    void alternatesThatChangeAnotherObject_answer_andOnlyTheAcceptedChangeStays() {
        assertThat(account.payLater()).isEqualTo("ann is queued");
        assertThat(account.backlog.size).isEqualTo(1);
    }

    @Test
    void alternatesThatChangeTheObject_doNotRun() {
        assertThatThrownBy(account::pay).isInstanceOf(AllInstancesFailedException.class);
        assertThat(account.paid).isZero();
        assertThat(account.lines).isEmpty();
    }
}
