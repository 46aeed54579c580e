package dev.reknit.runtime.state;

import dev.reknit.runtime.state.copy.Capture;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.lang.invoke.MethodHandles;
import java.util.Collections;
import java.util.IdentityHashMap;

/** Takes snapshots without a gate. */
final class Snapshots {
    private static final CaptureLayouts ANATOMIES = new CaptureLayouts(MethodHandles.lookup());

    private Snapshots() {}

    /** Captures everything that is reachable from an object. */
    static GraphSnapshot of(Object root) {
        Capture capture = new Capture(ANATOMIES, Collections.newSetFromMap(new IdentityHashMap<>()), true);
        capture.root(root);
        return capture.finish();
    }
}
