package dev.reknit.samples.assistant.standin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The bodies and events of a provider's chat API. */
public enum Protocol {
    OPENAI {
        @Override
        Stream<JsonNode> toolResults(JsonNode message) {
            return message.path("role").asString().equals("tool") ? Stream.of(message.path("content")) : Stream.empty();
        }

        @Override
        String error(String type, String message) {
            return json(Map.of("error", Map.of("type", type, "code", type, "message", message)));
        }

        @Override
        String answer(String text, Reply.@Nullable Call call, int tokens) {
            Map<String, Object> message = new HashMap<>(delta(text, call));
            message.put("role", "assistant");
            return completion("", List.of(choice("message", message, finishReason(call))), usage(tokens));
        }

        @Override
        List<String> opening() {
            return List.of(chunk(Map.of("role", "assistant", "content", ""), null));
        }

        @Override
        String word(String text) {
            return chunk(delta(text, null), null);
        }

        @Override
        List<String> closing(Reply.@Nullable Call call, int tokens) {
            return List.of(
                    chunk(delta("", call), null),
                    chunk(Map.of(), finishReason(call)),
                    "data: " + completion(".chunk", List.of(), usage(tokens)),
                    "data: [DONE]");
        }

        @Override
        String errorEvent(String message) {
            return "data: " + error("server_error", message);
        }

        private static Map<String, Object> delta(String text, Reply.@Nullable Call call) {
            if (call == null) {
                return Map.of("content", text);
            }
            Map<String, String> function = Map.of("name", call.tool(), "arguments", call.arguments());
            return Map.of(
                    "tool_calls", List.of(Map.of("index", 0, "id", id(), "type", "function", "function", function)));
        }

        private static String finishReason(Reply.@Nullable Call call) {
            return call == null ? "stop" : "tool_calls";
        }

        private static Map<String, Integer> usage(int tokens) {
            return Map.of(
                    "prompt_tokens", tokens / 2, "completion_tokens", tokens - tokens / 2, "total_tokens", tokens);
        }

        private static String chunk(Map<String, Object> delta, @Nullable String finishReason) {
            return "data: " + completion(".chunk", List.of(choice("delta", delta, finishReason)), null);
        }

        private static Object choice(String part, Map<String, Object> content, @Nullable String finishReason) {
            return JSON.createObjectNode()
                    .put("index", 0)
                    .putPOJO(part, content)
                    .put("finish_reason", finishReason);
        }

        private static String completion(String kind, List<Object> choices, @Nullable Object usage) {
            return json(JSON.createObjectNode()
                    .put("id", "chatcmpl-1")
                    .put("object", "chat.completion" + kind)
                    .put("created", 1)
                    .put("model", "stand-in")
                    .putPOJO("choices", choices)
                    .putPOJO("usage", usage));
        }
    },

    ANTHROPIC {
        @Override
        Stream<JsonNode> toolResults(JsonNode message) {
            return message.path("content")
                    .valueStream()
                    .filter(each -> each.path("type").asString().equals("tool_result"))
                    .map(each -> each.path("content"));
        }

        @Override
        String error(String type, String message) {
            return json(Map.of("type", "error", "error", Map.of("type", type, "message", message)));
        }

        @Override
        String answer(String text, Reply.@Nullable Call call, int tokens) {
            List<Object> content = call == null
                    ? List.of(Map.of("type", "text", "text", text))
                    : List.of(
                            Map.of("type", "thinking", "thinking", "A tool helps.", "signature", "signed"),
                            toolUse(call.tool(), JSON.readTree(call.arguments())));
            return json(message(content, stopReason(call), tokens));
        }

        @Override
        List<String> opening() {
            return List.of(
                    event("message_start", Map.of("message", message(List.of(), null, 0))),
                    event(
                            "content_block_start",
                            Map.of("index", 0, "content_block", Map.of("type", "text", "text", ""))));
        }

        @Override
        String word(String text) {
            return event(
                    "content_block_delta", Map.of("index", 0, "delta", Map.of("type", "text_delta", "text", text)));
        }

        @Override
        List<String> closing(Reply.@Nullable Call call, int tokens) {
            List<String> events = new ArrayList<>(List.of(event("content_block_stop", Map.of("index", 0))));
            if (call != null) {
                Map<String, String> input = Map.of("type", "input_json_delta", "partial_json", call.arguments());
                events.add(event(
                        "content_block_start", Map.of("index", 1, "content_block", toolUse(call.tool(), Map.of()))));
                events.add(event("content_block_delta", Map.of("index", 1, "delta", input)));
                events.add(event("content_block_stop", Map.of("index", 1)));
            }
            events.add(event(
                    "message_delta",
                    Map.of(
                            "delta",
                            Map.of("stop_reason", stopReason(call)),
                            "usage",
                            Map.of("output_tokens", tokens))));
            events.add(event("message_stop", Map.of()));
            return events;
        }

        @Override
        String errorEvent(String message) {
            return "event: error\ndata: " + error("overloaded_error", message);
        }

        private static Object toolUse(String tool, Object input) {
            return Map.of("type", "tool_use", "id", id(), "name", tool, "input", input);
        }

        private static String stopReason(Reply.@Nullable Call call) {
            return call == null ? "end_turn" : "tool_use";
        }

        private static Object message(List<Object> content, @Nullable String stopReason, int tokens) {
            return JSON.createObjectNode()
                    .put("id", "msg_1")
                    .put("type", "message")
                    .put("role", "assistant")
                    .put("model", "stand-in")
                    .put("stop_reason", stopReason)
                    .putPOJO("content", content)
                    .putPOJO("usage", Map.of("input_tokens", tokens / 2, "output_tokens", tokens - tokens / 2));
        }

        private static String event(String type, Map<String, Object> fields) {
            Map<String, Object> all = new HashMap<>(fields);
            all.put("type", type);
            return "event: " + type + "\ndata: " + json(all);
        }
    };

    private static final JsonMapper JSON = JsonMapper.shared();

    abstract Stream<JsonNode> toolResults(JsonNode message);

    abstract String error(String type, String message);

    abstract String answer(String text, Reply.@Nullable Call call, int tokens);

    abstract List<String> opening();

    abstract String word(String text);

    abstract List<String> closing(Reply.@Nullable Call call, int tokens);

    abstract String errorEvent(String message);

    Request parse(byte[] body) {
        JsonNode json = JSON.readTree(body);
        List<JsonNode> messages = json.path("messages").valueStream().toList();
        String text = messages.stream()
                .filter(each -> each.path("role").asString().equals("user"))
                .map(each -> each.path("content").asString(""))
                .findFirst()
                .orElse("");
        return new Request(
                text,
                messages.stream()
                        .flatMap(this::toolResults)
                        .map(JsonNode::asString)
                        .toList(),
                json);
    }

    private static String id() {
        return "call_" + UUID.randomUUID();
    }

    private static String json(Object value) {
        return JSON.writeValueAsString(value);
    }
}
