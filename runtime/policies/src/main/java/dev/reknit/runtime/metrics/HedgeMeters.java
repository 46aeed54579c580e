package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.hedge.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class HedgeMeters {
    private final Counter hedged;
    private final Counter notHedged;
    private final Counter firstWon;
    private final Counter hedgeWon;

    /** The meters of a method. */
    public HedgeMeters(MeterSet set) {
        hedged = set.counter(Catalogue.HEDGE_CALLS, "true");
        notHedged = set.counter(Catalogue.HEDGE_CALLS, "false");
        firstWon = set.counter(Catalogue.HEDGE_WINS, "first");
        hedgeWon = set.counter(Catalogue.HEDGE_WINS, "hedge");
    }

    /** Returns the counter of attempts without a hedge. */
    public Counter notHedged() {
        return notHedged;
    }

    /** Counts an attempt without a hedge. */
    public void ended() {
        notHedged.increment();
    }

    /** Counts a hedged attempt by its winner. If both failed, the first counts as the winner. */
    public void ended(boolean byHedge) {
        hedged.increment();
        (byHedge ? hedgeWon : firstWon).increment();
    }
}
