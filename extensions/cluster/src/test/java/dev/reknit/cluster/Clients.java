package dev.reknit.cluster;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Two clients for each member, which add to one number and read it during a fault. */
final class Clients {
    /** The maximum number of calls of one client. */
    private static final int MAX_CALLS = 60;

    private final History history = new History();
    private final AtomicInteger amounts = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private final List<String> names;
    private final Through members;
    private final boolean removes;
    private final int maxPauseMillis;
    private volatile boolean over;

    /** Adds an amount through a member, or reads if it is 0; returns the sum. */
    interface Through {
        int ask(String member, int amount);
    }

    Clients(List<String> names, Through members) {
        this(names, false, 120, members);
    }

    /** With {@code removes}, some writes are {@link History#REMOVE}. Longer pauses spread the calls over a long fault. */
    Clients(List<String> names, boolean removes, int maxPauseMillis, Through members) {
        this.removes = removes;
        this.maxPauseMillis = maxPauseMillis;
        this.names = names;
        this.members = members;
        for (String each : names) {
            running.add(Waiting.beside(() -> ask(each, true)));
            running.add(Waiting.beside(() -> ask(each, false)));
        }
    }

    private void ask(String member, boolean writer) {
        boolean writes = writer;
        for (int i = 0; i < MAX_CALLS && !over; i++) {
            int number = amounts.incrementAndGet();
            int amount = removes && number % 7 == 0 ? History.REMOVE : number;
            long began = history.moment();
            try {
                if (writes) {
                    history.add(amount, () -> members.ask(member, amount));
                } else {
                    history.get(() -> members.ask(member, 0));
                }
            } catch (NoQuorumException notMade) {
                refused.incrementAndGet();
            } catch (OutcomeUnknownException unknown) {
                history.unanswered(amount, began);
                unanswered.incrementAndGet();
                writes = false;
            } catch (Exception wrong) {
                throw new AssertionError(wrong);
            }
            Waiting.pass(ThreadLocalRandom.current().nextInt(maxPauseMillis));
        }
    }

    /** Stops the clients once each member responds again, and returns their history. */
    History end() throws Exception {
        readAll();
        over = true;
        running.forEach(CompletableFuture::join);
        readAll();
        return history;
    }

    private void readAll() throws Exception {
        for (String each : names) {
            Waiting.answered(() -> history.get(() -> members.ask(each, 0)));
        }
    }

    int refused() {
        return refused.get();
    }

    int unanswered() {
        return unanswered.get();
    }
}
