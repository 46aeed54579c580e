package com.acme.released;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A workflow with the records that release 5b2a88de added: exceptions as trees, patches, ordered sets, and steps with a
 * bug. A run has the bug while a file named after its key exists. The steps append to {@code effects.txt}.
 */
final class Returns {
    static final class Damage {
        private final String part;

        Damage(String part) {
            this.part = part;
        }
    }

    /** Has a field for each kind of node. It cannot be serialized. */
    @SuppressWarnings("serial")
    static final class Rejected extends IOException {
        private final Damage[] damages = {new Damage("lid")};
        private final Map<String, List<Duration>> delays = Map.of("post", List.of(Duration.ofDays(2)));
        private final Class<?> source = Cart.class;
        private final URL form = URI.create("file:/returns").toURL();
        private final InetAddress depot = InetAddress.getByAddress("depot", new byte[] {127, 0, 0, 1});

        Rejected() throws IOException {
            super("rejected", new SQLException("duplicate", "23505"));
            addSuppressed(new IllegalStateException("closed"));
        }

        String describe() {
            String state = getCause() instanceof SQLException cause ? cause.getSQLState() : "no state";
            return Arrays.asList(
                            getMessage(),
                            damages[0].part,
                            delays,
                            source,
                            form,
                            depot,
                            state,
                            getSuppressed()[0],
                            getStackTrace()[0].getFileName())
                    .toString();
        }
    }

    private Returns() {}

    static void start(String parcel) {
        Workflows.start(() -> accept(parcel));
    }

    static WorkflowRun find(String parcel) {
        return Workflows.find("return", parcel).orElseThrow();
    }

    static String close(String parcel) {
        Workflows.send("return", parcel, "close", "closed");
        return String.valueOf(find(parcel).await(Duration.ofMinutes(5)));
    }

    @Workflow(name = "return", keep = "36500d")
    static String accept(@Key String parcel) {
        String inspection = "accepted";
        try {
            inspect(parcel);
        } catch (IOException e) {
            inspection = e instanceof Rejected rejected ? rejected.describe() : e.toString();
        }
        // Replay blocks the run unless the set has its recorded order.
        list(parcel, String.join(",", articles()));
        boolean patched =
                Workflows.patched("screening", !parcel.equals("unpatched") || !Files.exists(Path.of("outage")));
        try {
            refund(parcel);
        } finally {
            if (parcel.equals("retried")) {
                list(parcel, "nothing");
            }
        }
        return inspection + " " + patched + " "
                + Workflows.receive("close", String.class, Duration.ofDays(36_500))
                        .orElseThrow();
    }

    @Step
    static void inspect(String parcel) throws IOException {
        Orders.record(parcel, "inspect");
        throw new Rejected();
    }

    @Step
    static Set<String> articles() {
        return Set.of("tea", "jam", "oil", "rye", "fig");
    }

    @Step
    static void list(String parcel, String articles) {
        Orders.record(parcel, "list");
    }

    @Step
    static void refund(String parcel) {
        Orders.record(parcel, "refund");
        if (Files.exists(Path.of(parcel))) {
            throw new NullPointerException("bug");
        }
    }
}
