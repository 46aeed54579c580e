/** Restores objects to their previous state when a checkpointed call fails. */
@SuppressWarnings("module") // The modules of the qualified export are built later.
module dev.reknit.state {
    requires transitive dev.reknit.policies;
    requires com.github.benmanes.caffeine;
    requires java.management;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    // Woven code calls classes in all of these packages.
    exports dev.reknit.runtime.state;
    exports dev.reknit.runtime.state.collections;
    exports dev.reknit.runtime.state.marked.bytebuddy;
    exports dev.reknit.runtime.state.tracked.bytebuddy;
    exports dev.reknit.runtime.state.codecs to
            dev.reknit.workflow;
    exports dev.reknit.runtime.state.fields to
            dev.reknit.durable,
            dev.reknit.springboot,
            dev.reknit.weaver;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.runtime.state.StateOpener;
}
