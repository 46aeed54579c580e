package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.Workflows;
import java.time.Duration;

/**
 * A workflow that the messages of {@code sendOrStart} start. A run receives a given number of edits, and continues
 * between them. The step appends to {@code effects.txt}.
 */
final class Edits {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private static volatile String starved = "";

    private Edits() {}

    /** Lets the body of a document's run meet a full heap, in this process only. */
    static void starve(String document) {
        starved = document;
    }

    /** The text is also the id of the message. */
    static Delivery send(String document, String text, int edits) {
        return Workflows.sendOrStart(() -> index(document, edits), "edit", text, text);
    }

    /** Returns the state of a run, its activity, and its number of unread messages. */
    static String status(String document) {
        try {
            return Workflows.find("index", document)
                    .map(run -> run.state() + " " + run.progress().activity() + " "
                            + run.progress().unreadMessages().size())
                    .orElse("absent");
        } catch (WorkflowException replaced) {
            return replaced.toString(); // A waiting message has started the next run since the lookup.
        }
    }

    @Workflow(name = "index", keep = "36500d", keepFailed = "36500d")
    static void index(@Key String document, int edits) {
        if (document.equals(starved)) {
            throw new OutOfMemoryError("simulated");
        }
        if (edits > 0) {
            write(document, Workflows.receive("edit", String.class, FOR_EVER).orElseThrow() + edits);
        }
        if (edits > 1) {
            Workflows.continueWith(() -> index(document, edits - 1));
        }
    }

    @Step
    static void write(String document, String text) {
        Orders.record(document, text);
    }
}
