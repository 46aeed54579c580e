package dev.reknit.models;

import dev.reknit.Tenant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.samples.assistant.standin.Request;
import dev.reknit.samples.assistant.standin.StandIn;
import dev.reknit.springai.ResilientChatModel;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.internal.store.Hooks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.anthropic.AnthropicChatOptions;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.openai.OpenAiChatOptions;
import reactor.core.scheduler.Schedulers;

/** Two stand-ins with scripted replies, Spring AI's models for them, and an environment in real time. */
abstract class Providers {

    @Tenant
    static final ScopedValue<String> TENANT = ScopedValue.newInstance();

    static final String KEY = "sk-secret-key";

    final RecordedEvents events = new RecordedEvents();
    final List<Request> requestsOfFirst = new CopyOnWriteArrayList<>();
    final List<Request> requestsOfSecond = new CopyOnWriteArrayList<>();
    volatile Function<Request, Reply> first = _ -> new Reply.Text("from first", 100);
    volatile Function<Request, Reply> second = _ -> new Reply.Text("from second", 100);

    @TempDir
    Path folder;

    private final List<StandIn> servers = new ArrayList<>();
    private Environment.Binding binding;

    @BeforeEach
    final void start() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        environment.add(events);
        binding = environment.bind();
    }

    @AfterEach
    final void stop() {
        Hooks.LISTENERS.clear();
        servers.forEach(StandIn::close);
        Schedulers.shutdownNow(); // Only new threads inherit the environment of the next test.
        Reknit.shutdown();
        binding.close();
    }

    /** Returns a pool whose first member has a protocol, and whose second has the other. */
    final ResilientChatModel.Builder pool(Protocol ofFirst) throws IOException {
        return ResilientChatModel.builder("chat")
                .member("first", firstModel(ofFirst))
                .member("second", secondModel(ofFirst == Protocol.OPENAI ? Protocol.ANTHROPIC : Protocol.OPENAI))
                .idempotent(true);
    }

    final ChatModel firstModel(Protocol protocol) throws IOException {
        return model(protocol, request -> {
            requestsOfFirst.add(request);
            return first.apply(request);
        });
    }

    final ChatModel secondModel(Protocol protocol) throws IOException {
        return model(protocol, request -> {
            requestsOfSecond.add(request);
            return second.apply(request);
        });
    }

    /** Returns a model with Spring AI's defaults, which include retries. */
    final ChatModel model(Protocol protocol, Function<Request, Reply> script) throws IOException {
        StandIn server = new StandIn(protocol, script);
        servers.add(server);
        return protocol == Protocol.OPENAI
                ? OpenAiChatModel.builder()
                        .options(OpenAiChatOptions.builder()
                                .baseUrl(server.url())
                                .apiKey(KEY)
                                .model("OPENAI")
                                .build())
                        .build()
                : AnthropicChatModel.builder()
                        .options(AnthropicChatOptions.builder()
                                .baseUrl(server.url())
                                .apiKey(KEY)
                                .model("ANTHROPIC")
                                .build())
                        .build();
    }

    final void closeFirst() {
        servers.getFirst().close();
    }

    final List<Integer> requests() {
        return List.of(requestsOfFirst.size(), requestsOfSecond.size());
    }
}
