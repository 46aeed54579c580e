package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An operator's actions. They change only the store; a process that serves the workflow does the rest. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Operations implements WorkflowsMXBean {
    /** The reason with which a run skips its pending retry delay. */
    static final String RETRY = "retry";

    private static final int ALL_RECORDS = Integer.MAX_VALUE;

    private final RunStore store;

    /** Creates them for a store, which the caller closes. */
    public Operations(RunStore store) {
        this.store = store;
    }

    @Override
    public List<Run> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        return store.list(name, state, afterName, afterKey, limit).stream()
                .map(Operations::view)
                .toList();
    }

    @Override
    public @Nullable History find(String name, String key) {
        StoredRun run = store.find(name, key);
        return run == null
                ? null
                : new History(
                        view(run),
                        store.history(run).stream().map(Operations::view).toList());
    }

    private static Run view(StoredRun run) {
        return new Run(
                run.name(),
                run.key(),
                run.version(),
                run.state(),
                run.created(),
                run.due(),
                run.cancelled(),
                run.reason());
    }

    private static Entry view(StoredRecord record) {
        return new Entry(
                record.position(),
                record.kind().name(),
                record.name(),
                record.time(),
                record.attempt(),
                record.error());
    }

    @Override
    public void retry(String name, String key) {
        StoredRun run = existing(name, key);
        int records = switch (run.state()) {
            case WAITING, BLOCKED -> ALL_RECORDS;
            case FAILED -> recordsBeforeFailure(run);
            default -> throw refusal(run, "Only a waiting, blocked or failed run can be retried.");
        };
        reset(run, RunState.WAITING, store.now(), RETRY, records);
    }

    /** Drops only the last step's failure: the body has handled any earlier one. */
    private int recordsBeforeFailure(StoredRun run) {
        List<StoredRecord> history = store.history(run);
        if (history.stream().anyMatch(each -> each.position() < 0)) {
            throw refusal(run, "Its steps were compensated, so it cannot continue. Delete it, and start a new run.");
        }
        List<StoredRecord> body = history.stream()
                .takeWhile(each -> each.kind() != Kind.UNDO && each.kind() != Kind.END)
                .toList();
        if (body.isEmpty() || body.get(body.size() - 1).kind() != Kind.FAILURE) {
            return body.size();
        }
        int failed = body.get(body.size() - 1).position();
        return (int) body.stream().takeWhile(each -> each.position() != failed).count();
    }

    @Override
    public void cancel(String name, String key) {
        StoredRun run = existing(name, key);
        if (!store.cancel(run)) {
            throw refusal(existing(name, key), "An ended run cannot be cancelled.");
        }
        if (run.state() == RunState.BLOCKED) {
            reset(run, RunState.WAITING, store.now(), "", ALL_RECORDS);
        }
    }

    @Override
    public void abandon(String name, String key) {
        StoredRun run = existing(name, key);
        if (run.state().hasEnded()) {
            throw refusal(run, "An ended run cannot be abandoned.");
        }
        reset(run, RunState.CANCELLED, store.now() + run.keep(), "abandoned without compensation", ALL_RECORDS);
    }

    @Override
    public void delete(String name, String key) {
        StoredRun run = existing(name, key);
        if (!store.delete(run)) {
            throw refusal(run, "Cancel or abandon it first.");
        }
    }

    @Override
    public boolean isPaused() {
        return store.isPaused();
    }

    @Override
    public void setPaused(boolean paused) {
        store.setPaused(paused);
    }

    private void reset(StoredRun run, RunState state, long due, String reason, int records) {
        if (!store.reset(run, state, due, reason, records)) {
            throw refusal(existing(run.name(), run.key()), "It changed during the action. Check it, and try again.");
        }
    }

    private StoredRun existing(String name, String key) {
        StoredRun run = store.find(name, key);
        if (run == null) {
            throw new IllegalStateException("There is no run " + name + " \"" + key + "\".");
        }
        return run;
    }

    private static IllegalStateException refusal(StoredRun run, String remedy) {
        return new IllegalStateException("Run " + run.name() + " \"" + run.key() + "\" is "
                + run.state().name().toLowerCase(Locale.ROOT) + ". " + remedy);
    }
}
