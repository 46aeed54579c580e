/** Restores objects to their previous state when a checkpointed call fails. */
module dev.reknit.state {
    requires transitive dev.reknit.policies;
    requires com.github.benmanes.caffeine;
    requires java.management;
    requires static org.jspecify;

    // Woven code calls classes in all of these packages.
    exports dev.reknit.runtime.state;
    exports dev.reknit.runtime.state.collections;
    exports dev.reknit.runtime.state.marked.bytebuddy;
    exports dev.reknit.runtime.state.tracked.bytebuddy;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.runtime.state.StateOpener;
}
