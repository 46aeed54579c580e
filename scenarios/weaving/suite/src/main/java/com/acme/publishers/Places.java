package com.acme.publishers;

import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Classes whose policies are not declared directly on the called method. */
final class Places {
    private Places() {}

    interface Client {

        Mono<String> callMono(Supplier<Mono<String>> server);

        Flux<String> callFlux(Supplier<Flux<String>> server);
    }

    @Remote
    static class OnClass implements Client {
        @Override
        public Mono<String> callMono(Supplier<Mono<String>> server) {
            return server.get();
        }

        @Override
        public Flux<String> callFlux(Supplier<Flux<String>> server) {
            return server.get();
        }
    }

    static final class BySuper extends OnClass {
        @Override
        public Mono<String> callMono(Supplier<Mono<String>> server) {
            return super.callMono(server);
        }

        @Override
        public Flux<String> callFlux(Supplier<Flux<String>> server) {
            return super.callFlux(server);
        }
    }

    static final class PrivateStatic implements Client {
        @Override
        public Mono<String> callMono(Supplier<Mono<String>> server) {
            return hiddenMono(server);
        }

        @Override
        public Flux<String> callFlux(Supplier<Flux<String>> server) {
            return hiddenFlux(server);
        }

        @Remote
        private static Mono<String> hiddenMono(Supplier<Mono<String>> server) {
            return server.get();
        }

        @Remote
        private static Flux<String> hiddenFlux(Supplier<Flux<String>> server) {
            return server.get();
        }
    }

    @Remote
    interface WithBodies extends Client {
        @Override
        default Mono<String> callMono(Supplier<Mono<String>> server) {
            return server.get();
        }

        @Override
        default Flux<String> callFlux(Supplier<Flux<String>> server) {
            return server.get();
        }
    }

    static final class OfDefaults implements WithBodies {}

    interface Contract extends Client {
        @Remote
        @Override
        Mono<String> callMono(Supplier<Mono<String>> server);

        @Remote
        @Override
        Flux<String> callFlux(Supplier<Flux<String>> server);
    }

    record OfContract() implements Contract {
        @Override
        public Mono<String> callMono(Supplier<Mono<String>> server) {
            return server.get();
        }

        @Override
        public Flux<String> callFlux(Supplier<Flux<String>> server) {
            return server.get();
        }
    }
}
