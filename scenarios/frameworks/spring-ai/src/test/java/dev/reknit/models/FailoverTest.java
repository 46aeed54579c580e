package dev.reknit.models;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.event.Event;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.springai.ModelException;
import dev.reknit.springai.ResilientChatModel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.Prompt;
import reactor.core.publisher.Flux;

/** Failures of the providers, as their real clients report them. */
@Tag("integration")
class FailoverTest extends Providers {

    private static final String PROMPT = "confidential question";
    private static final PolicySettings<Retry> QUICK =
            policy(Retry.class).with(Retry::delay, 1).with(Retry::jitter, 0);

    private static String ask(ChatModel model, boolean streams) {
        ChatClient.ChatClientRequestSpec request = ChatClient.create(model).prompt(PROMPT);
        return streams
                ? String.join("", request.stream().content().toIterable())
                : request.call().content();
    }

    private void assertNoLeak(Throwable... failures) {
        StringWriter text = new StringWriter();
        Stream.of(failures).forEach(each -> each.printStackTrace(new PrintWriter(text)));
        for (Event each : events.all()) {
            text.append(each.toString());
        }
        assertThat(text.toString()).isNotEmpty().doesNotContain(PROMPT, KEY, "from second");
    }

    static Stream<Arguments> outages() {
        List<Reply> replies = List.of(
                new Reply.Failure(429, "rate_limit_error", "59"),
                new Reply.Failure(429, "insufficient_quota", ""),
                new Reply.Failure(500, "api_error", ""),
                new Reply.Failure(529, "overloaded_error", ""),
                new Reply.Broken("", Reply.Break.END),
                new Reply.Broken("", Reply.Break.DISCONNECT),
                new Reply.Broken("", Reply.Break.ERROR));
        return Stream.of(Protocol.values())
                .flatMap(protocol -> replies.stream()
                        .flatMap(reply ->
                                Stream.of(false, true).map(streams -> Arguments.of(protocol, reply, streams))));
    }

    @ParameterizedTest
    @MethodSource("outages")
    void outage_failsOver_afterOneRequest_andThenSparesTheMember(Protocol protocol, Reply reply, boolean streams)
            throws IOException {
        first = _ -> reply;
        ChatModel model = pool(protocol).build();

        assertThat(ask(model, streams)).isEqualTo("from second");
        assertThat(requests()).containsExactly(1, 1);

        IntStream.range(0, 3).forEach(_ -> ask(model, streams));
        boolean isPaused =
                reply instanceof Reply.Failure failure && !failure.retryAfter().isEmpty();
        assertThat(requests()).containsExactly(isPaused ? 1 : 2, 4);
        assertNoLeak();
    }

    @ParameterizedTest
    @CsvSource({"OPENAI,false", "OPENAI,true", "ANTHROPIC,false", "ANTHROPIC,true"})
    void stallBeforeTheFirstElement_failsOver(Protocol protocol, boolean streams) throws IOException {
        // The second member is no server, so that a slow machine cannot make it time out.
        ChatResponse answer = new ChatResponse(List.of(new Generation(new AssistantMessage("local"))));
        first = _ -> new Reply.Broken("", Reply.Break.STALL);
        ChatModel model = ResilientChatModel.builder("chat")
                .member("first", firstModel(protocol))
                .memberWithoutRetries("second", new ChatModel() {
                    @Override
                    public ChatResponse call(Prompt prompt) {
                        return answer;
                    }

                    @Override
                    public Flux<ChatResponse> stream(Prompt prompt) {
                        return Flux.just(answer);
                    }
                })
                .idempotent(true)
                .policy(policy(Redundant.class).with(Redundant::timeout, 400))
                .build();

        assertThat(ask(model, streams)).isEqualTo("local");
    }

    @ParameterizedTest
    @CsvSource({
        "OPENAI,END", "OPENAI,DISCONNECT", "OPENAI,ERROR", "OPENAI,STALL",
        "ANTHROPIC,END", "ANTHROPIC,DISCONNECT", "ANTHROPIC,ERROR", "ANTHROPIC,STALL"
    })
    void brokenStream_fails_withoutASecondBeginning(Protocol protocol, Reply.Break how) throws IOException {
        first = _ -> new Reply.Broken("half", how);
        ChatModel model = pool(protocol)
                .policy(policy(Timeout.class).with(Timeout::betweenElements, how == Reply.Break.STALL ? 300 : 60_000))
                .build();
        List<String> received = new CopyOnWriteArrayList<>();

        assertThatThrownBy(() -> model.stream(PROMPT).doOnNext(received::add).blockLast())
                .isInstanceOf(how == Reply.Break.STALL ? TimeoutException.class : ModelException.class)
                .satisfies(this::assertNoLeak);

        assertThat(received).containsExactly("half");
        assertThat(requests()).containsExactly(1, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "OPENAI,400,invalid_request_error", "OPENAI,401,invalid_api_key",
        "ANTHROPIC,400,invalid_request_error", "ANTHROPIC,401,authentication_error"
    })
    void rejectedPromptOrKey_isNoOutage(Protocol protocol, int status, String code) throws IOException {
        first = _ -> new Reply.Failure(status, code, "");
        ChatModel model = pool(protocol).build();

        for (int i = 0; i < 4; i++) {
            boolean streams = i % 2 == 0;
            assertThatThrownBy(() -> ask(model, streams)).isInstanceOfSatisfying(ModelException.class, failure -> {
                assertThat(List.of(failure.member(), failure.status(), failure.code()))
                        .isEqualTo(List.of("first", status, code));
                assertThat(failure.original()).hasStackTraceContaining(PROMPT);
                assertNoLeak(failure);
            });
        }

        assertThat(requests()).containsExactly(4, 0);
    }

    @ParameterizedTest
    @EnumSource
    void allThrottled_theRetryWaitsForTheShortestDelay(Protocol protocol) throws IOException {
        first = _ -> requestsOfFirst.size() == 1
                ? new Reply.Failure(429, "rate_limit_error", "1")
                : new Reply.Text("late", 9);
        second = _ -> new Reply.Failure(429, "rate_limit_error", "50");

        assertThat(ask(pool(protocol).policy(QUICK).build(), false)).isEqualTo("late");

        assertThat(events.only(Event.AttemptFailed.class).delayNanos()).isBetween(1_000_000_000L, 2_000_000_000L);
    }

    @Test
    void totalOutage_sendsOnlyOurAttempts_andNoneAgainWithoutCredit() throws IOException {
        first = second = _ -> new Reply.Failure(500, "api_error", "");
        ChatModel model = pool(Protocol.OPENAI).policy(QUICK).build();
        assertThatThrownBy(() -> ask(model, false))
                .isInstanceOf(AllInstancesFailedException.class)
                .satisfies(this::assertNoLeak);
        assertThat(requests()).containsExactly(5, 5);

        first = _ -> new Reply.Failure(429, "insufficient_quota", "");
        second = _ -> new Reply.Failure(402, "billing_error", "");
        assertThatThrownBy(() -> ask(model, false)).isInstanceOf(AllInstancesFailedException.class);
        assertThat(requests()).containsExactly(6, 6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callThatMustNotBePaidTwice_isRepeatedOnlyIfItWasNotExecuted(boolean streams) throws IOException {
        ChatModel model = pool(Protocol.OPENAI)
                .idempotent(false)
                .policy(QUICK)
                .policy(policy(Redundant.class).with(Redundant::ejectAfter, 0))
                .build();
        first = _ -> new Reply.Broken("", Reply.Break.DISCONNECT);
        assertThatThrownBy(() -> ask(model, streams)).isInstanceOf(ModelException.class);
        assertThat(requests()).containsExactly(1, 0);

        first = _ -> new Reply.Failure(429, "rate_limit_error", "");
        second = _ -> requestsOfSecond.size() == 1
                ? new Reply.Failure(429, "rate_limit_error", "")
                : new Reply.Text("late", 9);
        assertThat(ask(model, streams)).isEqualTo("late");
        assertThat(requests()).containsExactly(3, 2);

        closeFirst();
        assertThat(ask(model, streams)).isEqualTo("late");
    }

    @Test
    void builder_asksForWhatItCannotKnow() throws IOException {
        ChatModel unknown = _ -> new ChatResponse(List.of(new Generation(new AssistantMessage("own"))));
        ResilientChatModel.Builder builder = ResilientChatModel.builder("chat");

        assertThatThrownBy(() -> builder.member("own", unknown)).hasMessageContaining("memberWithoutRetries");
        assertThatThrownBy(builder.memberWithoutRetries("own", unknown)::build)
                .hasMessageContaining("idempotent(true)");
        assertThat(builder.idempotent(true).build().call("hello")).isEqualTo("own");
    }
}
