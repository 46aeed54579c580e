/** Guards the results of Mutiny, RxJava, Vert.x, Lettuce and Kotlin, and the JDK's publishers. Each library is optional. */
@SuppressWarnings("requires-automatic") // The libraries name their modules.
module dev.reknit.async {
    requires dev.reknit.policies;
    requires static io.reactivex.rxjava3;
    requires static io.smallrye.mutiny;
    requires static io.vertx.core;
    requires static kotlin.stdlib;
    requires static kotlinx.coroutines.core;
    requires static lettuce.core;
    requires static org.jspecify;
    requires static org.reactivestreams;

    provides dev.reknit.runtime.DeferredResult with
            dev.reknit.async.internal.AsyncResults;
}
