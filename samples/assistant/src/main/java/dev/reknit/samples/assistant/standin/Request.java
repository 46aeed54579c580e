package dev.reknit.samples.assistant.standin;

import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A request to a stand-in.
 *
 * @param text the first message of the user
 * @param toolResults the results of the tool calls so far
 * @param json the whole body
 */
public record Request(String text, List<String> toolResults, JsonNode json) {

    public boolean hasTools() {
        return json.has("tools");
    }

    boolean isStreamed() {
        return json.path("stream").asBoolean(false);
    }
}
