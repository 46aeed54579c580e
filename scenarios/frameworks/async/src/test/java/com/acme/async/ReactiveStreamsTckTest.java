package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import reactor.core.publisher.Flux;

/** Runs the required and stochastic cases of the Reactive Streams TCK on the guarded types that are publishers. */
@ReknitTest
class ReactiveStreamsTckTest {
    @TestFactory
    Stream<DynamicTest> guardedPublishers_followTheSpecification() {
        List<Method> cases = Stream.of(PublisherVerification.class.getMethods())
                .filter(each -> each.getName().matches("(required|stochastic)_.*"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(cases).hasSizeGreaterThan(20);
        return Stream.of(Kind.FLUX, Kind.PUBLISHER, Kind.MULTI, Kind.FLOWABLE)
                .flatMap(kind ->
                        cases.stream().map(each -> dynamicTest(kind + " " + each.getName(), () -> run(kind, each))));
    }

    private static void run(Kind kind, Method test) throws Throwable {
        Verification verification = new Verification(kind);
        verification.setUp();
        try {
            test.invoke(verification);
        } catch (InvocationTargetException failed) {
            throw failed.getCause();
        }
    }

    private static final class Verification extends PublisherVerification<String> {
        private final Kind kind;

        Verification(Kind kind) {
            super(new TestEnvironment(/* for a signal */ 30_000, /* for silence */ 20, /* between polls */ 20));
            this.kind = kind;
        }

        @Override
        public Publisher<String> createPublisher(long elements) {
            return guarded(Flux.fromStream(() -> LongStream.range(0, elements).mapToObj(Long::toString)));
        }

        @Override
        public Publisher<String> createFailedPublisher() {
            return guarded(Flux.error(new IOException("down")));
        }

        @SuppressWarnings("unchecked") // Client declares strings.
        private Publisher<String> guarded(Flux<String> work) {
            Client remote = Remote.client(kind, () -> work);
            Object result = kind.result(ResultTypesTest.guarded(kind, remote, remote, "Timeout"));
            return kind == Kind.FLOWABLE || kind == Kind.FLUX
                    ? (Publisher<String>) result
                    : FlowAdapters.toPublisher((Flow.Publisher<String>) result);
        }
    }
}
