package dev.reknit.samples.mirrorsync;

import dev.reknit.samples.mirrorsync.server.Fault;
import dev.reknit.samples.mirrorsync.server.Ledger;
import dev.reknit.samples.mirrorsync.server.Level;
import java.time.Duration;
import java.util.List;

/**
 * The result of a run.
 *
 * @param mirrors the names of the mirrors
 * @param seed the seed of the fault plan
 * @param level how many faults were asked for
 * @param done the faults that the mirrors injected
 * @param noticed the faults that the client observed
 * @param counts the actions that Reknit took
 * @param files how many files were to be copied
 * @param bytes how many bytes they have
 * @param took from the first request to the last file
 * @param problems what is wrong; empty if all is well
 */
record Outcome(
        List<String> mirrors,
        long seed,
        Level level,
        Ledger done,
        Ledger noticed,
        Tally.Counts counts,
        int files,
        long bytes,
        Duration took,
        List<String> problems) {

    /** Whether the client must observe this kind of fault as often as it was injected. */
    static boolean isComparable(Fault fault) {
        return fault != Fault.DIE && fault != Fault.REFUSE;
    }

    /** Returns how often the client must have observed a fault. It sees a mirror's death as a connection reset. */
    int due(String mirror, Fault fault) {
        int deaths = fault == Fault.RESET ? done.count(mirror, Fault.DIE) : 0;
        return done.count(mirror, fault) + deaths;
    }
}
