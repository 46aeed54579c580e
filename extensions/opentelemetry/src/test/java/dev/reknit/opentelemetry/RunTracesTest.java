package dev.reknit.opentelemetry;

import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Tracing;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The spans of workflows, and the contexts that their runs store. */
@ReknitTest
@Timeout(120)
class RunTracesTest {
    private static final SpanContext REQUEST = request("1", TraceFlags.getSampled());
    private static final SpanContext SENDER = request("2", TraceFlags.getSampled());
    private static final Travel.Vote VOTE = new Travel.Vote("ann", List.of(1, 2));
    private static final Duration DAY = Duration.ofDays(1);

    private final InMemorySpanExporter exported = InMemorySpanExporter.create();
    private final Travel travel = new Travel();
    private ReknitTelemetry telemetry;
    private VirtualTime time;

    @BeforeEach
    void serve(VirtualTime given) {
        time = given;
        export(SimpleSpanProcessor.create(exported));
        Workflows.serve(travel);
    }

    @AfterEach
    void close() {
        telemetry.close();
    }

    @Test
    void directCall_hasASpanForEachAttemptAndCompensation() {
        travel.outages.set(2);

        assertThatThrownBy(() -> within(REQUEST, () -> travel.trip("k"))).isInstanceOf(IOException.class);

        assertThat(names(REQUEST))
                .containsExactly("start trip", "step book", "step fly", "step fly", "undo unbook", "end trip");
        List<SpanData> spans = exported.getFinishedSpanItems();
        assertThat(spans.get(0).getParentSpanId()).isEqualTo(REQUEST.getSpanId());
        assertThat(spans.subList(1, spans.size()))
                .extracting(SpanData::getParentSpanId)
                .containsOnly(spans.get(0).getSpanId());
        assertThat(spans)
                .filteredOn(each -> each.getStatus().getStatusCode() == StatusCode.ERROR)
                .extracting(each -> each.getName() + " " + each.getAttributes().get(longKey("reknit.attempt")))
                .containsExactly("step fly 1", "step fly 2", "end trip null");
        assertThat(span("end trip").getAttributes().asMap().values())
                .containsExactlyInAnyOrder("trip", "k", "FAILED", "java.io.IOException");
        assertThat(travel.spansOfBookings)
                .as("the current span of an attempt on another thread")
                .containsExactly(span("step book").getSpanId());
    }

    @Test
    void replaysAndRestarts_addNoSpanTwice_andAReceiptLinksToItsSender() throws Exception {
        travel.outages.set(2);
        within(REQUEST, () -> Workflows.start(() -> travel.approval("k")));
        time.advance(Duration.ofHours(1));
        restart();
        within(SENDER, () -> Workflows.send("approval", "k", "vote", VOTE));
        time.advance(Duration.ofHours(1));
        restart();

        assertThat(approval().await(DAY)).isEqualTo("ann[1, 2]");

        assertThat(names(REQUEST))
                .containsExactly("start approval", "step fly", "step fly", "step book", "receive vote", "end approval");
        assertThat(names(SENDER)).containsExactly("send vote");
        assertThat(exported.getFinishedSpanItems()).hasSize(7);
        assertThat(linked("receive vote")).isEqualTo(span("send vote").getSpanId());
        assertThat(span("end approval").getSpanContext().getTraceState()).isEqualTo(REQUEST.getTraceState());
    }

    @Test
    void sendOrStart_startsItsRunInTheTraceOfTheSender() throws Exception {
        within(SENDER, () -> Workflows.sendOrStart(() -> travel.approval("k"), "vote", VOTE));

        approval().await(DAY.multipliedBy(2));

        assertThat(names(SENDER)).containsExactly("send vote", "step fly", "receive vote", "end approval");
        assertThat(linked("receive vote")).isEqualTo(span("send vote").getSpanId());
    }

    @Test
    void child_isInTheTraceOfItsParent_alsoWithoutARequest() {
        travel.tour("k");
        time.advance(Duration.ZERO);

        assertThat(names(span("start tour").getSpanContext()))
                .containsExactlyInAnyOrder("start tour", "start trip", "step book", "step fly", "end trip", "end tour");
        assertThat(span("start trip").getParentSpanId())
                .isEqualTo(span("start tour").getSpanId());
        assertThat(span("step fly").getParentSpanId())
                .isEqualTo(span("start trip").getSpanId());
    }

    @Test
    void continuation_beginsALinkedTrace() throws Exception {
        within(REQUEST, () -> Workflows.start(() -> travel.season("k", 1)));
        time.advance(DAY);

        assertThat(names(REQUEST)).containsExactly("start season", "step book");
        assertThat(names(span("continue season").getSpanContext()))
                .containsExactly("continue season", "step book", "end season");
        assertThat(linked("continue season")).isEqualTo(span("start season").getSpanId());
    }

    @Test
    void blockedRun_hasAFailedSpan() throws Exception {
        within(REQUEST, () -> Workflows.start(() -> travel.bug("k")));
        time.advance(DAY);

        assertThat(names(REQUEST)).containsExactly("start bug", "block bug");
        assertThat(span("block bug").getAttributes().get(stringKey("error.type")))
                .endsWith("IndexOutOfBoundsException");
    }

    @Test
    void requestThatIsNotSampled_hasNoSpansAfterARestart() throws Exception {
        within(request("3", TraceFlags.getDefault()), () -> {
            Workflows.start(() -> travel.approval("k"));
            Workflows.send("approval", "k", "vote", VOTE);
        });
        restart();

        approval().await(DAY.multipliedBy(2));

        assertThat(exported.getFinishedSpanItems()).isEmpty();
    }

    @Test
    void store_hasTheContexts_butNoBaggage() throws Exception {
        startAndSend();

        assertThat(storedText())
                .contains(REQUEST.getTraceId(), SENDER.getTraceId())
                .doesNotContain("hunter2");
    }

    @Test
    void runThatWasStartedWithoutTracing_storesNoContext_andGetsATraceOfItsOwn() throws Exception {
        telemetry.close();
        startAndSend();
        assertThat(storedText()).doesNotContain("traceparent");
        export(SimpleSpanProcessor.create(exported));

        approval().await(DAY);

        assertThat(names(span("resume approval").getSpanContext())).containsExactly("resume approval", "end approval");
    }

    @Test
    void processWithoutTracing_finishesATracedRun() throws Exception {
        telemetry.close();
        insertFixture();

        assertThat(approval().await(DAY.multipliedBy(2))).isEqualTo("ann[1, 2]");
    }

    @Test
    void contextsOfTheFixture_areContinued() throws Exception {
        insertFixture();

        assertThat(approval().await(DAY.multipliedBy(2))).isEqualTo("ann[1, 2]");

        assertThat(names(REQUEST)).containsExactly("step fly", "receive vote", "end approval");
        assertThat(span("receive vote").getLinks().get(0).getSpanContext().getTraceId())
                .isEqualTo(SENDER.getTraceId());
        assertThat(span("step fly").getSpanContext().getTraceState()).isEqualTo(REQUEST.getTraceState());
    }

    @Test
    void failingSpanProcessor_doesNotAffectTheRun() throws Exception {
        telemetry.close();
        export(new FailingProcessor());

        travel.trip("k");

        assertThat(Workflows.find("trip", "k").orElseThrow().state()).isEqualTo(RunState.DONE);
        assertThat(travel.spansOfBookings).hasSize(1);
    }

    /** Fails at the start of the spans of steps, and at the end of all others. */
    private static final class FailingProcessor implements SpanProcessor {
        @Override
        public void onStart(Context parent, ReadWriteSpan span) {
            if (span.getName().startsWith("step")) {
                onEnd(span);
            }
        }

        @Override
        public void onEnd(ReadableSpan span) {
            throw new IllegalStateException("broken");
        }

        @Override
        public boolean isStartRequired() {
            return true;
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }

    /** Exports the spans of all calls, so that those of a replay would show. */
    private void export(SpanProcessor processor) {
        SdkTracerProvider spans =
                SdkTracerProvider.builder().addSpanProcessor(processor).build();
        telemetry = ReknitTelemetry.with(
                        OpenTelemetrySdk.builder().setTracerProvider(spans).build())
                .spans(Tracing.Spans.ALL)
                .start(Environment.current());
    }

    private void restart() {
        Stores.of(Environment.current()).close();
        Workflows.serve(travel);
    }

    private void startAndSend() throws Exception {
        within(REQUEST, () -> Workflows.start(() -> travel.approval("k")));
        within(SENDER, () -> Workflows.send("approval", "k", "vote", VOTE));
        time.advance(Duration.ZERO);
    }

    private static RunStore store() {
        return Engines.stores().get("default");
    }

    private static String storedText() {
        return store().history(store().find("approval", "k")).stream()
                .map(each -> new String(each.payload(), ISO_8859_1))
                .collect(Collectors.joining());
    }

    /** Stores the run and the message of {@link #startAndSend}, as the first build with traces has encoded them. */
    private void insertFixture() throws IOException {
        Properties fixture = new Properties();
        try (InputStream in = RunTracesTest.class.getResourceAsStream("traced-run.properties")) {
            fixture.load(in);
        }
        byte[] start = Base64.getDecoder().decode(fixture.getProperty("start"));
        byte[] vote = Base64.getDecoder().decode(fixture.getProperty("message"));
        long now = store().now();
        long keep = DAY.toMillis();
        UUID id = new UUID(1, 1);
        store().inbox().send(new RunStore.Message(new UUID(2, 2), "approval", "k", "vote", now, now + keep, vote));
        store().begin(
                        new StoredRun("approval", "k", id, 1, RunState.WAITING, now, now, keep, 0, 0, false, ""),
                        new StoredRecord(0, 0, StoredRecord.Kind.START, "", now, 0, "", start));
    }

    private static WorkflowRun approval() {
        return Workflows.find("approval", "k").orElseThrow();
    }

    private static SpanContext request(String digit, TraceFlags flags) {
        TraceState state = TraceState.builder().put("ot", "th:8").build();
        return SpanContext.createFromRemoteParent(digit.repeat(32), digit.repeat(16), flags, state);
    }

    /** Makes a call within a request whose baggage has a secret. */
    private static void within(SpanContext request, Workflows.Call call) throws Exception {
        Baggage baggage = Baggage.builder().put("password", "hunter2").build();
        Scope scope = Context.root().with(Span.wrap(request)).with(baggage).makeCurrent();
        try (scope) {
            call.run();
        }
    }

    private List<String> names(SpanContext trace) {
        return exported.getFinishedSpanItems().stream()
                .filter(each -> each.getTraceId().equals(trace.getTraceId()))
                .map(SpanData::getName)
                .toList();
    }

    private SpanData span(String name) {
        return exported.getFinishedSpanItems().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private String linked(String name) {
        return span(name).getLinks().get(0).getSpanContext().getSpanId();
    }
}
