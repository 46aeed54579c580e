package dev.reknit.samples.loadbalancer;

import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.reliability.ReliabilityReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs three server processes, and kills them, freezes them, slows them down and makes them return wrong prices, while
 * four threads request prices. Prints one line per second, and then how reliable the servers were.
 */
public final class LoadBalancer {
    private static final int CLIENTS = 4;

    private final List<ServerProcess> servers;
    private final Shop shop;
    private final long stepMillis;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger wrong = new AtomicInteger();
    private int failures;

    private LoadBalancer(List<ServerProcess> servers, long stepMillis) {
        this.servers = servers;
        this.shop = new Shop(servers);
        this.stepMillis = stepMillis;
    }

    /** The fault or repair that is applied to the servers at the start of a step. */
    private interface Happening {
        void run() throws IOException, InterruptedException;
    }

    private record Step(String text, Happening happening) {}

    /**
     * Runs the sample. The exit code is 1 if any call failed or returned a wrong price.
     *
     * @param args the duration of each step in milliseconds; 1000 by default
     */
    public static void main(String[] args) throws Exception {
        System.exit(run(args.length == 0 ? 1_000 : Long.parseLong(args[0])));
    }

    static int run(long stepMillis) throws IOException, InterruptedException {
        List<ServerProcess> servers = new ArrayList<>();
        try {
            for (String name : List.of("north", "south", "west")) {
                servers.add(new ServerProcess(name));
            }
            LoadBalancer run = new LoadBalancer(servers, stepMillis);
            run.play(Strategy.FAILOVER);
            run.play(Strategy.VOTE);
            System.out.println();
            System.out.print(new ReliabilityReport(Lifetimes.of(Environment.system()), 0.9, 1 / 60.0).text());
            System.out.println();
            System.out.println(run.failures == 0 ? "No call of a client failed." : run.failures + " CALLS FAILED");
            return run.failures == 0 ? 0 : 1;
        } finally {
            servers.forEach(ServerProcess::close);
        }
    }

    private List<Step> steps(Strategy strategy) {
        ServerProcess north = servers.get(0);
        ServerProcess south = servers.get(1);
        ServerProcess west = servers.get(2);
        List<Step> steps = new ArrayList<>(List.of(
                new Step("all are well", () -> {}),
                new Step("north is killed", north::kill),
                new Step("", () -> {}),
                new Step("north is started again", north::start),
                new Step("", () -> {}),
                new Step("", () -> {}),
                new Step("north freezes", () -> north.freeze(true)),
                new Step("", () -> {}),
                new Step("", () -> {}),
                new Step("", () -> {}),
                new Step("north goes on", () -> north.freeze(false)),
                new Step("", () -> {}),
                new Step("south is slow", () -> south.tell("slow/300")),
                new Step("south is fast", () -> south.tell("slow/0"))));
        if (strategy == Strategy.VOTE) {
            steps.add(new Step("west lies", () -> west.tell("lie/1")));
            steps.add(new Step("", () -> {}));
            steps.add(new Step("west is honest", () -> west.tell("lie/0")));
        }
        return steps;
    }

    private void play(Strategy strategy) throws IOException, InterruptedException {
        System.out.printf(
                "%n%-24s %7s %7s %7s   %7s %7s %7s%n",
                strategy, "calls", "failed", "wrong", servers.get(0), servers.get(1), servers.get(2));
        AtomicBoolean over = new AtomicBoolean();
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            Thread client = new Thread(() -> ask(strategy, over));
            client.start();
            clients.add(client);
        }
        try {
            for (Step each : steps(strategy)) {
                each.happening().run();
                Thread.sleep(stepMillis);
                print(each.text());
            }
        } finally {
            over.set(true);
            for (Thread each : clients) {
                each.join();
            }
        }
        print("the last calls");
    }

    private void print(String text) {
        int failedNow = failed.getAndSet(0);
        int wrongNow = wrong.getAndSet(0);
        failures += failedNow + wrongNow;
        System.out.printf(
                "%-24s %7d %7d %7d   %7d %7d %7d%n",
                text,
                calls.getAndSet(0),
                failedNow,
                wrongNow,
                servers.get(0).takeAnswers(),
                servers.get(1).takeAnswers(),
                servers.get(2).takeAnswers());
    }

    private void ask(Strategy strategy, AtomicBoolean over) {
        for (int i = 0; !over.get(); i++) {
            String item = "item" + i % 1_000;
            try {
                if (shop.ask(strategy, item) != PriceServer.price(item)) {
                    wrong.incrementAndGet();
                }
                Thread.sleep(2);
            } catch (IOException | InterruptedException | RuntimeException failure) {
                failed.incrementAndGet();
                System.err.println(failure);
            }
            calls.incrementAndGet();
        }
    }
}
