package dev.reknit.springai;

import com.openai.client.OpenAIClient;
import com.openai.client.OpenAIClientAsync;
import com.openai.errors.OpenAIServiceException;
import dev.reknit.Verdict;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.observation.ChatModelObservationConvention;
import org.springframework.ai.openai.OpenAiChatModel;

/** The client for OpenAI, and for services with the same protocol. */
final class OpenAiProvider extends Provider {

    private static final int FIRST_ERROR_STATUS = 400;

    /** Declares the general type, so that a caller's verification does not load this class. */
    static Provider create() {
        return new OpenAiProvider();
    }

    @Override
    ChatModel withoutRetries(ChatModel model) {
        OpenAiChatModel copy = OpenAiChatModel.builder()
                .openAiClient(part(model, OpenAIClient.class).withOptions(client -> client.maxRetries(0)))
                .openAiClientAsync(part(model, OpenAIClientAsync.class).withOptions(client -> client.maxRetries(0)))
                .options(((OpenAiChatModel) model).getOptions())
                .observationRegistry(part(model, ObservationRegistry.class))
                .build();
        copy.setObservationConvention(part(model, ChatModelObservationConvention.class));
        return copy;
    }

    @Override
    boolean marksEndOfStream() {
        return true;
    }

    /** The first chunk has only the role. */
    @Override
    boolean isPreamble(ChatResponse element) {
        return element.getResults().stream()
                .map(Generation::getOutput)
                .allMatch(message -> !message.hasToolCalls()
                        && message.getMedia().isEmpty()
                        && Stream.of(
                                        message.getText(),
                                        message.getMetadata().get("reasoningContent"),
                                        message.getMetadata().get("refusal"))
                                .allMatch(each -> each == null || "".equals(each)));
    }

    @Override
    @Nullable
    Failure readResponse(Throwable failure) {
        if (!(failure instanceof OpenAIServiceException response)) {
            return null;
        }
        int status = response.statusCode();
        Optional<String> type = optional(response::type);
        Verdict verdict;
        if (status < FIRST_ERROR_STATUS) { // The error is an event of a stream.
            verdict = type.equals(Optional.of("invalid_request_error")) ? Verdict.ANSWER : Verdict.TRANSIENT;
        } else if (type.equals(Optional.of("insufficient_quota"))) {
            verdict = NO_CREDIT;
        } else {
            verdict = ofStatus(status, response.headers()::values);
        }
        return new Failure(status, code(optional(response::code).or(() -> type), failure), verdict);
    }

    /** The client throws if a proxy or another service has sent a body of another form. */
    private static Optional<String> optional(Supplier<Optional<String>> field) {
        try {
            return field.get();
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
