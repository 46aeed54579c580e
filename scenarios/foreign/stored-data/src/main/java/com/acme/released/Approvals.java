package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A workflow that receives messages, and catches an exception with fields. Its steps append to {@code effects.txt}. */
final class Approvals {
    private static final Duration CENTURY = Duration.ofDays(36_500);

    record Vote(String by) {}

    static final class OverBudget extends Exception {
        private static final long serialVersionUID = 1;

        private final int limit;

        @SuppressWarnings("serial") // List.of is serializable
        private final List<String> approvers;

        OverBudget(int limit, List<String> approvers) {
            super("over budget", new ArithmeticException("overflow"));
            this.limit = limit;
            this.approvers = approvers;
        }
    }

    private Approvals() {}

    static void start(String claim) {
        Workflows.start(() -> approve(claim));
    }

    /** Sends a message, whose id is the name of the voter. */
    static Delivery send(String claim, String name, String voter) {
        return Workflows.send("approve", claim, name, new Vote(voter), voter);
    }

    static WorkflowRun find(String claim) {
        return Workflows.find("approve", claim).orElseThrow();
    }

    @Workflow(name = "approve", keep = "36500d", keepFailed = "36500d", restartFailed = true, concurrency = 2)
    static String approve(@Key String claim) {
        String budget = "within budget";
        try {
            check(claim);
        } catch (OverBudget e) {
            budget = e.getMessage() + " " + e.limit + " " + e.approvers + " " + e.getCause();
        }
        Optional<Vote> first = Workflows.receive("vote", Vote.class, CENTURY);
        Optional<Vote> veto = Workflows.receive("veto", Vote.class, Duration.ZERO);
        count(claim);
        Optional<Vote> close = Workflows.receive("close", Vote.class, CENTURY);
        Optional<Vote> second = Workflows.receive("vote", Vote.class, Duration.ZERO);
        return budget + ", " + voters(List.of(first, veto, close, second));
    }

    private static List<String> voters(List<Optional<Vote>> votes) {
        return votes.stream().map(each -> each.map(Vote::by).orElse("none")).toList();
    }

    @Step
    static void check(String claim) throws OverBudget {
        Orders.record(claim, "check");
        throw new OverBudget(500, List.of("ann", "bob"));
    }

    @Step
    static void count(String claim) {
        Orders.record(claim, "count");
    }
}
