package dev.reknit.runtime.state;

import dev.reknit.runtime.state.CopyNode.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes that a {@link CopyComparison} compares, one from each copy, and the path that leads to them. The flags pass
 * down that path, and decide whether a difference at its end counts.
 *
 * @param parent null for the roots
 * @param step the last step of the path, such as {@code .name} or {@code [3]}
 * @param constructed whether only final fields lead here from a durable object whose recovery does not replace them
 * @param internal whether the nodes are internals of library objects, and so may differ
 * @param guessed whether another pairing of some elements on the path might fit as well
 */
record NodePair(
        @Nullable NodePair parent,
        String step,
        CopyNode actual,
        CopyNode expected,
        boolean constructed,
        boolean internal,
        boolean guessed) {

    static NodePair ofRoots(DeepCopy actual, DeepCopy expected, boolean keepsFinals) {
        String name = actual.root().getClass().getSimpleName();
        return new NodePair(
                null, name, actual.top(), expected.top(), keepsFinals, /* internal= */ false, /* guessed= */ false);
    }

    /** Pairs the actual element at an index with an expected element. */
    NodePair element(int index, CopyNode expectedElement) {
        CopyNode element = actual.elements.get(index);
        String name = actual.kind == Kind.MAP ? element.entryKey().describeAsKey() : String.valueOf(index);
        return child("[" + name + "]", element, expectedElement, /* isFinalStep= */ !actual.isMutable());
    }

    /** Pairs two fields or elements of these nodes. */
    NodePair child(String name, CopyNode one, CopyNode other, boolean isFinalStep) {
        // The internals begin at library objects with equal summaries, and end at an application object.
        boolean isInternal =
                (internal && !one.isApplicationObject) || (one.summary != null && one.summary.equals(other.summary));
        return new NodePair(this, name, one, other, constructed && isFinalStep, isInternal, guessed);
    }

    NodePair asInternal() {
        return new NodePair(parent, step, actual, expected, constructed, /* internal= */ true, guessed);
    }

    NodePair asGuess() {
        return new NodePair(parent, step, actual, expected, constructed, internal, /* guessed= */ true);
    }

    /** Reduces these two arrays to their application objects, in no order. */
    NodePair applicationElements() {
        CopyNode one = applicationElements(actual);
        CopyNode other = applicationElements(expected);
        return new NodePair(parent, step, one, other, constructed, /* internal= */ false, guessed);
    }

    private static CopyNode applicationElements(CopyNode array) {
        CopyNode bag = new CopyNode(null);
        bag.kind = Kind.SET;
        array.elements.stream().filter(each -> each.isApplicationObject).forEach(bag.elements::add);
        return bag;
    }

    /** Returns whether these nodes are a library's internals, or values that recovery leaves as constructed. */
    boolean mayDiffer() {
        return internal || (constructed && parent != null && !actual.isMutable());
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
