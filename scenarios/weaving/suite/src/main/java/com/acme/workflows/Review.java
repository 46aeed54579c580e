package com.acme.workflows;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.util.List;
import java.util.Set;

/** Receives a record that copies a set, and calls a step with wide arguments. */
public final class Review {
    /** A request with a defensive copy. */
    public record Request(Set<String> approvers) {
        /** Copies the approvers. */
        public Request {
            approvers = Set.copyOf(approvers);
        }
    }

    @Workflow(name = "review")
    List<String> approvers(@Key String key, Request request) {
        return List.copyOf(request.approvers());
    }

    @Workflow(name = "screen")
    String screen(@Key String key) {
        return key.isEmpty() ? "" : join(1L, key, 2.5);
    }

    @Step
    String join(long first, String key, double last) {
        return first + key + last;
    }
}
