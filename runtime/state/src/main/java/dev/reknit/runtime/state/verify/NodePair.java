package dev.reknit.runtime.state.verify;

import dev.reknit.runtime.state.verify.CopyNode.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes that a {@link CopyComparison} compares, one from each {@link DeepCopy}, and the path that leads to them.
 * Two flags pass down that path, and decide whether a difference at its end counts:
 *
 * <ul>
 *   <li>{@code internal}: the nodes are inside a <i>library object</i>, whose caches and layout may differ. That begins
 *       at two library objects with the same {@code summary}, their hash code and text. It ends at an <i>application
 *       object</i> that the library holds, which must be equal again.
 *   <li>{@code guessed}: some elements on the path were paired although another pairing might fit as well. The
 *       comparison then checks the contents, but not whether both copies share their objects in the same way.
 * </ul>
 *
 * @param parent null for the roots
 * @param step the last step of the path, such as {@code .name} or {@code [3]}
 */
record NodePair(
        @Nullable NodePair parent, String step, CopyNode actual, CopyNode expected, boolean internal, boolean guessed) {

    static NodePair ofRoots(DeepCopy actual, DeepCopy expected) {
        String name = actual.root().getClass().getSimpleName();
        return new NodePair(null, name, actual.top(), expected.top(), /* internal= */ false, /* guessed= */ false);
    }

    /** Pairs the actual element at an index with an expected element. */
    NodePair element(int index, CopyNode expectedElement) {
        CopyNode element = actual.elements.get(index);
        String name = actual.kind == Kind.MAP ? element.entryKey().describeAsKey() : String.valueOf(index);
        return child("[" + name + "]", element, expectedElement);
    }

    /** Pairs two fields or elements of these nodes. */
    NodePair child(String name, CopyNode one, CopyNode other) {
        boolean staysInternal = internal && !one.isApplicationObject;
        boolean haveEqualSummaries = one.summary != null && one.summary.equals(other.summary);
        boolean isInternal = staysInternal || haveEqualSummaries;
        return new NodePair(this, name, one, other, isInternal, guessed);
    }

    NodePair asInternal() {
        return new NodePair(parent, step, actual, expected, /* internal= */ true, guessed);
    }

    NodePair asGuess() {
        return new NodePair(parent, step, actual, expected, internal, /* guessed= */ true);
    }

    /**
     * Reduces two internal arrays of a library to unordered sets of their application objects. The layout of the arrays
     * may differ, but those objects must be equal, so the result is not internal.
     */
    NodePair applicationElements() {
        CopyNode one = setOfApplicationObjects(actual);
        CopyNode other = setOfApplicationObjects(expected);
        return new NodePair(parent, step, one, other, /* internal= */ false, guessed);
    }

    private static CopyNode setOfApplicationObjects(CopyNode array) {
        CopyNode bag = new CopyNode(null);
        bag.kind = Kind.SET;
        array.elements.stream().filter(each -> each.isApplicationObject).forEach(bag.elements::add);
        return bag;
    }

    String path() {
        Deque<String> steps = new ArrayDeque<>();
        for (NodePair each = this; each != null; each = each.parent) {
            steps.push(each.step);
        }
        return String.join("", steps);
    }

    /** Returns the class name of the last library object before this pair on its path; null if there is none. */
    @Nullable
    Object enclosingLibraryClass() {
        NodePair each = parent;
        while (each != null && !each.actual.isLibraryObject) {
            each = each.parent;
        }
        return each == null ? null : each.actual.value;
    }
}
