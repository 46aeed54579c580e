package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.kt.Launcher.Call;
import dev.reknit.LockedException;
import dev.reknit.runtime.Reknit;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.Dispatchers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Cancellation races with attempts on real threads. The assertions hold for every interleaving. */
class SuspendRacesTest {
    private static final String LOCKS = "reknit.locks.type";

    @BeforeAll
    static void lockOnThisMachine() {
        Reknit.configuration().set(LOCKS, "folder");
    }

    @AfterAll
    static void removeTheSetting() {
        Reknit.configuration().remove(LOCKS);
    }

    @Test
    void everyCallEnds_andNoPermitIsLostOrShared() throws Exception {
        Exclusive exclusive = new Exclusive();
        for (CoroutineContext context :
                List.of(Dispatchers.getIO(), Dispatchers.getUnconfined(), EmptyCoroutineContext.INSTANCE)) {
            Launcher launcher = new Launcher(context);
            for (int round = Boolean.getBoolean("reknit.slow") ? 3_000 : 20; round > 0; round--) {
                Call cancelled = launcher.start(next -> exclusive.call(new Server("fail", "hang"), next));
                Call raced = launcher.start(next -> exclusive.call(new Server("tea"), next));
                Call other = launcher.start(next -> exclusive.call(new Server("fail", "name"), next));
                for (int spins = round % 20; spins > 0; spins--) {
                    Thread.yield();
                }
                cancelled.cancel();
                raced.cancel();

                assertThat(outcome(cancelled)).isInstanceOf(CancellationException.class);
                assertThat(outcome(raced)).matches(each -> each.equals("tea") || each instanceof CancellationException);
                assertThat(outcome(other)).isEqualTo("Ada");
            }
        }
        assertThat(exclusive.getOverlaps()).hasValue(0);
    }

    @Test
    void unconfinedCoroutine_takesNeitherLockNorDeadlineFromTheAttemptThatResumesIt() throws Exception {
        Holder holder = new Holder();
        Server server = new Server("open");
        Launcher unconfined = new Launcher(Dispatchers.getUnconfined());
        Call locked = unconfined.startWhenOpen(server, next -> holder.call(any -> "entered", next));
        Call untimed = unconfined.startWhenOpen(server, next -> new Offers().plain(new Server("deadline"), next));
        Call holding = new Launcher(Dispatchers.getIO()).start(next -> holder.call(server::answer, next));

        assertThat(outcome(locked)).isInstanceOf(LockedException.class);
        assertThat(outcome(untimed)).isEqualTo("none");
        holding.cancel();
        assertThat(outcome(holding)).isInstanceOf(CancellationException.class);

        Call nested = unconfined.start(next -> holder.call(inner -> holder.call(any -> "entered", inner), next));
        assertThat(outcome(nested)).isEqualTo("entered");
    }

    private static Object outcome(Call call) throws Exception {
        return call.getOutcome().get(1, TimeUnit.MINUTES);
    }
}
