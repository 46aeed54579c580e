package dev.reknit.jdbc.workflow;

import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Tenant;
import dev.reknit.Workflow;
import dev.reknit.workflow.Workflows;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A process whose runs write each kind of record that 0.1.0-M11 lacks. It also runs with the jars of older releases. */
final class DiscountNode {
    private static final Duration MONTH = Duration.ofDays(30);
    private static final boolean CAN_REPLY = hasMethod("reply");
    private static final boolean CAN_MAP = hasMethod("forEach");

    private DiscountNode() {}

    /** Older releases never load this class. */
    private static final class Customer {
        @Tenant
        private static final ScopedValue<String> ID = ScopedValue.newInstance();

        static void start() {
            ScopedValue.where(ID, "acme").run(() -> Workflows.sendOrStart(() -> order("tenant"), "card", "visa"));
        }
    }

    private static boolean hasMethod(String name) {
        return Stream.of(Workflows.class.getMethods())
                .anyMatch(each -> each.getName().equals(name));
    }

    /** Serves the default store until the input ends. A line is {@code start KIND} or {@code approve KIND}. */
    public static void main(String[] arguments) {
        Workflows.serve(DiscountNode.class);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .map(line -> line.split(" ", -1))
                .forEach(words -> {
                    if (words[0].equals("start") && words[1].equals("tenant")) {
                        Customer.start();
                    } else if (words[0].equals("start")) {
                        Workflows.sendOrStart(() -> order(words[1]), "card", "visa");
                    } else {
                        Workflows.send("order", words[1], "approval", true);
                    }
                });
        System.exit(0);
    }

    @Workflow(name = "order")
    static void order(@Key String kind) {
        Workflows.receive("card", String.class, MONTH).orElseThrow();
        int[] cents = {100};
        switch (kind) {
            case "changed" -> discount(cents, false);
            case "thrown" -> {
                try {
                    discount(cents, true);
                } catch (IllegalStateException expected) {
                    cents[0]--;
                }
            }
            case "begun" -> reserve();
            case "replied" -> {
                if (CAN_REPLY) {
                    Workflows.reply("card", "accepted");
                }
            }
            case "mapped" -> {
                if (CAN_MAP) {
                    Workflows.forEach(List.of(1, 2), 2, _ -> reserve());
                } else {
                    reserve();
                }
            }
            default -> {}
        }
        Workflows.receive("approval", Boolean.class, MONTH).orElseThrow();
        charge(kind, cents[0]);
    }

    @Step
    static void discount(int[] cents, boolean fails) {
        cents[0] -= 20;
        System.out.println("> effect discount");
        if (fails) {
            throw new IllegalStateException("no receipt");
        }
    }

    @Step
    @Idempotent(false)
    static void reserve() {
        System.out.println("> effect reserve");
    }

    @Step
    static void charge(String kind, int cents) {
        System.out.println("> effect " + kind + " " + cents);
    }
}
