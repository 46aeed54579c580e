package dev.reknit.springai;

import com.anthropic.errors.AnthropicServiceException;
import com.anthropic.models.ErrorType;
import dev.reknit.Verdict;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.anthropic.AnthropicChatModel;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.observation.ChatModelObservationConvention;

/** The client for Anthropic. */
final class AnthropicProvider extends Provider {

    private static final int FIRST_ERROR_STATUS = 400;
    private static final int PAYMENT_REQUIRED = 402;

    /** Declares the general type, so that a caller's verification does not load this class. */
    static Provider create() {
        return new AnthropicProvider();
    }

    @Override
    ChatModel withoutRetries(ChatModel model) {
        AnthropicChatModel original = (AnthropicChatModel) model;
        // A model that is given no asynchronous client streams through this one.
        AnthropicChatModel copy = AnthropicChatModel.builder()
                .anthropicClient(original.getAnthropicClient().withOptions(client -> client.maxRetries(0)))
                .options(original.getOptions())
                .observationRegistry(part(model, ObservationRegistry.class))
                .build();
        copy.setObservationConvention(part(model, ChatModelObservationConvention.class));
        return copy;
    }

    @Override
    boolean marksEndOfStream() {
        return true;
    }

    @Override
    @Nullable
    Failure readResponse(Throwable failure) {
        if (!(failure instanceof AnthropicServiceException response)) {
            return null;
        }
        int status = response.statusCode();
        Optional<ErrorType> type = response.errorType();
        Verdict verdict;
        if (status < FIRST_ERROR_STATUS) { // The error is an event of a stream.
            verdict = type.equals(Optional.of(ErrorType.INVALID_REQUEST_ERROR)) ? Verdict.ANSWER : Verdict.TRANSIENT;
        } else {
            verdict = status == PAYMENT_REQUIRED ? NO_CREDIT : ofStatus(status, response.headers()::values);
        }
        return new Failure(status, code(type.map(ErrorType::toString), failure), verdict);
    }
}
