package dev.reknit.agent.log;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import java.net.URL;
import org.jspecify.annotations.Nullable;

/** The log of one class loader: its SLF4J, or stderr if it has no usable one. */
final class LoaderLog implements Sink {
    private final @Nullable ClassLoader loader;
    private final @Nullable String slf4j;
    private volatile @Nullable Sink sink;

    LoaderLog(@Nullable ClassLoader loader) {
        this.loader = loader;
        URL found = loader == null ? null : loader.getResource("org/slf4j/LoggerFactory.class");
        this.slf4j = found == null ? null : found.toString();
    }

    /** Returns the location of the loader's SLF4J; null if it has none. */
    @Nullable
    String slf4j() {
        return slf4j;
    }

    /** Returns whether the loader has SLF4J, without initializing it. */
    boolean seesSlf4j() {
        return slf4j != null;
    }

    @Override
    public boolean takes(Event event) {
        try {
            return sink().takes(event);
        } catch (LinkageError tooOld) {
            sink = ErrorStreamSink.INSTANCE;
            return true;
        }
    }

    @Override
    public boolean isDebugEnabled(String topic) {
        try {
            return sink().isDebugEnabled(topic);
        } catch (LinkageError | RuntimeException unusable) {
            // A log that cannot start must not fail the call. The next event reports that failure.
            return false;
        }
    }

    @Override
    public void on(Event event) {
        try {
            sink().on(event);
        } catch (LinkageError tooOld) {
            sink = ErrorStreamSink.INSTANCE;
            ErrorStreamSink.INSTANCE.on(event);
        }
    }

    private Sink sink() {
        Sink known = sink;
        return known != null ? known : open();
    }

    private synchronized Sink open() {
        Sink opened = sink;
        if (opened == null) {
            opened = ErrorStreamSink.INSTANCE;
            if (loader != null && slf4j != null) {
                try {
                    opened = BridgeLoader.sink(loader);
                } catch (ReflectiveOperationException | LinkageError unusable) {
                    ErrorStream.print(RuntimeCode.AGENT_SLF4J_UNUSABLE.with(loader, unusable));
                }
            }
            sink = opened;
        }
        return opened;
    }
}
