package dev.reknit.models;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.reknit.BreakerScope;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.Workflow;
import dev.reknit.runtime.Guard;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.springai.ResilientChatModel;
import dev.reknit.workflow.RunProgress;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.tool.annotation.Tool;

/** The code of docs/calls/models.md. */
@Tag("integration")
class GuideTest extends Providers {

    static ChatModel model(OpenAiChatModel openAi, AnthropicChatModel anthropic) {
        return ResilientChatModel.builder("chat")
                .member("openai", openAi)
                .member("anthropic", anthropic)
                .idempotent(true) // a call may be paid twice
                .policy(Guard.policy(RateLimit.class) // 60,000 tokens a minute for each tenant
                        .with(RateLimit::value, 60_000)
                        .with(RateLimit::windowUnit, ChronoUnit.MINUTES)
                        .with(RateLimit::scope, BreakerScope.TENANT))
                .policy(Guard.policy(Timeout.class).with(Timeout::betweenElements, 20_000))
                .build();
    }

    static class Support {
        private final ChatClient chat;

        Support(ChatModel model) {
            chat = ChatClient.create(model);
        }

        @Workflow(failOn = {}) // an outage blocks the run, until an operator retries it
        String answer(@Key String ticket, String question) {
            return chat.prompt(question).tools(this).call().content();
        }

        @Tool(description = "Returns the price of an order")
        @Step
        int lookUp(String order) {
            return 2500;
        }

        @Tool(description = "Refunds an order, if a person approves")
        @Idempotent // no step, so that it can wait
        String refund(String order) {
            boolean approved = Workflows.receive("approval", Boolean.class, Duration.ofDays(3))
                    .orElse(false);
            return approved ? pay(order) : "declined";
        }

        @Step
        String pay(String order) {
            return "paid";
        }
    }

    @Test
    void page_hasThisCode() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/reknit/models/GuideTest.java"));
        String page = Files.readString(Path.of("../../../docs/calls/models.md"));

        assertThat(Pattern.compile("```java spring-ai(?:\\R@Tenant.*)?([^`]*)```")
                        .matcher(page)
                        .results())
                .hasSize(2)
                .allSatisfy(each -> assertThat(source).containsIgnoringWhitespaces(each.group(1)));
    }

    @Test
    void agent_waitsForTheApproval() throws IOException {
        first = request -> request.toolResults().isEmpty()
                ? new Reply.Call("refund", "{}", 10)
                : new Reply.Text(request.toolResults().getFirst(), 10);
        Support support = new Support(model(
                (OpenAiChatModel) firstModel(Protocol.OPENAI), (AnthropicChatModel) secondModel(Protocol.ANTHROPIC)));
        var _ = Workflows.serve(support);
        WorkflowRun run =
                ScopedValue.where(TENANT, "acme").call(() -> Workflows.start(() -> support.answer("t", "refund")));
        await().pollInSameThread().until(() -> run.progress().activity() == RunProgress.Activity.RECEIVING);

        var _ = Workflows.send(run.name(), "t", "approval", true);

        assertThat(run.await(Duration.ofMinutes(1))).isEqualTo("\"paid\"");
    }
}
