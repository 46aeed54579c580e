package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.kt.Launcher.Call;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Pools of suspend functions replace a failed, hanging or wrong answer, and pass a cancellation on to their members.
 */
class SuspendPoolsTest extends CoroutineFixture {
    /** In the order of {@link Mirrors#pools}. */
    enum Pool {
        FAILOVER,
        TIMED,
        FASTEST,
        VOTE
    }

    private Call start(Pool pool, Answering... members) {
        return start(new Mirrors(List.of(members)).pools().get(pool.ordinal())::answer);
    }

    @ParameterizedTest
    @EnumSource
    void memberFails_othersAnswer(Pool pool) {
        for (String step : List.of("fail", "fail at once")) {
            Server server = new Server(step);
            assertThat(after(0, start(pool, server, new Server("name"), new Server("name"))))
                    .isEqualTo("Ada");
            assertThat(server.getAttempts()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void cancellation_reachesTheMembers_andCausesNoFailover(Pool pool) {
        List<Server> members = List.of(new Server("hang"), new Server("hang"), new Server("hang"));
        Call call = start(pool, members.toArray(Answering[]::new));
        call.cancel();
        assertThat(after(1_000, call)).isInstanceOf(CancellationException.class);
        assertThat(members)
                .filteredOn(each -> each.getAttempts() > 0)
                .hasSize(pool == Pool.VOTE ? 3 : 1)
                .allMatch(each -> each.getCancelled() == 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMED", "FASTEST"})
    void memberHangs_isCancelled(Pool pool) {
        Server server = new Server("hang");
        assertThat(after(500, start(pool, server, new Server("tea")))).isEqualTo("tea");
        assertThat(server.getCancelled()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "VOTE"})
    void wrongValue_isReplaced(Pool pool) {
        assertThat(after(0, start(pool, new Server("pending"), new Server("tea"), new Server("tea"))))
                .isEqualTo("tea");
    }
}
