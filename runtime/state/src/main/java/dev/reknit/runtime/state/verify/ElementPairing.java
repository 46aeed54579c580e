package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.verify.CopyNode.Kind;
import dev.reknit.runtime.state.verify.CopyNode.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the elements of two unordered collections of equal size, and queues the pairs in a {@link CopyComparison}. The
 * entries of maps are identified by their keys. Each step deals with the elements that the previous ones have left:
 *
 * <ol>
 *   <li>Elements that are the same object, or are stored under the same number, are paired. This takes linear time.
 *   <li>An element is paired with the only expected one that has its shallow hash.
 *   <li>Where the hash is ambiguous, a trial comparison looks for an equal element. Such a pair need not be queued.
 *   <li>The rest are paired arbitrarily, so that the comparison yields the path to a difference.
 * </ol>
 */
final class ElementPairing {
    private static final int HASH_DEPTH = 3;
    private static final int MAX_HASHED_ELEMENTS = 16;

    private final CopyComparison comparison;
    private final NodePair collections;

    /** The indexes of the actual elements that the first step has left unpaired. */
    private final List<Integer> otherActual = new ArrayList<>();

    /** The expected elements that the first step has left unpaired. */
    private final List<CopyNode> otherExpected = new ArrayList<>();

    ElementPairing(CopyComparison comparison, NodePair collections) {
        this.comparison = comparison;
        this.collections = collections;
    }

    void queuePairs() {
        pairByIdentity();
        pairByContents();
    }

    private void pairByIdentity() {
        Map<Object, Deque<CopyNode>> byIdentity = comparison.isInPlace() ? new IdentityHashMap<>() : new HashMap<>();
        for (CopyNode each : collections.expected().elements) {
            Object identity = identity(each);
            if (identity == null) {
                otherExpected.add(each);
            } else {
                byIdentity.computeIfAbsent(identity, _ -> new ArrayDeque<>(1)).add(each);
            }
        }
        List<CopyNode> actual = collections.actual().elements;
        for (int i = 0; i < actual.size(); i++) {
            Deque<CopyNode> same = byIdentity.get(identity(actual.get(i)));
            if (same == null || same.isEmpty()) {
                otherActual.add(i);
            } else {
                comparison.queue(collections.element(i, same.remove()));
            }
        }
        byIdentity.values().forEach(otherExpected::addAll);
    }

    /** Returns the object itself in a comparison in place, and otherwise its number; null if it has no identity. */
    private @Nullable Object identity(CopyNode element) {
        CopyNode key = keyOf(element);
        if (comparison.isInPlace()) {
            return key.kind == Kind.VALUE ? null : key.object;
        }
        return key.number == 0 ? null : key.number;
    }

    private CopyNode keyOf(CopyNode element) {
        return collections.actual().kind == Kind.MAP ? element.entryKey() : element;
    }

    /** Takes steps 2 to 4. */
    private void pairByContents() {
        Map<Integer, List<CopyNode>> candidatesByHash = new HashMap<>();
        for (CopyNode each : otherExpected) {
            candidatesByHash
                    .computeIfAbsent(hash(keyOf(each), HASH_DEPTH), _ -> new LinkedList<>())
                    .add(each);
        }
        // A hash stays ambiguous even when only one of its candidates is left.
        Set<Integer> ambiguous = new HashSet<>();
        List<Integer> unmatched = new ArrayList<>();
        for (int i : otherActual) {
            int hash = hash(keyOf(collections.actual().elements.get(i)), HASH_DEPTH);
            List<CopyNode> candidates = candidatesByHash.getOrDefault(hash, List.of());
            if (candidates.size() > 1) {
                ambiguous.add(hash);
            }
            if (candidates.size() == 1 && !ambiguous.contains(hash)) {
                comparison.queue(collections.element(i, candidates.remove(0)));
            } else if (!removeEqualCandidate(i, candidates)) {
                unmatched.add(i);
            }
        }
        List<CopyNode> left =
                candidatesByHash.values().stream().flatMap(List::stream).toList();
        for (int i = 0; i < unmatched.size(); i++) {
            comparison.queue(collections.element(unmatched.get(i), left.get(i)).asGuess());
        }
    }

    /** Removes the first candidate that equals the actual element at an index. Returns whether there was one. */
    private boolean removeEqualCandidate(int index, List<CopyNode> candidates) {
        for (ListIterator<CopyNode> all = candidates.listIterator(); all.hasNext(); ) {
            NodePair trial = collections.element(index, all.next()).asGuess();
            if (comparison.newTrial().findDifference(trial) == null) {
                all.remove();
                return true;
            }
        }
        return false;
    }

    /** Hashes a node down to a depth. Skips the contents of an object with a summary, whose internals may differ. */
    private int hash(CopyNode node, int depth) {
        if (node.kind == Kind.DURABLE || (comparison.isInPlace() && node.object instanceof Marked)) {
            return System.identityHashCode(node.object);
        }
        int hash = Objects.hashCode(node.value) + node.elements.size();
        if (depth == 0 || node.summary != null) {
            return hash;
        }
        for (Member each : node.fields) {
            hash = 31 * hash + hash(each.node(), depth - 1);
        }
        if (node.elements.size() <= MAX_HASHED_ELEMENTS) {
            for (int i = 0; i < node.elements.size(); i++) {
                hash += hash(node.elements.get(i), depth - 1); // A sum, so that the order does not matter.
            }
        }
        return hash;
    }
}
