package com.acme.async;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** A service whose requests stay pending until the test ends them. */
final class Remote {
    final List<Request> requests = new CopyOnWriteArrayList<>();

    /** Returns a client whose methods return new work, as the type of a kind. */
    static Client client(Kind kind, Supplier<Flux<String>> work) {
        return (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(),
                new Class<?>[] {Client.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> proxy == arguments[0];
                    case "toString" -> "client";
                    default -> kind.of(work.get());
                });
    }

    Client client(Kind kind) {
        return client(
                kind,
                () -> Flux.defer(() -> {
                    Request request = new Request();
                    requests.add(request);
                    return request.sink.asFlux().doOnCancel(() -> request.cancelled = true);
                }));
    }

    Request request(int index) {
        return requests.get(index);
    }

    static final class Request {
        private final Sinks.Many<String> sink = Sinks.many().unicast().onBackpressureBuffer();
        volatile boolean cancelled;

        void emit(String element) {
            sink.tryEmitNext(element);
        }

        void answer(String last) {
            emit(last);
            sink.tryEmitComplete();
        }

        void fail(String message) {
            sink.tryEmitError(new IOException(message));
        }
    }
}
