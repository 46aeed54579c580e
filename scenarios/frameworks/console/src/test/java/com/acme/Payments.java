package com.acme;

import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Reknit;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** An application that is easily misread, and whose shutdown never ends. Starts a run for each line of its input. */
public class Payments {
    private static volatile boolean isFixed;

    @Checkpointed
    static class Login {
        private String password = "";

        @Journaled(arguments = true)
        void change(String value) {
            password = value;
        }
    }

    @Retry(maxRetries = 3, delay = 2, delayUnit = ChronoUnit.SECONDS, jitter = 0)
    @Bulkhead
    void pay() throws IOException {
        throw new IOException("America is down");
    }

    @CircuitBreaker(requestVolumeThreshold = 1, delay = 1)
    void at(java.util.Date date) throws IOException {
        throw new IOException("no calendar");
    }

    @CircuitBreaker(requestVolumeThreshold = 1)
    void at(java.sql.Date date) {}

    @Workflow(name = "pay", failOn = IllegalStateException.class)
    static void order(@Key String key) {
        if (key.equals("later")) {
            Workflows.sleep(Duration.ofDays(3));
        }
        reserve(key);
        if (key.equals("declined")) {
            throw new IllegalStateException("declined");
        }
    }

    @Step(undo = "release")
    static void reserve(String key) {
        if (key.startsWith("Bug") && !isFixed) {
            throw new IllegalArgumentException(
                    "x".repeat(900) + ("\n" + "y".repeat(900)).repeat(2), new IOException("the root"));
        }
    }

    static void release(String key, boolean hasReturned) {}

    private static void ignoringFailure(Callable<?> call) {
        try {
            call.call();
        } catch (Exception expected) {
            // The console shows the failure.
        }
    }

    private static void callAll() {
        Payments payments = new Payments();
        ignoringFailure(() -> {
            payments.pay();
            return null;
        });
        ignoringFailure(() -> {
            new com.acme.eu.Payments().pay();
            return null;
        });
        ignoringFailure(() -> {
            payments.at(new java.sql.Date(0));
            payments.at(new java.util.Date(0));
            return null;
        });
    }

    public static void main(String[] arguments) throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> new CompletableFuture<>().join()));
        Workflows.serve(Payments.class);
        Login login = new Login();
        login.change(Shop.SECRET);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String key = line;
            switch (key) {
                case "call" -> callAll();
                case "fix" -> isFixed = true;
                case "reload" -> Reknit.configuration().reload();
                default -> Workflows.start(() -> order(key));
            }
            System.out.println("done");
        }
        login.change("");
    }
}
