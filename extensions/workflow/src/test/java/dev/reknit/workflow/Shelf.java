package dev.reknit.workflow;

import dev.reknit.Atomic;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;

/** A workflow with any argument, and a step whose fallback hides a rollback. */
final class Shelf {
    int items;

    @Workflow
    String label(@Key int key, Object value) {
        return value.toString();
    }

    @Step(undo = "putBack")
    @Atomic
    @Fallback(fallbackMethod = "soldOut")
    boolean take() {
        throw new IllegalStateException();
    }

    boolean soldOut() {
        return false;
    }

    void putBack() {
        items++;
    }
}
