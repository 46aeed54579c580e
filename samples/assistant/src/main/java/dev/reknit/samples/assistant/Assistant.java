package dev.reknit.samples.assistant;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Key;
import dev.reknit.RateLimitException;
import dev.reknit.Workflow;
import dev.reknit.springai.ModelException;
import dev.reknit.workflow.Workflows;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;

/** The two workflows of the service. Each call of the model is a step. */
final class Assistant {

    private static final int DOCUMENTS_AT_ONCE = 4;

    private final ChatClient chat;
    private final Billing billing = new Billing();
    private final OrderTools tools = new OrderTools();

    /** The text is null if no provider has answered. */
    record Summary(@Nullable String text, long tokens) {}

    Assistant(ChatModel model) {
        chat = ChatClient.create(model);
    }

    @Workflow(name = "summaries", failOn = Account.BalanceTooLow.class)
    List<Summary> summarize(@Key String key, List<String> documents) {
        String reservation =
                billing.reserve(documents.stream().mapToLong(Billing::maxCost).sum());
        List<Summary> summaries = Workflows.map(documents, DOCUMENTS_AT_ONCE, this::summarizeOne);
        billing.settle(
                reservation, summaries.stream().mapToLong(Summary::tokens).sum());
        return summaries;
    }

    private Summary summarizeOne(String document) {
        try {
            ChatResponse response = Objects.requireNonNull(chat.prompt()
                    .system("Summarize the document in one sentence.")
                    .user(document)
                    .call()
                    .chatResponse());
            Generation answer = response.getResult();
            return new Summary(answer == null ? null : answer.getOutput().getText(), Billing.cost(response));
        } catch (ModelException | AllInstancesFailedException | RateLimitException unanswered) {
            return new Summary(null, 0); // The other documents are still summarized, and paid.
        }
    }

    // A run keeps its thread while a tool waits, so there are places for many approvals.
    @Workflow(name = "requests", failOn = Account.BalanceTooLow.class, concurrency = 1_000)
    @Nullable
    String answer(@Key String key, String request) {
        return chat.prompt()
                .system("You help the customers of a shop. Look an order up before you refund it.")
                .user(request)
                .tools(tools)
                .advisors(billing)
                .call()
                .content();
    }
}
