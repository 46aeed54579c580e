package com.acme;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.io.IOException;

/** Leaves a parent that waits for a blocked child. Both have a secret. */
public final class Imports {
    record Status(String clientSecret) {}

    @Workflow
    void batch(@Key String id) {
        book();
        Workflows.publish(new Status(Shop.SECRET));
        Workflows.startChild(() -> load("ignored.csv"));
        Workflows.startChild(() -> load("prices.csv")).await();
    }

    @Step
    @Atomic
    static void book() {}

    @Workflow(failOn = IllegalArgumentException.class)
    @Step
    void load(@Key String file) {
        throw new IllegalStateException("unavailable, password=" + Shop.SECRET);
    }

    @Workflow
    void login() {
        throw new TokenException();
    }

    static final class TokenException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TokenException() {
            super("expired");
        }
    }

    public static void main(String[] arguments) throws IOException {
        Imports imports = new Imports();
        Workflows.serve(imports);
        Workflows.start(() -> imports.login());
        System.out.println(Workflows.start(() -> imports.batch("b")).key());
        System.in.read();
    }
}
