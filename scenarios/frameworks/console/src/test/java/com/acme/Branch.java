package com.acme;

import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** An application with two stores and a namesake. Answers each line of its input. */
public class Branch {
    @Checkpointed
    static class Account {
        @Key
        private final String name;

        private String password = "";

        Account(String name) {
            this.name = name;
        }

        @Journaled(arguments = true)
        void setPassword(String value) {
            password = value;
        }
    }

    @CircuitBreaker
    void get(String item) {}

    @Retry(maxRetries = 1, delay = 0, jitter = 0)
    @Bulkhead
    @CircuitBreaker(requestVolumeThreshold = 1_000)
    void call(boolean fails) {
        if (fails) {
            throw new IllegalStateException("down");
        }
    }

    @Workflow(name = "here", failOn = IllegalStateException.class)
    static void here(@Key String key) {
        if (key.startsWith("bug")) {
            throw new IllegalArgumentException("a bug");
        }
    }

    @Workflow(name = "there", store = "other")
    static void there(@Key String key) {}

    public static void main(String[] arguments) {
        Workflows.serve(Branch.class);
        Account account = new Account("@home");
        account.setPassword(Shop.SECRET);
        Branch branch = new Branch();
        branch.get("tea");
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> {
                    try {
                        switch (line) {
                            case "eu" -> new com.acme.eu.Branch().get("tea");
                            case "up", "down" -> branch.call(line.equals("down"));
                            case "backup" -> Backups.now();
                            case "far" -> there(line);
                            default -> here(line);
                        }
                        System.out.println("done");
                    } catch (RuntimeException failure) {
                        System.out.println(failure.getMessage());
                    }
                });
        account.setPassword("");
    }
}
