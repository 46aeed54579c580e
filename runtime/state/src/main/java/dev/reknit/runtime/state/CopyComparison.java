package dev.reknit.runtime.state;

import dev.reknit.runtime.state.DeepCopy.Form;
import dev.reknit.runtime.state.DeepCopy.Member;
import dev.reknit.runtime.state.DeepCopy.Node;
import java.lang.reflect.Field;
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
 * Finds the difference between two {@linkplain DeepCopy deep copies} that is nearest to the root. It walks both copies
 * breadth-first, and assumes that a pair of nodes it has already visited is equal, so that cycles terminate. The
 * elements of unordered collections are paired by their identity or their stored number, which takes linear time.
 * Values have neither, so they are paired by a shallow hash, and by a trial comparison where the hash is ambiguous.
 *
 * <p>Two kinds of differences are expected, and ignored. The first is values that a constructor sets through final
 * fields, if recovery does not replace them; recovery itself verifies those. The second is the caches of library
 * objects, meaning transient fields that are null in one copy, and all internals of objects that have the same hash and
 * text. Application objects within those caches are still compared.
 *
 * <p>There are three uses. After a rollback, both copies are of the same objects ({@code inPlace}), so identities must
 * match too. {@link #ofRestart} compares a live state with a decoded one, which must share objects in the same way and
 * lose no transient field. The third compares the contents of two live objects, or of one at two times.
 *
 * <p>Each pair in the queue is a {@link NodePair}. Its flags pass down the path, and {@code NodePair.differs} uses them
 * to ignore the expected differences. Throughout, a result of null means that the walk continues.
 */
final class CopyComparison {

    private static final int HASH_DEPTH = 3;
    private static final int MAX_HASHED_ELEMENTS = 16;
    private static final int MAX_KEY_LENGTH = 40;

    /** Whether both copies are of the same objects, as around a rollback. */
    private final boolean inPlace;

    /** The enclosing comparison, if this one is a trial pairing within it. */
    private final @Nullable CopyComparison outer;

    /** Null unless one copy is live, and the other one decoded. */
    private final @Nullable LostTransients transients;

    private final Deque<NodePair> pending = new ArrayDeque<>();
    private final Set<List<Node>> visited = new HashSet<>();

    /**
     * The counterpart, in the other copy, of each woven object. It is used to check that both copies share objects in
     * the same way.
     */
    private final Map<Node, Node> partners = new HashMap<>();

    /**
     * A path, with descriptions of its two values.
     *
     * @param lost the transient field at the end of the path, if it is that field that differs
     * @param form the last class on the path that is saved through its serialized form; null if there is none
     */
    record Difference(
            String path,
            String actual,
            String expected,
            @Nullable Field lost,
            @Nullable Object form) {}

    /**
     * A pair of nodes, and how it was reached.
     *
     * @param constructed whether only final fields lead here from a durable object
     * @param internal whether it lies within library objects that are known to be equal
     * @param guessed whether another pairing of some elements on the way might fit as well
     */
    private record NodePair(
            @Nullable NodePair parent,
            String step,
            Node actual,
            Node expected,
            boolean constructed,
            boolean internal,
            boolean guessed) {

        NodePair next(String name, Node one, Node other, boolean isFinalStep) {
            boolean within = (internal && !one.isOwn) || (one.summary != null && one.summary.equals(other.summary));
            return new NodePair(this, name, one, other, constructed && isFinalStep, within, guessed);
        }

        NodePair asInternal() {
            return new NodePair(parent, step, actual, expected, constructed, true, guessed);
        }

        /** Keeps only the application's objects of two arrays. */
        NodePair applicationElements() {
            return new NodePair(
                    parent,
                    step,
                    applicationElements(actual),
                    applicationElements(expected),
                    constructed,
                    false,
                    guessed);
        }

        private static Node applicationElements(Node array) {
            Node bag = new Node(null);
            bag.form = Form.SET;
            array.elements.stream().filter(each -> each.isOwn).forEach(bag.elements::add);
            return bag;
        }

        NodePair asGuess() {
            return new NodePair(parent, step, actual, expected, constructed, internal, true);
        }

        /** Returns the difference at this place; null if it is of a kind that is expected. */
        @Nullable
        Difference differs(String one, String other) {
            // The two expected kinds: the internals of equal library objects, and values that recovery leaves as the
            // constructor has set them.
            if (internal || (constructed && parent != null && !isMutable(actual))) {
                return null;
            }
            return new Difference(path(), one, one.equals(other) ? "another one" : other, null, form());
        }

        private @Nullable Object form() {
            NodePair each = parent;
            while (each != null && !each.actual.isLibrary) {
                each = each.parent;
            }
            return each == null ? null : each.actual.value;
        }

        String path() {
            Deque<String> steps = new ArrayDeque<>();
            for (NodePair each = this; each != null; each = each.parent) {
                steps.push(each.step);
            }
            return String.join("", steps);
        }

        @Nullable
        Difference differs() {
            return differs(describe(actual), describe(expected));
        }
    }

    private CopyComparison(boolean inPlace, @Nullable LostTransients transients, @Nullable CopyComparison outer) {
        this.inPlace = inPlace;
        this.transients = transients;
        this.outer = outer;
    }

    /** Returns null if the copies are equal. */
    static @Nullable Difference of(DeepCopy actual, DeepCopy expected, boolean inPlace) {
        return new CopyComparison(inPlace, null, null).run(actual, expected, false);
    }

    /**
     * Returns null if a restart would lose nothing.
     *
     * @param keepsFinals whether final fields keep the values that the constructor assigns
     */
    static @Nullable Difference ofRestart(
            DeepCopy live, DeepCopy decoded, LostTransients transients, boolean keepsFinals) {
        return new CopyComparison(false, transients, null).run(live, decoded, keepsFinals);
    }

    private @Nullable Difference run(DeepCopy actual, DeepCopy expected, boolean keepsFinals) {
        String root = actual.root().getClass().getSimpleName();
        return run(new NodePair(
                null, root, actual.top(), expected.top(), keepsFinals, /* internal= */ false, /* guessed= */ false));
    }

    private @Nullable Difference run(NodePair start) {
        pending.add(start);
        Difference found = null;
        while (found == null && !pending.isEmpty()) {
            found = compare(pending.remove());
        }
        return found;
    }

    /** Compares the two nodes of a place, and queues the pairs of their fields and elements. */
    private @Nullable Difference compare(NodePair place) {
        Node actual = place.actual;
        Node expected = place.expected;
        // A lock or service has only its identity, which can be compared only in place.
        if (actual.form == Form.OPAQUE && !inPlace) {
            return null;
        }
        if (actual.form != expected.form || !Objects.equals(actual.value, expected.value)) {
            return place.differs();
        }
        if (actual.form == Form.OPAQUE || actual.form == Form.DURABLE) {
            return actual.object == expected.object ? null : place.differs();
        }
        if (actual.form == Form.VALUE || !isFirstVisit(List.of(actual, expected))) {
            return null;
        }
        Difference identity = compareIdentity(place);
        if (identity != null) {
            return identity;
        }
        Field lost = transients == null || place.internal ? null : transients.find(actual, expected);
        if (lost != null) {
            return new Difference(place.path() + '.' + lost.getName(), "set", "unset", lost, null);
        }
        // The layout of a library's internal array may differ, but it must hold the same application objects.
        if (place.internal && isArray(actual)) {
            return compare(place.applicationElements());
        }
        return compareContents(!inPlace && isRebuiltTable(actual) ? place.asInternal() : place);
    }

    private static boolean isArray(Node node) {
        return node.object != null && node.object.getClass().isArray();
    }

    /**
     * Returns whether a node is a library object whose arrays cannot be compared by position. Recovery rebuilds such
     * arrays, and the identity hashes of their elements change.
     */
    private static boolean isRebuiltTable(Node node) {
        return node.isLibrary
                && node.fields.stream()
                        .map(Member::node)
                        .filter(CopyComparison::isArray)
                        .anyMatch(array ->
                                node.summary == null || array.elements.stream().anyMatch(each -> each.isOwn));
    }

    private @Nullable Difference compareContents(NodePair place) {
        Node actual = place.actual;
        Node expected = place.expected;
        if (actual.fields.size() != expected.fields.size() || actual.elements.size() != expected.elements.size()) {
            return place.differs();
        }
        for (int i = 0; i < actual.fields.size(); i++) {
            Member field = actual.fields.get(i);
            boolean isEntry = actual.object == null;
            String step = isEntry && i == 1 ? "" : "." + field.name(); // The path shows a map's value as [key].
            Node other = expected.fields.get(i).node();
            boolean isLazy = field.isTransient() && (field.node().object == null || other.object == null);
            if (!isLazy) {
                pending.add(place.next(step, field.node(), other, field.isFinal()));
            }
        }
        if (actual.ordered && expected.ordered) {
            for (int i = 0; i < actual.elements.size(); i++) {
                pending.add(element(place, i, expected.elements.get(i)));
            }
        } else {
            pairElements(place);
        }
        return null;
    }

    private boolean isFirstVisit(List<Node> pair) {
        for (CopyComparison each = outer; each != null; each = each.outer) {
            if (each.visited.contains(pair)) {
                return false;
            }
        }
        return visited.add(pair);
    }

    private @Nullable Difference compareIdentity(NodePair place) {
        if (!hasIdentity(place.actual) || !hasIdentity(place.expected)) {
            return null;
        }
        if (inPlace) {
            return place.actual.object == place.expected.object ? null : place.differs();
        }
        if (place.guessed) {
            return null;
        }
        if (partners.putIfAbsent(place.actual, place.expected) != null) {
            return place.differs("an object that is also referred to elsewhere", "a separate copy");
        }
        return partners.putIfAbsent(place.expected, place.actual) == null
                ? null
                : place.differs("a separate object", "one that is also referred to elsewhere");
    }

    /** Returns whether recovery has to preserve the sharing of an object. */
    private static boolean hasIdentity(Node node) {
        return node.object instanceof Marked || (node.isOwn && node.number != 0 && !(node.object instanceof Record));
    }

    private static NodePair element(NodePair place, int index, Node expected) {
        Node actual = place.actual.elements.get(index);
        String step = place.actual.form == Form.MAP ? key(actual.fields.get(0).node()) : String.valueOf(index);
        return place.next("[" + step + "]", actual, expected, !isMutable(place.actual));
    }

    /**
     * Pairs the elements of two unordered collections. Elements without a match are paired with each other last, so
     * that the comparison yields the path to their difference.
     */
    private void pairElements(NodePair place) {
        // Pair by identity first, then by a unique hash, then by trial; actuals holds the indexes still unpaired.
        List<Integer> actuals = new ArrayList<>();
        List<Node> expected = pairByIdentity(place, actuals);
        Map<Integer, List<Node>> candidates = new HashMap<>();
        for (Node each : expected) {
            candidates
                    .computeIfAbsent(hash(place, each), any -> new LinkedList<>())
                    .add(each);
        }
        Set<Integer> ambiguous = new HashSet<>();
        List<Integer> unmatched = new ArrayList<>();
        for (int i : actuals) {
            int hash = hash(place, place.actual.elements.get(i));
            List<Node> alike = candidates.getOrDefault(hash, List.of());
            if (alike.size() > 1) {
                ambiguous.add(hash);
            }
            if (alike.size() == 1 && !ambiguous.contains(hash)) {
                pending.add(element(place, i, alike.remove(0)));
            } else if (!removeEqualCandidate(place, i, alike)) {
                unmatched.add(i);
            }
        }
        List<Node> left = candidates.values().stream().flatMap(List::stream).toList();
        for (int i = 0; i < unmatched.size(); i++) {
            pending.add(element(place, unmatched.get(i), left.get(i)).asGuess());
        }
    }

    /**
     * Pairs the elements or keys that are the same object, or have the same number.
     *
     * @param unpaired receives the indexes of the other actual elements
     * @return the other expected elements
     */
    private List<Node> pairByIdentity(NodePair place, List<Integer> unpaired) {
        Map<Object, Deque<Node>> known = inPlace ? new IdentityHashMap<>() : new HashMap<>();
        List<Node> others = new ArrayList<>();
        for (Node each : place.expected.elements) {
            Object identity = identity(place, each);
            if (identity == null) {
                others.add(each);
            } else {
                known.computeIfAbsent(identity, any -> new ArrayDeque<>(1)).add(each);
            }
        }
        for (int i = 0; i < place.actual.elements.size(); i++) {
            Deque<Node> same = known.get(identity(place, place.actual.elements.get(i)));
            if (same == null || same.isEmpty()) {
                unpaired.add(i);
            } else {
                pending.add(element(place, i, same.remove()));
            }
        }
        known.values().forEach(others::addAll);
        return others;
    }

    private @Nullable Object identity(NodePair collection, Node element) {
        Node key = keyOf(collection, element);
        if (inPlace) {
            return key.form == Form.VALUE ? null : key.object;
        }
        return key.number == 0 ? null : key.number;
    }

    private static Node keyOf(NodePair collection, Node element) {
        return collection.actual.form == Form.MAP ? element.fields.get(0).node() : element;
    }

    /** Removes the first candidate that equals an element in a trial comparison. Returns whether there was one. */
    private boolean removeEqualCandidate(NodePair place, int index, List<Node> candidates) {
        for (ListIterator<Node> all = candidates.listIterator(); all.hasNext(); ) {
            NodePair trial = element(place, index, all.next()).asGuess();
            if (new CopyComparison(inPlace, null, this).run(trial) == null) {
                all.remove();
                return true;
            }
        }
        return false;
    }

    private int hash(NodePair collection, Node element) {
        return hash(keyOf(collection, element), HASH_DEPTH);
    }

    private int hash(Node node, int depth) {
        if (node.form == Form.DURABLE || (inPlace && node.object instanceof Marked)) {
            return System.identityHashCode(node.object);
        }
        int hash = Objects.hashCode(node.value) + node.elements.size();
        if (depth > 0 && node.summary == null) {
            for (Member each : node.fields) {
                hash = 31 * hash + hash(each.node(), depth - 1);
            }
            for (int i = 0; node.elements.size() <= MAX_HASHED_ELEMENTS && i < node.elements.size(); i++) {
                hash += hash(node.elements.get(i), depth - 1);
            }
        }
        return hash;
    }

    /** Returns whether recovery fills an object in a final field, instead of leaving it as it was constructed. */
    static boolean isMutable(Node node) {
        Object object = node.object;
        if (object == null || node.form == Form.VALUE) {
            return object != null && CopyRules.isCopied(object);
        }
        String type = object.getClass().getName();
        return !type.contains("Immutable") && !type.contains("$Singleton") && !type.contains("$Empty");
    }

    private static String key(Node key) {
        String text = key.form == Form.VALUE ? String.valueOf(key.value) : describe(key);
        return text.length() > MAX_KEY_LENGTH ? text.substring(0, MAX_KEY_LENGTH) + "..." : text;
    }

    /** Describes a node for a message. Omits the text of a value, which may be confidential. */
    private static String describe(Node node) {
        Object object = node.object;
        if (node.value instanceof DeepCopy.Unreadable unreadable) {
            return "an object that throws " + unreadable.failure() + " when it is read";
        }
        if (object instanceof String text) {
            return "a String of length " + text.length();
        }
        if (node.form == Form.VALUE && (object == null || object instanceof Number || JdkContents.isPlain(object))) {
            return String.valueOf(node.value);
        }
        return switch (node.form) {
            case LIST, SET, MAP -> "a collection of size " + node.elements.size();
            default -> object == null ? "an entry" : "a " + object.getClass().getSimpleName();
        };
    }
}
