package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Verdict;
import dev.reknit.runtime.classify.GrpcFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@link GrpcFailures} decides from the status of a real gRPC call whether it is retried, and whether it counts against
 * a circuit breaker. <i>Pushback</i> is the wait that the server requests in a trailer.
 */
@ReknitTest
@Tag("integration")
class GrpcTest {
    private static final MethodDescriptor.Marshaller<String> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(new byte[value.length()]);
        }

        @Override
        public String parse(InputStream stream) {
            return "ok";
        }
    };
    private static final MethodDescriptor<String, String> GET = MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Stock/Get")
            .build();

    private final AtomicInteger requests = new AtomicInteger();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private volatile Status status = Status.OK;
    private volatile String pushback = "0";
    private volatile int responseBytes;
    private CallOptions options = CallOptions.DEFAULT;
    private Server server;

    @Classify(value = GrpcFailures.class, connectsOnce = true)
    static class Client {
        final List<Supplier<String>> stubs;

        @Redundant(from = "stubs")
        @Idempotent(false)
        Supplier<String> orders;

        Client(List<Supplier<String>> stubs) {
            this.stubs = stubs;
        }

        @Retry(maxRetries = 1, jitter = 0)
        @CircuitBreaker(requestVolumeThreshold = 2)
        @Idempotent
        String get() {
            return stubs.get(0).get();
        }
    }

    @BeforeEach
    void start() throws IOException {
        ServerServiceDefinition service = ServerServiceDefinition.builder("Stock")
                .addMethod(GET, ServerCalls.asyncUnaryCall((request, response) -> {
                    requests.incrementAndGet();
                    if (status.isOk()) {
                        response.onNext(" ".repeat(responseBytes));
                        response.onCompleted();
                    } else {
                        Metadata trailers = new Metadata();
                        trailers.put(
                                Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER), pushback);
                        response.onError(status.asException(trailers));
                    }
                }))
                .build();
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress("127.0.0.1", 0), InsecureServerCredentials.create())
                .addService(service)
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        server.shutdownNow();
    }

    private Supplier<String> stub(int port) {
        ManagedChannel channel = channel(port);
        return () -> ClientCalls.blockingUnaryCall(channel, GET, options, "");
    }

    private ManagedChannel channel(int port) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        channels.add(channel);
        return channel;
    }

    @ParameterizedTest
    @CsvSource({
        "UNAVAILABLE,0,2,true",
        "RESOURCE_EXHAUSTED,1500,2,true",
        "UNAVAILABLE,-1,1,true",
        "INTERNAL,0,1,true",
        "ABORTED,0,2,false",
        "NOT_FOUND,0,1,false"
    })
    void status_decidesRetryAndBreakerSeparately(
            Status.Code code, long millis, int attempts, boolean opens, VirtualTime time) {
        status = code.toStatus();
        pushback = Long.toString(millis);
        Client client = new Client(List.of(stub(server.getPort())));
        assertThatThrownBy(client::get).isInstanceOf(StatusRuntimeException.class);
        assertThat(requests).hasValue(attempts);
        assertThat(time.now()).isEqualTo(Duration.ofMillis(Math.max(0, millis)));
        catchThrowable(client::get);
        assertThatThrownBy(client::get)
                .isInstanceOf(opens ? CircuitBreakerOpenException.class : StatusRuntimeException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"soon", "1.5", "2147483648", ""})
    void malformedPushback_forbidsTheRetry(String value) {
        status = Status.UNAVAILABLE;
        pushback = value;
        assertThatThrownBy(new Client(List.of(stub(server.getPort())))::get).isInstanceOf(StatusRuntimeException.class);
        assertThat(requests).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"context deadline", "call deadline", "cancelled"})
    void callThatWasNotSent_isNotRetriedNorCounted(String reason, RecordedEvents events) throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Deadline past = Deadline.after(-1, TimeUnit.SECONDS);
        try (Context.CancellableContext context = reason.startsWith("context")
                ? Context.current().withDeadline(past, timer)
                : Context.current().withCancellation()) {
            if (reason.equals("cancelled")) {
                context.cancel(null);
            }
            options = reason.startsWith("call") ? CallOptions.DEFAULT.withDeadline(past) : options;
            Client client = new Client(List.of(stub(server.getPort()), stub(server.getPort())));
            for (int i = 0; i < 10; i++) {
                Throwable failure = catchThrowable(() -> context.call(client::get));
                assertThat(failure).isInstanceOf(StatusRuntimeException.class);
                assertThat(new GrpcFailures().isLocal(failure))
                        .as("%s", failure)
                        .isTrue();
                assertThatThrownBy(() -> context.call(client.orders::get)).isInstanceOf(StatusRuntimeException.class);
            }
            assertThat(events.codes()).isEmpty();
            assertThat(requests).hasValue(0);
            options = CallOptions.DEFAULT;
            assertThat(client.get()).isEqualTo("ok");
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void responseAboveTheSizeLimit_isNotRetriedNorCounted(RecordedEvents events) {
        ManagedChannel channel = channel(server.getPort());
        responseBytes = 100;
        Client client = new Client(
                List.of(() -> ClientCalls.blockingUnaryCall(channel, GET, options.withMaxInboundMessageSize(10), "")));
        for (int i = 1; i <= 5; i++) {
            assertThatThrownBy(client::get).hasMessageStartingWith("RESOURCE_EXHAUSTED");
            assertThat(requests).hasValue(i);
        }
        assertThat(events.codes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Decompressed gRPC message exceeds maximum size 10",
                "message too large 100 > 10",
                "grpc: received message after decompression larger than max 4",
                "received metadata size exceeds hard limit (9 vs. 8)",
                "Response header metadata larger than 8192: 9000",
                "grpc: received message larger than max (5000 vs. 4096)"
            })
    void sizeLimitOfTheServer_isNotRetried(String description) {
        status = Status.RESOURCE_EXHAUSTED.withDescription(description);
        assertThatThrownBy(new Client(List.of(stub(server.getPort())))::get).hasMessageEndingWith(description);
        assertThat(requests).hasValue(1);
    }

    @Test
    void events_nameTheStatus(RecordedEvents events) {
        status = Status.UNAVAILABLE;
        assertThatThrownBy(new Client(List.of(stub(server.getPort())))::get).isInstanceOf(StatusRuntimeException.class);
        assertThat(events.only(Event.AttemptFailed.class).status()).isEqualTo("gRPC UNAVAILABLE");
        assertThat(events.only(Event.GaveUp.class).status()).isEqualTo("gRPC UNAVAILABLE");
    }

    @Test
    void deadlineOfTheServersOwnCall_isNotLocal() {
        status = Status.DEADLINE_EXCEEDED.withDescription("ClientCall started after Context deadline was exceeded");
        Client client = new Client(List.of(stub(server.getPort())));
        assertThatThrownBy(client::get).isInstanceOf(StatusRuntimeException.class);
        assertThat(requests).hasValue(2);
        assertThatThrownBy(client::get).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Test
    void nonIdempotentCall_failsOverOnlyIfItWasNotSent() throws IOException {
        try (Socket port = Backend.refusing()) {
            Client client =
                    new Client(List.of(stub(port.getLocalPort()), stub(server.getPort()), stub(server.getPort())));
            assertThat(client.orders.get()).isEqualTo("ok");
            status = Status.UNAVAILABLE;
            assertThatThrownBy(client.orders::get).isInstanceOf(StatusRuntimeException.class);
            assertThat(requests).hasValue(2);
        }
    }

    @Test
    void unknownStatus_isTransientOnlyForAClosedConnection() {
        GrpcFailures classifier = new GrpcFailures();

        assertThat(classifier.classify(Status.UNKNOWN
                        .withDescription("channel closed")
                        .withCause(new ClosedChannelException())
                        .asRuntimeException()))
                .isEqualTo(Verdict.TRANSIENT);
        assertThat(classifier.classify(
                        Status.UNKNOWN.withDescription("channel closed").asRuntimeException()))
                .isEqualTo(Verdict.PERMANENT);
    }
}
