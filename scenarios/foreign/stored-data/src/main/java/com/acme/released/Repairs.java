package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;

/**
 * An application with a {@link Till}, and with a workflow that proceeds only if an operator completes its steps. Every
 * execution of a step or undo method appends a line to {@code effects.txt}.
 */
public final class Repairs {
    private static final Duration FOR_EVER = Duration.ofDays(36_500);

    private Repairs() {}

    /** Takes {@code write} or {@code finish}, and ends as in a crash. */
    public static void main(String[] arguments) {
        try {
            Workflows.serve(Repairs.class);
            Till till = Checkpoints.get(Till.class, "north");
            if (arguments[0].equals("write")) {
                write(till);
            } else {
                finish(till);
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Leaves a run that a step blocks, one after a completed step, and one after a completed undo method. */
    private static void write(Till till) throws InterruptedException {
        till.sell("tea");
        Checkpoints.checkpointAll();
        till.sell("jam");

        for (String order : List.of("blocked", "completed", "declined")) {
            Workflows.start(() -> pay(order));
            awaitState(order, RunState.BLOCKED);
        }
        find("completed").complete("charge", "R-1");
        await(() -> find("completed").progress().activity().name().equals("RECEIVING"));
        awaitState("completed", RunState.WAITING);

        find("declined").complete("charge", "R-2");
        awaitState("declined", RunState.BLOCKED);
        find("declined").complete("refund", null);
        awaitState("declined", RunState.BLOCKED);
    }

    private static void finish(Till till) throws Exception {
        System.out.println(outcome(() -> till.sell("gin")));
        System.out.println(till.describe());

        // Only the stored description of the step has its result type.
        System.out.println("wrong type "
                + outcome(() -> {
                    find("blocked").complete("charge", 3);
                    return "accepted";
                }));
        find("blocked").complete("charge", "R-3");
        for (String order : List.of("blocked", "completed")) {
            Workflows.send("pay", order, "signature", "signed");
            System.out.println(order + " " + find(order).await(Duration.ofMinutes(5)));
        }
        find("declined").complete("release", null);
        await(() -> find("declined").state().hasEnded());
        System.out.println("declined " + find("declined").state());
    }

    private static WorkflowRun find(String order) {
        return Workflows.find("pay", order).orElseThrow();
    }

    private static void awaitState(String order, RunState state) throws InterruptedException {
        await(() -> find(order).state() == state);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(20);
        }
    }

    @Workflow(name = "pay", failOn = IllegalStateException.class, keep = "36500d", keepFailed = "36500d")
    static String pay(@Key String order) {
        reserve(order);
        String receipt = charge(order);
        if (order.equals("declined")) {
            throw new IllegalStateException("declined");
        }
        return receipt + " "
                + Workflows.receive("signature", String.class, FOR_EVER).orElseThrow();
    }

    @Step(undo = "release")
    static void reserve(String order) {
        Orders.record(order, "reserve");
    }

    static void release(String order, boolean returned) {
        Orders.record(order, "release");
        throw new IllegalStateException("outage");
    }

    @Step(undo = "refund")
    static String charge(String order) {
        Orders.record(order, "charge");
        throw new UnsupportedOperationException("bug");
    }

    static void refund(String order, boolean returned) {
        Orders.record(order, "refund");
        throw new IllegalStateException("outage");
    }

    private static String outcome(Callable<String> call) {
        try {
            return call.call();
        } catch (Exception e) {
            return e.getClass().getSimpleName();
        }
    }
}
