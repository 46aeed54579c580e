package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.state.verify.CopyNode.Kind;
import dev.reknit.runtime.state.verify.CopyNode.Member;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the difference between two {@linkplain DeepCopy deep copies} that is nearest to the root. It walks both copies
 * breadth-first, one {@link NodePair} at a time, and assumes that a pair it has already visited is equal, so that
 * cycles terminate. {@link ElementPairing} pairs the elements of unordered collections.
 *
 * <p>The two copies are called {@code actual} and {@code expected}. There are three uses:
 *
 * <ul>
 *   <li>After a rollback, both copies are of the same objects. In this comparison <i>in place</i>, identities must
 *       match too.
 *   <li>{@link #ofRestart} compares a live state with a decoded one, which must share objects in the same way and lose
 *       no transient field.
 *   <li>The contents of two live objects are compared, or those of one object at two times.
 * </ul>
 *
 * <p>The caches of library objects are ignored: transient fields that are null in one copy, and all internals of objects
 * that have the same <i>summary</i>, their hash code and text. Application objects within those caches are still
 * compared.
 */
public final class CopyComparison {
    /** Whether both copies are of the same objects, before a call and after its rollback. */
    private final boolean inPlace;

    /** The enclosing comparison, if this one is a <i>trial</i>, which tests whether two elements could be paired. */
    private final @Nullable CopyComparison outer;

    /** Finds the transient fields that a restart loses; null in any other use. */
    private final @Nullable LostTransients transients;

    private final Deque<NodePair> pending = new ArrayDeque<>();
    private final Set<List<CopyNode>> visited = new HashSet<>();

    /** The counterpart, in the other copy, of each visited node that {@linkplain CopyNode#hasIdentity has identity}. */
    private final Map<CopyNode, CopyNode> partners = new HashMap<>();

    /**
     * A path, with descriptions of its two values.
     *
     * @param lost the transient field at the end of the path, if it is that field that differs
     * @param form the last class on the path that is saved through its serialized form; null if there is none
     */
    public record Difference(
            String path,
            String actual,
            String expected,
            @Nullable Field lost,
            @Nullable Object form) {}

    private CopyComparison(boolean inPlace, @Nullable LostTransients transients, @Nullable CopyComparison outer) {
        this.inPlace = inPlace;
        this.transients = transients;
        this.outer = outer;
    }

    /** Returns null if the copies are equal. */
    public static @Nullable Difference of(DeepCopy actual, DeepCopy expected, boolean inPlace) {
        return new CopyComparison(inPlace, /* transients= */ null, /* outer= */ null)
                .findDifference(NodePair.ofRoots(actual, expected));
    }

    /** Returns null if a restart would lose nothing. */
    public static @Nullable Difference ofRestart(DeepCopy live, DeepCopy decoded, LostTransients transients) {
        return new CopyComparison(/* inPlace= */ false, transients, /* outer= */ null)
                .findDifference(NodePair.ofRoots(live, decoded));
    }

    /** Returns a comparison that assumes the pairs visited here to be equal, and leaves this one unchanged. */
    CopyComparison newTrial() {
        return new CopyComparison(inPlace, /* transients= */ null, this);
    }

    boolean isInPlace() {
        return inPlace;
    }

    void queue(NodePair pair) {
        pending.add(pair);
    }

    @Nullable
    Difference findDifference(NodePair start) {
        queue(start);
        Difference found = null;
        while (found == null && !pending.isEmpty()) {
            found = compare(pending.remove());
        }
        return found;
    }

    /** Compares two nodes, and queues the pairs of their fields and elements. */
    private @Nullable Difference compare(NodePair pair) {
        CopyNode actual = pair.actual();
        CopyNode expected = pair.expected();
        // A lock or service has only its identity, which can be compared only in place.
        if (actual.kind == Kind.OPAQUE && !inPlace) {
            return null;
        }
        if (actual.kind != expected.kind || !Objects.equals(actual.value, expected.value)) {
            return unlessIgnored(pair);
        }
        if (actual.kind == Kind.OPAQUE || actual.kind == Kind.DURABLE) {
            return actual.object == expected.object ? null : unlessIgnored(pair);
        }
        if (actual.kind == Kind.VALUE) {
            return null;
        }
        boolean isFirstVisit = noteVisit(List.of(actual, expected));
        if (!isFirstVisit) {
            return null;
        }
        Difference identity = compareIdentity(pair);
        if (identity != null) {
            return identity;
        }
        Field lost = transients == null || pair.internal() ? null : transients.find(actual, expected);
        if (lost != null) {
            return new Difference(pair.path() + '.' + lost.getName(), "set", "unset", lost, null);
        }
        // The layout of a library's internal array may differ, but it must hold the same application objects.
        if (pair.internal() && actual.isArray()) {
            return compare(pair.applicationElements());
        }
        return compareContents(!inPlace && isRebuiltTable(actual) ? pair.asInternal() : pair);
    }

    /** Notes a pair as visited. Returns false if this or an enclosing comparison has visited it before. */
    private boolean noteVisit(List<CopyNode> nodes) {
        for (CopyComparison each = outer; each != null; each = each.outer) {
            if (each.visited.contains(nodes)) {
                return false;
            }
        }
        return visited.add(nodes);
    }

    /** Checks that both nodes are of the same object if in place, and otherwise that neither has another partner. */
    private @Nullable Difference compareIdentity(NodePair pair) {
        CopyNode actual = pair.actual();
        CopyNode expected = pair.expected();
        if (!actual.hasIdentity() || !expected.hasIdentity()) {
            return null;
        }
        if (inPlace) {
            return actual.object == expected.object ? null : unlessIgnored(pair);
        }
        if (pair.guessed()) {
            return null; // The pairing of these elements may be wrong, so it says nothing about shared objects.
        }
        if (partners.putIfAbsent(actual, expected) != null) {
            return unlessIgnored(pair, "an object that is also referred to elsewhere", "a separate copy");
        }
        if (partners.putIfAbsent(expected, actual) != null) {
            return unlessIgnored(pair, "a separate object", "one that is also referred to elsewhere");
        }
        return null;
    }

    /**
     * Returns whether a node is a library object whose arrays cannot be compared by position. Recovery rebuilds such
     * arrays, and the identity hashes of their elements change. If the object has a summary, only an array of
     * application objects counts.
     */
    private static boolean isRebuiltTable(CopyNode node) {
        return node.isLibraryObject
                && node.fields.stream()
                        .map(Member::node)
                        .filter(CopyNode::isArray)
                        .anyMatch(array -> node.summary == null || holdsApplicationObject(array));
    }

    private static boolean holdsApplicationObject(CopyNode array) {
        return array.elements.stream().anyMatch(each -> each.isApplicationObject);
    }

    private @Nullable Difference compareContents(NodePair pair) {
        CopyNode actual = pair.actual();
        CopyNode expected = pair.expected();
        if (actual.fields.size() != expected.fields.size() || actual.elements.size() != expected.elements.size()) {
            return unlessIgnored(pair);
        }
        queueFields(pair);
        if (actual.ordered && expected.ordered) {
            for (int i = 0; i < actual.elements.size(); i++) {
                queue(pair.element(i, expected.elements.get(i)));
            }
        } else if (!actual.elements.isEmpty()) {
            new ElementPairing(this, pair).queuePairs();
        }
        return null;
    }

    private void queueFields(NodePair pair) {
        CopyNode actual = pair.actual();
        for (int i = 0; i < actual.fields.size(); i++) {
            Member field = actual.fields.get(i);
            CopyNode other = pair.expected().fields.get(i).node();
            boolean isUnfilledCache = field.isTransient() && (field.node().object == null || other.object == null);
            if (!isUnfilledCache) {
                // The node of a map's entry has no object, and the two fields key and value.
                boolean isValueOfEntry = actual.object == null && i == 1;
                String step = isValueOfEntry ? "" : "." + field.name(); // The path shows a map's value as [key].
                queue(pair.child(step, field.node(), other));
            }
        }
    }

    /** Returns the difference between two unequal nodes; null if it is of a kind that is ignored. */
    private static @Nullable Difference unlessIgnored(NodePair pair) {
        return unlessIgnored(pair, pair.actual().describe(), pair.expected().describe());
    }

    private static @Nullable Difference unlessIgnored(NodePair pair, String actual, String expected) {
        if (pair.internal()) {
            return null;
        }
        String other = actual.equals(expected) ? "another one" : expected;
        return new Difference(pair.path(), actual, other, /* lost= */ null, pair.enclosingLibraryClass());
    }
}
