package dev.reknit.samples.assistant;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.BreakerScope;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.springai.ResilientChatModel;
import java.time.temporal.ChronoUnit;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.anthropic.AnthropicChatOptions;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.openai.OpenAiChatOptions;

/** Makes one model of two providers. */
final class Models {

    static final int MAX_ANSWER_TOKENS = 400;

    /** The address, key and model of a provider. */
    record Access(String url, String key, String model) {
        @Override
        public String toString() {
            return model;
        }
    }

    private Models() {}

    static ChatModel of(Access openAi, Access anthropic) {
        ChatModel first = OpenAiChatModel.builder()
                .options(OpenAiChatOptions.builder()
                        .baseUrl(openAi.url())
                        .apiKey(openAi.key())
                        .model(openAi.model())
                        .maxCompletionTokens(MAX_ANSWER_TOKENS)
                        .build())
                .build();
        ChatModel second = AnthropicChatModel.builder()
                .options(AnthropicChatOptions.builder()
                        .baseUrl(anthropic.url())
                        .apiKey(anthropic.key())
                        .model(anthropic.model())
                        .maxTokens(MAX_ANSWER_TOKENS)
                        .build())
                .build();
        return ResilientChatModel.builder("chat")
                .member("openai", first)
                .member("anthropic", second)
                .idempotent(true)
                .policy(policy(RateLimit.class)
                        .with(RateLimit::value, 60_000)
                        .with(RateLimit::windowUnit, ChronoUnit.MINUTES)
                        .with(RateLimit::type, RateLimitType.SMOOTH)
                        .with(RateLimit::maxWait, 60_000)
                        .with(RateLimit::scope, BreakerScope.TENANT))
                .build();
    }
}
