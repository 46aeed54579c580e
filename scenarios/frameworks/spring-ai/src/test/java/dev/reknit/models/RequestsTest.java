package dev.reknit.models;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.BreakerScope;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Redundant;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.samples.assistant.standin.Request;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.ai.chat.client.AdvisorParams;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.openai.OpenAiChatOptions;
import org.springframework.ai.tool.annotation.Tool;

/** Options, tools and token limits through a pool. */
@Tag("integration")
class RequestsTest extends Providers {

    record Price(int cents) {}

    static final class Tools {
        @Tool(description = "Returns the price of an order")
        String lookUp() {
            return "2500";
        }
    }

    private static Reply withOneTool(Request request) {
        return request.toolResults().isEmpty()
                ? new Reply.Call("lookUp", "{}", 300)
                : new Reply.Text("costs " + request.toolResults().getFirst(), 300);
    }

    @Test
    void options_reachTheMembersThatUnderstandThem() throws IOException {
        first = _ -> new Reply.Failure(500, "api_error", "");
        second = _ -> new Reply.Text("{\"cents\": 5}", 10);
        ChatClient chat = ChatClient.create(pool(Protocol.OPENAI).build());

        Price price = chat.prompt("price")
                .options(OpenAiChatOptions.builder()
                        .model("large")
                        .seed(7)
                        .temperature(0.5)
                        .stopSequences(List.of("END")))
                .advisors(AdvisorParams.ENABLE_NATIVE_STRUCTURED_OUTPUT)
                .call()
                .entity(Price.class);

        assertThat(price).isEqualTo(new Price(5));
        assertThat(requestsOfFirst.getFirst().json().toString())
                .contains("\"model\":\"large\"", "\"seed\":7", "\"temperature\":0.5", "json_schema")
                .containsOnlyOnce("END");
        assertThat(requestsOfSecond.getFirst().json().toString())
                .contains("\"model\":\"ANTHROPIC\"", "\"temperature\":0.5", "json_schema")
                .containsOnlyOnce("END");
        assertThatThrownBy(() -> chat.prompt("price")
                        .options(ChatOptions.builder().model("large"))
                        .call()
                        .content())
                .isInstanceOf(RefusedCallException.class);
    }

    @ParameterizedTest
    @CsvSource({"OPENAI,false", "OPENAI,true", "ANTHROPIC,false", "ANTHROPIC,true"})
    void toolLoop_continuesOnTheOtherProvider_andItsTokensCountForItsTenant(Protocol protocol, boolean streams)
            throws IOException {
        first = request ->
                request.toolResults().isEmpty() ? withOneTool(request) : new Reply.Failure(429, "rate_limit_error", "");
        second = RequestsTest::withOneTool;
        ChatClient chat = ChatClient.create(pool(protocol)
                .policy(policy(Redundant.class).with(Redundant::ejectAfter, 0))
                .policy(policy(RateLimit.class)
                        .with(RateLimit::value, 1_300)
                        .with(RateLimit::windowUnit, ChronoUnit.DAYS)
                        .with(RateLimit::scope, BreakerScope.TENANT))
                .build());
        Function<String, String> ask =
                tenant -> ScopedValue.where(TENANT, tenant).call(() -> {
                    ChatClient.ChatClientRequestSpec request =
                            chat.prompt("price").tools(new Tools());
                    return streams
                            ? String.join("", request.stream().content().toIterable())
                            : request.call().content();
                });

        // Each turn is estimated at over 500 tokens, and costs 300. The fourth finds only 400.
        assertThat(ask.apply("acme")).contains("costs", "2500");
        assertThatThrownBy(() -> ask.apply("acme")).isInstanceOf(RateLimitException.class);
        assertThat(requests()).containsExactly(3, 1);
        assertThat(ask.apply("globex")).contains("costs", "2500");
    }

    @Test
    void keys_changeThePoliciesAndThePool_andMetersShowTheMembers() throws IOException {
        Reknit.metrics().countSuccesses(true);
        ChatModel model = pool(Protocol.OPENAI).build();
        Reknit.configuration().set(Providers.class.getName() + "/chatPool/Redundant/strategy", "ROUND_ROBIN");
        Reknit.configuration().set(Providers.class.getName() + "/chat/Retry/maxRetries", "0");

        assertThat(Stream.of(1, 2, 3, 4).map(_ -> model.call("hello"))).containsOnly("from first", "from second");
        first = second = _ -> new Reply.Failure(500, "api_error", "");
        assertThatThrownBy(() -> model.call("hello")).isInstanceOf(AllInstancesFailedException.class);

        assertThat(requests()).containsExactly(3, 3);
        assertThat(Reknit.metrics().meters())
                .filteredOn(each -> each.type().equals(Catalogue.MEMBER_CALLS)
                        && "second".equals(each.tags().get("member")))
                .extracting(each -> each.tags().get("memberResult") + " " + each.value())
                .containsExactlyInAnyOrder("succeeded 2", "failed 1", "abandoned 0");
    }
}
