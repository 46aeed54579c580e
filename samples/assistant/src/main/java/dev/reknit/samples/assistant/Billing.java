package dev.reknit.samples.assistant;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.reknit.Atomic;
import dev.reknit.Step;
import dev.reknit.workflow.Workflows;
import java.util.Objects;
import java.util.stream.Collectors;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.model.ChatResponse;

/** Reserves tokens before model calls, and settles them afterwards. As an advisor, it does so for each turn. */
final class Billing implements CallAdvisor {

    /** Covers the roles, the tool definitions and the instructions that a provider adds. */
    private static final int OVERHEAD_TOKENS = 1_500;

    /** Returns the most that a call can cost, since no token is shorter than a byte. */
    static long maxCost(String text) {
        return text.getBytes(UTF_8).length + OVERHEAD_TOKENS + Models.MAX_ANSWER_TOKENS;
    }

    static long cost(ChatResponse response) {
        return response.getMetadata().getUsage().getTotalTokens();
    }

    @Step(undo = "release")
    @Atomic
    String reserve(long tokens) {
        Tenants.account().reserve(Workflows.stepKey(), tokens);
        return Workflows.stepKey();
    }

    /** Frees a reservation that a failed or cancelled run has left open. */
    @Atomic
    void release(long tokens) {
        Tenants.account().settle(Workflows.stepKey(), 0);
    }

    @Step
    @Atomic
    void settle(String reservation, long tokens) {
        Tenants.account().settle(reservation, tokens);
    }

    @Override
    public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
        String reservation = reserve(maxCost(
                request.prompt().getInstructions().stream().map(Billing::text).collect(Collectors.joining())));
        ChatClientResponse response = chain.nextCall(request);
        settle(reservation, cost(Objects.requireNonNull(response.chatResponse())));
        return response;
    }

    private static String text(Message message) {
        return switch (message) {
            case AssistantMessage answer -> answer.getText() + answer.getToolCalls();
            case ToolResponseMessage results -> results.getResponses().toString();
            default -> String.valueOf(message.getText());
        };
    }

    @Override
    public String getName() {
        return "billing";
    }

    /** Places this advisor inside the tool loop. */
    @Override
    public int getOrder() {
        return 0;
    }
}
