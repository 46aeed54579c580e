package dev.reknit.models;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.samples.assistant.standin.Request;
import dev.reknit.springai.ModelException;
import dev.reknit.springai.ResilientChatModel;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.testing.WorkflowCrashes;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.annotation.Tool;
import org.springframework.ai.tool.function.FunctionToolCallback;
import reactor.core.scheduler.Schedulers;

/** Spring AI's tool loop in the body of a workflow. */
@Tag("integration")
class AgentTest extends Providers {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AtomicInteger toolCalls = new AtomicInteger();

    record Answer(int turns) {}

    record Input(int turn) {}

    final class Tools {
        @Tool(description = "Reads a page")
        @Step
        String read() {
            toolCalls.incrementAndGet();
            return "page ".repeat(200);
        }
    }

    final class PlainTools {
        @Tool(description = "Reads a page")
        String read() {
            return "page " + toolCalls.incrementAndGet();
        }
    }

    static final class Agent {
        private final Function<String, Object> body;

        Agent(Function<String, Object> body) {
            this.body = body;
        }

        @Workflow(name = "agent")
        String run(@Key String key) {
            return String.valueOf(body.apply(key));
        }
    }

    private static Agent serve(Function<String, Object> body) {
        Agent agent = new Agent(body);
        var _ = Workflows.serve(agent);
        return agent;
    }

    /** Calls the tool as often as the text of the request says. */
    private static Reply loop(Request request) {
        int turns = request.toolResults().size();
        return turns < Integer.parseInt(request.text().lines().findFirst().orElseThrow())
                ? new Reply.Call("read", "{\"turn\": " + turns + "}", 100)
                : new Reply.Text("{\"turns\": " + turns + "}", 100);
    }

    /** Crashes once after each record is durable, and resumes the run each time. */
    private static String crashingAfterEachRecord(Agent agent, String key) {
        Set<Integer> crashed = ConcurrentHashMap.newKeySet();
        Hooks.LISTENERS.add((_, _, index, durable) -> {
            if (durable && crashed.add(index)) {
                throw new InternalError("crash");
            }
        });
        while (true) {
            try {
                return agent.run(key);
            } catch (InternalError crash) {
                assertThat(crash).hasMessage("crash");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void crashAfterEachRecord_repeatsNoModelCallAndNoTool(Protocol protocol) throws IOException {
        first = AgentTest::loop;
        ChatClient chat = ChatClient.create(pool(protocol).build());
        Agent agent =
                serve(turns -> chat.prompt(turns).tools(new Tools()).call().entity(Answer.class));

        assertThat(crashingAfterEachRecord(agent, "4")).isEqualTo(new Answer(4).toString());

        assertThat(requests()).containsExactly(5, 0);
        assertThat(toolCalls).hasValue(4);
        // Anthropic rejects a tool result whose call has lost its thinking block.
        assertThat(requestsOfFirst.getLast().json().toString().split("signed", -1))
                .hasSize(protocol == Protocol.ANTHROPIC ? 5 : 1);
    }

    @Test
    void crashBeforeEachRecord_repeatsOnlyTheUnrecordedCall() throws Exception {
        first = AgentTest::loop;
        ChatClient chat = ChatClient.create(pool(Protocol.OPENAI).build());
        Agent agent =
                serve(turns -> chat.prompt(turns).tools(new Tools()).call().content());

        assertThat(WorkflowCrashes.atEachRecord(() -> agent.run("2"))).contains("2");

        assertThat(requests()).containsExactly(6, 0);
    }

    @Test
    void history_growsInProportionToTheTurns() throws IOException {
        first = AgentTest::loop;
        ChatClient chat = ChatClient.create(pool(Protocol.OPENAI).build());
        Agent agent =
                serve(turns -> chat.prompt(turns).tools(new Tools()).call().content());
        List<Long> sizes = new ArrayList<>();

        for (String turns : List.of("4", "32")) {
            WorkflowRun run = Workflows.start(() -> agent.run(turns));
            var _ = run.await(TIMEOUT);
            WorkflowHistories.save(run, folder.resolve("history" + turns));
            sizes.add(Files.size(folder.resolve("history" + turns)));
        }

        assertThat(sizes.getLast()).isBetween(5 * sizes.getFirst(), 9 * sizes.getFirst());
    }

    @Test
    void replayWithAnotherPrompt_blocksTheRun() throws IOException {
        ChatModel model = pool(Protocol.OPENAI).build();
        AtomicInteger executions = new AtomicInteger();
        Agent agent = serve(_ -> model.call("confidential " + executions.incrementAndGet()));

        assertThatThrownBy(() -> crashingAfterEachRecord(agent, "k")).isInstanceOf(WorkflowException.class);

        assertThat(Workflows.find("agent", "k").orElseThrow().reason())
                .contains("model with other arguments")
                .doesNotContain("confidential");
        assertThat(requests()).containsExactly(1, 0);
    }

    @Test
    void callThatMustNotBePaidTwice_blocksTheRunAfterACrash() throws IOException {
        ChatModel model = pool(Protocol.OPENAI).idempotent(false).build();
        Agent agent = serve(_ -> model.call("hello"));
        assertThat(agent.run("whole")).isEqualTo("from first");

        assertThatThrownBy(() -> WorkflowCrashes.atEachRecord(() -> agent.run("k")))
                .hasMessageContaining("was interrupted");

        assertThat(requests()).containsExactly(1, 0);
    }

    @Test
    void failure_isRecorded_withoutTheProvidersText() throws IOException {
        first = _ -> new Reply.Failure(400, "invalid_request_error", "");
        ChatModel model = pool(Protocol.OPENAI).build();
        Agent agent = serve(_ -> {
            try {
                return model.call("hello");
            } catch (ModelException rejected) {
                return rejected.status() + " " + rejected.original();
            }
        });

        assertThat(crashingAfterEachRecord(agent, "k")).isEqualTo("400 null");
        assertThat(requests()).containsExactly(1, 0);
    }

    @Test
    void streamInABody_isRejected_onAnyThread_butWorksInAStep() throws IOException {
        ChatClient chat = ChatClient.create(pool(Protocol.OPENAI).build());
        Reader reader = new Reader(chat);
        Agent agent = serve(key -> switch (key) {
            case "here" -> chat.prompt("hello").stream().content().blockLast();
            case "elsewhere" ->
                chat.prompt("hello").stream()
                        .content()
                        .subscribeOn(Schedulers.boundedElastic())
                        .blockLast();
            default -> reader.whole();
        });

        for (String key : List.of("here", "elsewhere")) {
            assertThatThrownBy(() -> agent.run(key)).hasMessageContaining("read the whole stream in a @Step");
        }
        assertThat(crashingAfterEachRecord(agent, "step")).isEqualTo("from first");
        assertThat(requests()).containsExactly(1, 0);
    }

    record Reader(ChatClient chat) {
        @Step
        String whole() {
            return String.join("", chat.prompt("hello").stream().content().toIterable());
        }
    }

    @Test
    void toolThatAReplayWouldRepeat_isRejectedBeforeAnyCall_untilItIsAStep() throws IOException {
        first = AgentTest::loop;
        ChatClient chat = ChatClient.create(pool(Protocol.OPENAI).build());
        ToolCallback function = FunctionToolCallback.builder("read", (Input input) -> {
                    if (toolCalls.incrementAndGet() == 2) {
                        throw new IllegalStateException("no such page");
                    }
                    return "page " + input.turn();
                })
                .inputType(Input.class)
                .build();
        Agent agent = serve(key -> switch (key) {
            case "method" -> chat.prompt("2").tools(new PlainTools()).call().content();
            case "function" -> chat.prompt("2").tools(function).call().content();
            default ->
                chat.prompt("2").tools(ResilientChatModel.step(function)).call().content();
        });

        assertThatThrownBy(() -> agent.run("method")).hasMessageContainingAll("add @Step to", "PlainTools.read");
        assertThatThrownBy(() -> agent.run("function")).hasMessageContaining("ResilientChatModel.step(tool)");
        assertThat(requests()).containsExactly(0, 0);

        assertThat(crashingAfterEachRecord(agent, "wrapped")).contains("2");
        assertThat(toolCalls).hasValue(2);
        assertThat(requestsOfFirst.getLast().toolResults()).containsExactly("\"page 0\"", "no such page");
    }
}
