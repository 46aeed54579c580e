package dev.reknit.weaver.track;

import dev.reknit.weaver.check.Problem.Severity;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The weaving decisions made so far, which are irrevocable. Thread-safe; no class is read or loaded under its lock. */
final class Decisions {
    private final Map<String, TrackedNest> nests = new HashMap<>();
    private final Map<String, TrackingDecisions.Failure> failures = new HashMap<>();

    /** The classes that will never be tracked: they stay unwoven, or only get barriers for other nests. */
    private final NameHashes leftUntracked = new NameHashes();

    /** For each class, the number of other nests for which it needs barriers. */
    private final Map<String, Integer> foreignNestCounts = new HashMap<>();

    /** For each class that is woven with barriers, its nest and the fields of other nests that it accesses. */
    private final Map<String, TrackedNest> wovenWith = new HashMap<>();

    /** The classes that must read the time and random values through the journal. */
    private final Set<String> helpers = new TreeSet<>();

    /**
     * Records that a class stays unwoven. Returns false if it now belongs to a tracked nest, or must be woven for one.
     */
    synchronized boolean leaveUntracked(String name) {
        if (nests.containsKey(name) || foreignNestCounts.containsKey(name)) {
            return false;
        }
        leftUntracked.add(name);
        return true;
    }

    synchronized boolean isLeftUntracked(String name) {
        return leftUntracked.contains(name);
    }

    /** Returns the tracked nest of a class, without the fields of other nests; null if it is undecided or untracked. */
    synchronized @Nullable TrackedNest nest(String name) {
        return nests.get(name);
    }

    /**
     * Records a tracked nest, and returns it. If another thread has decided first, returns that thread's nest instead,
     * or null if that thread has left a member unwoven.
     */
    synchronized @Nullable TrackedNest publish(NestMembers classes, TrackedNest nest) {
        for (String each : classes.members().keySet()) {
            TrackedNest other = nests.get(each);
            if (other != null || leftUntracked.contains(each)) {
                return other;
            }
        }
        for (String each : classes.members().keySet()) {
            nests.put(each, nest);
        }
        return nest;
    }

    /**
     * Returns whether a class is already woven or left unwoven, so that it can no longer get barriers for further
     * nests.
     */
    synchronized boolean isWovenOrSkipped(String name) {
        return leftUntracked.contains(name) || wovenWith.containsKey(name);
    }

    /**
     * Records that classes need barriers for a nest that is about to be tracked. Returns false, without any change, if
     * one of the classes is already woven or left unwoven.
     */
    synchronized boolean requireBarriers(Collection<String> classes) {
        for (String each : classes) {
            if (isWovenOrSkipped(each)) {
                return false;
            }
        }
        classes.forEach(each -> foreignNestCounts.merge(each, 1, Integer::sum));
        return true;
    }

    /** Returns the number of other nests for which a class needs barriers. */
    synchronized int foreignNestCount(String name) {
        return foreignNestCounts.getOrDefault(name, 0);
    }

    /** Returns the nest with which a class was woven, or null. */
    synchronized @Nullable TrackedNest wovenWith(String name) {
        return wovenWith.get(name);
    }

    /**
     * Records the nest with which a class is woven, which is final.
     *
     * @param isTrackedItself false if the class only has barriers for other nests
     * @param knownCount the result of {@link #foreignNestCount} from which {@code nest} was computed
     * @return false, without any change, if that result has grown since then
     */
    synchronized boolean recordWovenWith(String name, TrackedNest nest, boolean isTrackedItself, int knownCount) {
        if (foreignNestCount(name) != knownCount) {
            return false;
        }
        wovenWith.put(name, nest);
        if (!isTrackedItself) {
            leftUntracked.add(name);
        }
        return true;
    }

    /**
     * Records that a class must read the time and random values through the journal. Returns false if the class was
     * already woven or left unwoven without that rewrite.
     */
    synchronized boolean requireHelper(String name) {
        if (!isWovenOrSkipped(name)) {
            helpers.add(name);
        }
        TrackedNest nest = wovenWith.get(name);
        // All code of a nest with saved classes already consults the journal.
        return helpers.contains(name) || (nest != null && !nest.saved().isEmpty());
    }

    synchronized boolean isHelper(String name) {
        return helpers.contains(name);
    }

    synchronized List<String> helpers() {
        return List.copyOf(helpers);
    }

    synchronized void fail(Collection<String> classes, Severity severity, String why) {
        classes.forEach(each -> failures.put(each, new TrackingDecisions.Failure(severity, why)));
    }

    synchronized TrackingDecisions.@Nullable Failure failure(String name) {
        return failures.get(name);
    }
}
