package dev.reknit.springai;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.AssistantMessage.ToolCall;
import org.springframework.ai.chat.metadata.ChatGenerationMetadata;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.metadata.DefaultUsage;
import org.springframework.ai.chat.metadata.Usage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.content.Media;
import org.springframework.ai.util.JacksonUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.MimeType;

/**
 * Converts a response to maps, lists and plain values, so that a history names no class of Spring AI. The keys are
 * stored, and must not change. Metadata of other types is omitted, except for the thinking blocks that Anthropic
 * requires back in a tool loop.
 */
@SuppressWarnings("unchecked") // Each key has one type.
final class RecordedResponses {

    private static final String THINKING = "anthropicThinkingContents";
    private static final String THINKING_CLASS =
            "org.springframework.ai.anthropic.AnthropicChatModel$AnthropicThinkingContent";

    private static final Set<Class<?>> PLAIN =
            Set.of(String.class, Boolean.class, Integer.class, Long.class, Double.class, Float.class);

    private RecordedResponses() {}

    static Map<String, Object> encode(ChatResponse response) {
        ChatResponseMetadata metadata = response.getMetadata();
        Usage usage = metadata.getUsage();
        Map<String, @Nullable Object> record = new LinkedHashMap<>();
        record.put(
                "results",
                response.getResults().stream().map(RecordedResponses::encode).toList());
        record.put("id", metadata.getId());
        record.put("model", metadata.getModel());
        record.put("promptTokens", usage.getPromptTokens());
        record.put("completionTokens", usage.getCompletionTokens());
        record.put("totalTokens", usage.getTotalTokens());
        record.put("cacheReadTokens", usage.getCacheReadInputTokens());
        record.put("cacheWriteTokens", usage.getCacheWriteInputTokens());
        record.put("metadata", plain(metadata.entrySet()));
        return withoutNulls(record);
    }

    private static Map<String, Object> encode(Generation result) {
        AssistantMessage message = result.getOutput();
        Map<String, @Nullable Object> record = new LinkedHashMap<>();
        record.put("text", message.getText());
        record.put(
                "toolCalls",
                message.getToolCalls().stream()
                        .map(each -> List.of(each.id(), each.type(), each.name(), each.arguments()))
                        .toList());
        record.put(
                "media",
                message.getMedia().stream()
                        .map(each -> List.of(
                                each.getMimeType().toString(),
                                each.getName(),
                                Objects.requireNonNullElse(each.getId(), ""),
                                each.getData() instanceof byte[] bytes
                                        ? bytes
                                        : each.getData().toString()))
                        .toList());
        record.put("properties", plain(message.getMetadata().entrySet()));
        record.put(
                "thinking",
                JacksonUtils.getDefaultJsonMapper()
                        .convertValue(message.getMetadata().get(THINKING), List.class));
        record.put("finishReason", result.getMetadata().getFinishReason());
        record.put("contentFilters", List.copyOf(result.getMetadata().getContentFilters()));
        record.put("metadata", plain(result.getMetadata().entrySet()));
        return withoutNulls(record);
    }

    private static Map<String, Object> withoutNulls(Map<String, @Nullable Object> record) {
        Map<String, Object> present = new LinkedHashMap<>();
        record.forEach((key, value) -> Optional.ofNullable(value).ifPresent(each -> present.put(key, each)));
        return present;
    }

    private static Map<String, Object> plain(Set<Map.Entry<String, Object>> entries) {
        Map<String, Object> kept = new LinkedHashMap<>();
        entries.stream()
                .filter(each -> isPlain(each.getValue()))
                .forEach(each -> kept.put(each.getKey(), copy(each.getValue())));
        return kept;
    }

    private static boolean isPlain(@Nullable Object value) {
        return switch (value) {
            case null -> false;
            case List<?> list -> list.stream().allMatch(RecordedResponses::isPlain);
            case Map<?, ?> map ->
                map.entrySet().stream().allMatch(each -> each.getKey() instanceof String && isPlain(each.getValue()));
            default -> PLAIN.contains(value.getClass());
        };
    }

    /** Replaces the collections of libraries by those of the JDK. */
    private static Object copy(Object value) {
        return switch (value) {
            case List<?> list -> list.stream().map(RecordedResponses::copy).toList();
            case Map<?, ?> map -> plain(((Map<String, Object>) map).entrySet());
            default -> value;
        };
    }

    /** Any key may be missing, since an operator can complete the step. */
    static ChatResponse decode(Map<String, Object> record) {
        Usage usage = new DefaultUsage(
                (Integer) record.get("promptTokens"),
                (Integer) record.get("completionTokens"),
                (Integer) record.get("totalTokens"),
                /* nativeUsage= */ null,
                (Long) record.get("cacheReadTokens"),
                (Long) record.get("cacheWriteTokens"));
        return new ChatResponse(
                RecordedResponses.<Map<String, Object>>list(record, "results").stream()
                        .map(RecordedResponses::decodeResult)
                        .toList(),
                ChatResponseMetadata.builder()
                        .id((String) record.getOrDefault("id", ""))
                        .model((String) record.getOrDefault("model", ""))
                        .usage(usage)
                        .metadata(map(record, "metadata"))
                        .build());
    }

    private static Generation decodeResult(Map<String, Object> record) {
        Map<String, Object> properties = map(record, "properties");
        List<Object> thinking = list(record, "thinking");
        // Without that client, no member needs the blocks.
        if (!thinking.isEmpty() && ClassUtils.isPresent(THINKING_CLASS, ChatModel.class.getClassLoader())) {
            Class<?> block = ClassUtils.resolveClassName(THINKING_CLASS, ChatModel.class.getClassLoader());
            properties.put(
                    THINKING,
                    thinking.stream()
                            .map(each -> JacksonUtils.getDefaultJsonMapper().convertValue(each, block))
                            .toList());
        }
        AssistantMessage message = AssistantMessage.builder()
                .content((String) record.get("text"))
                .properties(properties)
                .toolCalls(RecordedResponses.<List<String>>list(record, "toolCalls").stream()
                        .map(each -> new ToolCall(each.get(0), each.get(1), each.get(2), each.get(3)))
                        .toList())
                .media(RecordedResponses.<List<Object>>list(record, "media").stream()
                        .map(RecordedResponses::decodeMedium)
                        .toList())
                .build();
        return new Generation(
                message,
                ChatGenerationMetadata.builder()
                        .finishReason((String) record.get("finishReason"))
                        .contentFilters(new HashSet<>(list(record, "contentFilters")))
                        .metadata(map(record, "metadata"))
                        .build());
    }

    private static Media decodeMedium(List<Object> parts) {
        Media.Builder medium = Media.builder()
                .mimeType(MimeType.valueOf((String) parts.get(0)))
                .name((String) parts.get(1));
        if (!"".equals(parts.get(2))) {
            medium.id((String) parts.get(2));
        }
        return (parts.get(3) instanceof byte[] bytes ? medium.data(bytes) : medium.data((String) parts.get(3))).build();
    }

    private static <T> List<T> list(Map<String, Object> record, String key) {
        return (List<T>) record.getOrDefault(key, List.of());
    }

    private static Map<String, Object> map(Map<String, Object> record, String key) {
        return new LinkedHashMap<>((Map<String, Object>) record.getOrDefault(key, Map.of()));
    }
}
