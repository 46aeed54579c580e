package dev.reknit.samples.assistant;

import dev.reknit.Atomic;
import dev.reknit.Idempotent;
import dev.reknit.Step;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.Map;
import org.springframework.ai.tool.annotation.Tool;

/** The tools of the agent. */
final class OrderTools {

    static final String APPROVAL = "approval";

    private static final Map<String, Integer> PRICES = Map.of("A-17", 2_500, "B-4", 990);

    @Tool(description = "Returns the price of an order")
    @Step
    String lookUp(String order) {
        Integer cents = PRICES.get(order);
        return cents == null ? "There is no such order." : "The price was " + cents + " cents.";
    }

    /** Only the body of a workflow can wait, so this tool is no step. It acts in one. */
    @Tool(description = "Refunds an order, if a person approves")
    @Idempotent
    String refund(String order, int cents) {
        if (cents <= 0) {
            return "The amount must be positive.";
        }
        Workflows.publish("May " + cents + " cents be refunded for " + order + "?");
        if (!Workflows.receive(APPROVAL, Boolean.class, Duration.ofDays(3)).orElse(false)) {
            return "The refund was declined.";
        }
        pay(cents);
        return "The refund was paid.";
    }

    @Step
    @Atomic
    void pay(int cents) {
        Tenants.account().refund(cents);
    }
}
