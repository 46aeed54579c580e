package dev.reknit.cluster.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Whether a member has caught up with the leader, or is stalled. The arguments of {@code sample} are three log indexes
 * (applied here, committed, applied by the leader) and the time. Lag and standstill are tolerated for 10 ns.
 */
class ProgressTest {
    private final Progress progress = new Progress(Duration.ofNanos(10));

    @Test
    void replayingMember_isNeitherCaughtUpNorStalled() {
        for (int time = 0; time < 50; time++) {
            progress.sample(time, 100, 100, time);
            assertThat(progress.isCaughtUp() || progress.isStalled()).isFalse();
        }
    }

    @Test
    void memberJustBehindABusyLeader_isCaughtUp_untilItLagsForLong() {
        progress.sample(95, 100, 100, 0);
        progress.sample(195, 200, 200, 1);
        progress.sample(196, 300, 300, 11);
        assertThat(progress.isCaughtUp()).isTrue();
        progress.sample(197, 400, 400, 12);
        assertThat(progress.isCaughtUp()).isFalse();
    }

    @Test
    void withoutLeader_isNotCaughtUp() {
        progress.sample(5, 5, 5, 0);
        progress.sample(5, 5, Progress.UNKNOWN, 1);
        assertThat(progress.isCaughtUp()).isFalse();
    }

    @Test
    void standstill_isAStallOnlyWhileEntriesWait() {
        progress.sample(5, 5, 5, 0);
        progress.sample(5, 5, 5, 100);
        progress.sample(5, 6, 6, 110);
        assertThat(progress.isStalled()).isFalse();
        progress.sample(5, 6, 6, 111);
        assertThat(progress.isStalled()).isTrue();
        progress.sample(6, 9, 9, 112);
        assertThat(progress.isStalled()).isFalse();
    }
}
