package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The contract of every {@link RunStore}. */
abstract class RunStoreContract {
    static final Set<String> SERVED = Set.of("order#1");
    static final long NEVER = Long.MAX_VALUE / 2;

    RunStore store;

    static StoredRecord record(int index) {
        return new StoredRecord(index, -index, StoredRecord.Kind.RESULT, "step", 7, 2, "error", new byte[] {0, -1, 42});
    }

    StoredRun begin(String key, RunState state) {
        return store.begin(
                new StoredRun("order", key, UUID.randomUUID(), 1, state, 5, 6, 7, 1, 0, false, ""), record(0));
    }

    @Test
    void secondBegin_returnsTheFirstRunWithItsHistory() {
        StoredRun run = begin("a", RunState.RUNNING);
        assertThat(store.record(run, record(1), RunState.RUNNING)).isFalse();
        assertThat(begin("a", RunState.RUNNING)).isEqualTo(run);
        store.release(run, RunState.DONE, NEVER, "", record(2));
        assertThat(store.history(run)).usingRecursiveComparison().isEqualTo(List.of(record(0), record(1), record(2)));
        assertThat(store.cancel(run)).isFalse();
    }

    @Test
    void claim_takesOnlyFreeDueAndServedRuns() {
        begin("owned", RunState.RUNNING);
        begin("due", RunState.WAITING);
        store.release(begin("later", RunState.RUNNING), RunState.WAITING, NEVER, "", null);
        store.release(begin("blocked", RunState.RUNNING), RunState.BLOCKED, 0, "why", null);
        assertThat(store.claim(Set.of("order#2"), 9, true)).isEmpty();
        store.setPaused(true);
        assertThat(store.isPaused()).isTrue();
        assertThat(store.claim(SERVED, 9, true)).isEmpty();
        store.setPaused(false);
        assertThat(store.claim(SERVED, 9, true))
                .singleElement()
                .extracting(StoredRun::key, StoredRun::state, StoredRun::epoch, StoredRun::claims)
                .containsExactly("due", RunState.RUNNING, 2L, 1);
        assertThat(store.claim("order", "due")).isNull();
    }

    @Test
    void reset_cutsTheHistoryAndFencesTheOwner() {
        StoredRun run = begin("a", RunState.RUNNING);
        store.record(run, record(1), RunState.RUNNING);
        assertThat(store.reset(run, RunState.WAITING, 0, "retry", 1)).isTrue();
        assertThat(store.claim("order", "a").reason()).isEqualTo("retry");
        assertThat(store.reset(run, RunState.WAITING, 0, "", 0)).isFalse();
        assertThatThrownBy(() -> store.record(run, record(1), RunState.RUNNING)).isInstanceOf(FencedException.class);
        assertThatThrownBy(() -> store.release(run, RunState.DONE, 0, "", record(1)))
                .isInstanceOf(FencedException.class);
        assertThat(store.history(run)).hasSize(1);
    }

    @Test
    void cancel_endsPresentAndFutureWaits() {
        StoredRun run = begin("a", RunState.RUNNING);
        assertThat(store.cancel(run)).isTrue();
        assertThat(store.record(run, record(1), RunState.RUNNING)).isTrue();
        store.release(run, RunState.WAITING, NEVER, "", null);
        StoredRun sleeper = begin("b", RunState.RUNNING);
        store.release(sleeper, RunState.WAITING, NEVER, "", null);
        store.cancel(sleeper);
        assertThat(store.claim(SERVED, 9, true)).hasSize(2).allMatch(StoredRun::cancelled);
    }

    @Test
    void purge_deletesExpiredRunsInBatches() {
        StoredRun active = begin("active", RunState.RUNNING);
        StoredRun kept = begin("kept", RunState.RUNNING);
        store.release(kept, RunState.DONE, NEVER, "", null);
        List<StoredRun> expired = Stream.of("a", "b", "c")
                .map(key -> begin(key, RunState.RUNNING))
                .toList();
        expired.forEach(each -> store.release(each, RunState.FAILED, 0, "", null));
        assertThat(store.counts()).contains(new RunStore.Count("order", 1, RunState.FAILED, 3, 0));
        assertThat(store.list("order", RunState.FAILED, "order", "a", 1))
                .extracting(StoredRun::key)
                .containsExactly("b");
        assertThat(List.of(store.purge(2), store.purge(2), store.purge(2))).containsExactly(2, 1, 0);
        assertThat(expired).allMatch(each -> store.history(each).isEmpty());
        assertThat(store.delete(active)).isFalse();
        assertThat(store.delete(kept)).isTrue();
        assertThat(store.list(null, null, "", "", 9)).containsExactly(active);
    }

    @Test
    void deletedRuns_doNotShortenABatchOfThePurge() {
        for (int i = 0; i < 30; i++) {
            StoredRun run = begin("k" + i, RunState.RUNNING);
            store.release(run, RunState.DONE, i, "", null);
            if (i % 3 == 0) {
                store.delete(run);
            }
        }
        assertThat(List.of(store.purge(8), store.purge(8), store.purge(8))).containsExactly(8, 8, 4);
    }

    /** Starts a run whose owners have died several times. */
    protected void beginSuspect(String key, long due) {
        store.begin(
                new StoredRun(
                        "order",
                        key,
                        UUID.randomUUID(),
                        1,
                        RunState.WAITING,
                        0,
                        due,
                        7,
                        1,
                        StoredRun.SUSPECT_CLAIMS,
                        false,
                        ""),
                record(0));
    }

    @Test
    void claim_takesOneSuspectAtMost() {
        beginSuspect("first", 1);
        beginSuspect("second", 2);
        begin("a", RunState.WAITING);
        assertThat(store.claim(SERVED, 1, false)).extracting(StoredRun::key).containsExactly("a");
        begin("b", RunState.WAITING);
        assertThat(store.claim(SERVED, 9, true)).extracting(StoredRun::key).containsExactlyInAnyOrder("first", "b");
        assertThat(store.claim(SERVED, 9, true)).extracting(StoredRun::key).containsExactly("second");
    }
}
