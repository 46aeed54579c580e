package dev.reknit.springai;

import dev.reknit.Step;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.content.MediaContent;

/**
 * One call of a model in the body of a workflow. The prompt is in the receiver of the step, which is not recorded, and
 * only its fingerprint is an argument. The fingerprint and the name of the step are stored, and must not change.
 */
final class RecordedCall {

    private final Prompt request;
    private final Function<Prompt, ChatResponse> model;

    private RecordedCall(Prompt request, Function<Prompt, ChatResponse> model) {
        this.request = request;
        this.model = model;
    }

    /** Makes the call, or takes its response from the history. */
    static ChatResponse make(Prompt request, Function<Prompt, ChatResponse> model) {
        return RecordedResponses.decode(new RecordedCall(request, model).call(fingerprint(request)));
    }

    @Step(name = "model")
    Map<String, Object> call(String fingerprint) {
        return RecordedResponses.encode(model.apply(request));
    }

    /**
     * Hashes the messages and the schema of the answer. Like the inside of any step, the members, their options and the
     * descriptions of the tools may change between deployments.
     */
    private static String fingerprint(Prompt request) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
        for (Message each : request.getInstructions()) {
            add(digest, each.getMessageType().getValue());
            forEachText(each, text -> add(digest, text));
            if (each instanceof MediaContent content) {
                // The name of a medium is random by default.
                content.getMedia().forEach(medium -> add(digest, medium.getData()));
            }
        }
        add(digest, Objects.requireNonNullElse(PoolOptions.of(request).getOutputSchema(), ""));
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Spring AI puts the platform's line separator into prompts, and a run may move to another platform. */
    private static void add(MessageDigest digest, Object part) {
        byte[] bytes = part instanceof byte[] data
                ? data
                : part.toString().replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8);
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        digest.update(bytes);
    }

    /** Passes on the text of a message, and that of its tool calls or tool results. */
    static void forEachText(Message message, Consumer<String> action) {
        action.accept(Objects.requireNonNullElse(message.getText(), ""));
        switch (message) {
            case AssistantMessage answer ->
                answer.getToolCalls().forEach(each -> forEach(action, each.id(), each.name(), each.arguments()));
            case ToolResponseMessage results ->
                results.getResponses().forEach(each -> forEach(action, each.id(), each.name(), each.responseData()));
            default -> {}
        }
    }

    private static void forEach(Consumer<String> action, @Nullable String... texts) {
        for (String each : texts) {
            action.accept(Objects.requireNonNullElse(each, ""));
        }
    }
}
