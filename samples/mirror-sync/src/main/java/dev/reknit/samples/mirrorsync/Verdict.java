package dev.reknit.samples.mirrorsync;

import dev.reknit.samples.mirrorsync.client.Index;
import dev.reknit.samples.mirrorsync.client.Manifest;
import dev.reknit.samples.mirrorsync.server.Fault;
import dev.reknit.samples.mirrorsync.server.Level;
import java.util.ArrayList;
import java.util.List;

/** Checks a run for problems other than wrong bytes: a missed rollback of the index, or faults that Reknit missed. */
final class Verdict {
    private Verdict() {}

    /** Compares the index with the manifest. */
    static List<String> ofIndex(Index index, Manifest manifest) {
        List<String> problems = new ArrayList<>();
        if (index.paths().size() != manifest.entries().size()) {
            problems.add("the index has " + index.paths().size() + " files, the manifest "
                    + manifest.entries().size());
        }
        if (index.bytes() != manifest.bytes()) {
            problems.add("the index counted " + index.bytes() + " bytes, the manifest has " + manifest.bytes()
                    + ": a failed batch was not taken back");
        }
        return problems;
    }

    /** Compares the injected faults with Reknit's events. */
    static List<String> ofEvents(Outcome run) {
        List<String> problems = new ArrayList<>();
        if (run.level() == Level.NONE) {
            return problems;
        }
        if (run.noticed().total() == 0) {
            problems.add(run.done().total() + " faults were injected and Reknit reported none: unless the classes are"
                    + " woven by the Maven plugin or by -javaagent:reknit-agent.jar, annotations do nothing");
        } else {
            unnoticed(run, problems);
            missing(run.counts(), problems);
        }
        return problems;
    }

    /**
     * Checks that the client observed every fault. On a slow machine it may time out before the fault occurs and
     * observe a stall instead, so each surplus stall excuses one unobserved fault.
     */
    private static void unnoticed(Outcome run, List<String> problems) {
        for (String mirror : run.mirrors()) {
            int timeouts = run.noticed().count(mirror, Fault.STALL) - run.due(mirror, Fault.STALL);
            List<String> gaps = new ArrayList<>();
            int unnoticed = 0;
            for (Fault fault : Fault.values()) {
                int due = run.due(mirror, fault);
                int noticed = run.noticed().count(mirror, fault);
                if (Outcome.isComparable(fault) && noticed < due) {
                    unnoticed += due - noticed;
                    gaps.add(mirror + " " + fault.told() + " " + due + " times, of which Reknit noticed " + noticed);
                }
            }
            if (unnoticed > Math.max(0, timeouts)) {
                problems.addAll(gaps);
            }
        }
    }

    /**
     * Reports each expected action of Reknit that did not occur. A plan with faults makes at least one file fail on all
     * mirrors, so each of these actions must have occurred.
     */
    private static void missing(Tally.Counts counts, List<String> problems) {
        missing("retry", counts.retries(), problems);
        missing("failover", counts.failovers(), problems);
        missing("fallback", counts.fallbacks(), problems);
        missing("restored state", counts.restores(), problems);
    }

    private static void missing(String what, int count, List<String> problems) {
        if (count == 0) {
            problems.add("there was no " + what + ", though a file was blacked out on every mirror");
        }
    }
}
