package dev.reknit.runtime;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Reports listeners that throw, once per class; their failure is never passed on to the application. */
final class BrokenListeners implements BiConsumer<Object, Throwable> {
    static final BrokenListeners REPORT = new BrokenListeners();

    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private BrokenListeners() {}

    @Override
    public void accept(Object listener, Throwable failure) {
        if (REPORTED.add(listener.getClass().getName())) {
            // Print directly to stderr, because the broken listener may be the log itself.
            ErrorStream.print(
                    RuntimeCode.LISTENER_FAILED.with(listener.getClass().getName(), failure));
        }
    }
}
