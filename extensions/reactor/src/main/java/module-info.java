/** Guards Reactor's publishers. Reactor itself is optional. */
@SuppressWarnings("requires-automatic") // The libraries name their modules.
module dev.reknit.reactor {
    requires transitive dev.reknit.policies;
    requires static org.jspecify;
    requires static org.reactivestreams;
    requires static reactor.core;

    exports dev.reknit.reactor;

    provides dev.reknit.runtime.DeferredResult with
            dev.reknit.reactor.ReactorResults;
}
