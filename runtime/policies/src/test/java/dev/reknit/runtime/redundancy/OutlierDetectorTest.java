package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.redundancy.OutlierDetector.Ejection;
import dev.reknit.runtime.view.PoolView.State;
import org.junit.jupiter.api.Test;

/**
 * When {@link OutlierDetector} ejects and readmits the instances of a pool.
 *
 * <p>Unless a test has other settings, three consecutive failures eject an instance for 100 ns, repeated ejections last
 * up to 250 ns, and half of the group may be ejected. The first call after an ejection is a <i>trial</i>.
 */
class OutlierDetectorTest {
    private static final Object A = "a";
    private static final Object B = "b";
    private static final Object C = "c";
    private static final Object D = "d";
    private static final Object[] TWO = {A, B};
    private static final Object[] FOUR = {A, B, C, D};

    private final OutlierDetector health = new OutlierDetector(new HealthSettings(3, 100, 250, 50, 0));

    @Test
    void nothingFailed_isCleanAndTakesTheFirst() {
        assertThat(health.clean()).isTrue();
        assertThat(first(TWO, 0)).isEqualTo(0);
        assertThat(health.succeeded(A)).isFalse();
    }

    @Test
    void fewerFailuresThanTheThreshold_staysInUse() {
        assertThat(health.failed(A, TWO, 0, 0)).isNull();
        assertThat(health.failed(A, TWO, 0, 0)).isNull();
        assertThat(first(TWO, 0)).isEqualTo(0);
        assertThat(health.clean()).isFalse();
    }

    @Test
    void successInBetween_resetsTheFailureCount() {
        health.failed(A, TWO, 0, 0);
        health.failed(A, TWO, 0, 0);
        assertThat(health.succeeded(A)).isFalse();
        assertThat(health.clean()).isTrue();
        health.failed(A, TWO, 0, 0);
        assertThat(health.failed(A, TWO, 0, 0)).isNull();
    }

    @Test
    void thresholdReached_isSkippedForTheEjectionTime() {
        assertThat(eject(A, TWO, 10)).isEqualTo(new Ejection(3, 100, 1));
        assertThat(first(TWO, 10)).isEqualTo(1);
        assertThat(first(TWO, 109)).isEqualTo(1);
        assertThat(first(TWO, 110)).isEqualTo(0);
    }

    @Test
    void failureOfAnEarlierCall_doesNotProlongTheEjection() {
        eject(A, TWO, 0);
        assertThat(health.failed(A, TWO, 50, 0)).isNull();
        assertThat(first(TWO, 100)).isEqualTo(0);
    }

    @Test
    void instanceOnTrial_getsNoOtherCalls() {
        eject(A, TWO, 0);
        assertThat(first(TWO, 100)).isEqualTo(0);
        assertThat(first(TWO, 100)).isEqualTo(1);
    }

    @Test
    void trialSucceeds_readmitsTheInstanceAndClearsItsHistory() {
        eject(A, TWO, 0);
        first(TWO, 100);
        assertThat(health.succeeded(A)).isTrue();
        assertThat(health.clean()).isTrue();
        assertThat(eject(A, TWO, 100)).isEqualTo(new Ejection(3, 100, 1));
    }

    @Test
    void trialsFail_eachEjectionLastsLongerUpToTheMaximum() {
        eject(A, TWO, 0);
        first(TWO, 100);
        assertThat(health.failed(A, TWO, 100, 0)).isEqualTo(new Ejection(4, 200, 1));
        assertThat(first(TWO, 299)).isEqualTo(1);
        assertThat(first(TWO, 300)).isEqualTo(0);
        assertThat(health.failed(A, TWO, 300, 0)).isEqualTo(new Ejection(5, 250, 1));
        assertThat(first(TWO, 549)).isEqualTo(1);
        assertThat(first(TWO, 550)).isEqualTo(0);
    }

    @Test
    void trialUndecided_isHandedToTheNextCall() {
        eject(A, TWO, 0);
        first(TWO, 100);
        health.undecided(A, 105);
        assertThat(first(TWO, 105)).isEqualTo(0);
    }

    @Test
    void undecidedWhileEjected_changesNothing() {
        eject(A, TWO, 0);
        health.undecided(A, 50);
        assertThat(first(TWO, 50)).isEqualTo(1);
    }

    @Test
    void trialNeverEnds_expiresAfterTheEjectionTime() {
        eject(A, TWO, 0);
        first(TWO, 100);
        assertThat(first(TWO, 199)).isEqualTo(1);
        assertThat(first(TWO, 200)).isEqualTo(0);
    }

    @Test
    void ejectionQuotaExhausted_instanceStaysInUseUntilItIsFree() {
        eject(A, TWO, 0);
        assertThat(eject(B, TWO, 0)).isNull();
        assertThat(first(TWO, 50)).isEqualTo(1);
        health.succeeded(A);
        assertThat(health.failed(B, TWO, 60, 0)).isEqualTo(new Ejection(4, 100, 1));
    }

    @Test
    void ejectionQuotaUsedByAnother_trialDoesNotBlockOtherCalls() {
        eject(A, TWO, 0);
        eject(B, TWO, 0);
        assertThat(health.failed(B, TWO, 100, 0)).isNotNull();
        assertThat(first(TWO, 100)).isEqualTo(0);
        assertThat(first(TWO, 100)).isEqualTo(0);
    }

    @Test
    void ejectionQuota_isRoundedDown() {
        Object[] three = {A, B, C};
        assertThat(eject(A, three, 0)).isEqualTo(new Ejection(3, 100, 2));
        assertThat(eject(B, three, 0)).isNull();
        assertThat(new HealthSettings(1, 1, 1, 33, 0).share(3)).isZero();
        assertThat(new HealthSettings(1, 1, 1, 100, 0).share(3)).isEqualTo(3);
    }

    @Test
    void groupShrinks_instanceClosestToReadmissionReturnsEarly() {
        eject(A, FOUR, 20);
        eject(B, FOUR, 10);
        Object[] left = {A, B};
        assertThat(first(left, 30)).isEqualTo(1);
    }

    @Test
    void allEjected_areStillTried() {
        OutlierDetector whole = new OutlierDetector(new HealthSettings(1, 100, 100, 100, 0));
        whole.failed(A, TWO, 0, 0);
        whole.failed(B, TWO, 0, 0);
        boolean[] tried = {false, false};
        assertThat(choose(whole, TWO, tried, 0, 50)).isEqualTo(0);
        tried[0] = true;
        assertThat(choose(whole, TWO, tried, 0, 50)).isEqualTo(1);
        tried[1] = true;
        assertThat(choose(whole, TWO, tried, 0, 50)).isEqualTo(-1);
    }

    @Test
    void othersTried_anEjectedOneIsTheLastResort() {
        eject(A, TWO, 0);
        assertThat(choose(health, TWO, new boolean[] {false, true}, 0, 50)).isEqualTo(0);
    }

    @Test
    void ejectionDisabled_onlyCountsFailures() {
        OutlierDetector never = new OutlierDetector(new HealthSettings(0, 100, 100, 100, 0));
        assertThat(eject(A, TWO, 0, never)).isNull();
        assertThat(never.view(A, "a", 0).state()).isEqualTo(State.IN_USE);
        assertThat(never.view(A, "a", 0).failures()).isEqualTo(3);
    }

    @Test
    void instanceLeavesTheGroup_isForgotten() {
        eject(A, TWO, 0);
        first(new Object[] {B}, 10);
        assertThat(health.clean()).isTrue();
        assertThat(first(TWO, 10)).isEqualTo(0);
    }

    @Test
    @SuppressWarnings("StringOperationCanBeSimplified")
    void equalInstances_areDistinguished() {
        Object[] equal = {new String("x"), new String("x")};
        eject(equal[0], equal, 0);
        assertThat(first(equal, 10)).isEqualTo(1);
    }

    @Test
    void roundRobin_spreadsEvenlyOverHealthyInstances() {
        eject(B, FOUR, 0);
        int[] calls = new int[4];
        for (int turn = 0; turn < 30; turn++) {
            calls[choose(health, FOUR, new boolean[4], turn, 10)]++;
        }
        assertThat(calls).containsExactly(10, 0, 10, 10);
        assertThat(choose(health, FOUR, new boolean[4], Integer.MIN_VALUE, 10)).isBetween(0, 3);
    }

    @Test
    void clockOverflows_ejectionStillEnds() {
        long late = Long.MAX_VALUE - 10;
        eject(A, TWO, late);
        assertThat(first(TWO, late + 99)).isEqualTo(1);
        assertThat(first(TWO, late + 100)).isEqualTo(0);
    }

    @Test
    void longestEjection_doesNotOverflow() {
        HealthSettings longest = new HealthSettings(1, Long.MAX_VALUE / 2, Long.MAX_VALUE, 50, 0);
        assertThat(longest.ejectionNanos(2)).isEqualTo(Long.MAX_VALUE - 1);
        assertThat(longest.ejectionNanos(3)).isEqualTo(Long.MAX_VALUE);
        OutlierDetector whole = new OutlierDetector(new HealthSettings(1, Long.MAX_VALUE, Long.MAX_VALUE, 50, 0));
        whole.failed(A, TWO, 1000, 0);
        assertThat(choose(whole, TWO, new boolean[2], 0, 1000)).isEqualTo(1);
        assertThat(choose(whole, TWO, new boolean[2], 0, 1_000_000_000)).isEqualTo(1);
    }

    /** Returns the index of the instance that a new call gets at a time. This may begin a trial. */
    private int first(Object[] group, long now) {
        return choose(health, group, new boolean[group.length], 0, now);
    }

    private Ejection eject(Object instance, Object[] group, long now) {
        return eject(instance, group, now, health);
    }

    private static Ejection eject(Object instance, Object[] group, long now, OutlierDetector health) {
        health.failed(instance, group, now, 0);
        health.failed(instance, group, now, 0);
        return health.failed(instance, group, now, 0);
    }

    /** Chooses among the candidates in round-robin order. */
    static int choose(OutlierDetector health, Object[] group, boolean[] tried, int turn, long now) {
        return health.choose(
                group,
                tried,
                new boolean[group.length],
                candidates -> candidates[Math.floorMod(turn, candidates.length)],
                now);
    }
}
