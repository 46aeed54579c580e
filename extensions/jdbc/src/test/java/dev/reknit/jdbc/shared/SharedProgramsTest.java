package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.Customer.Address;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.checkpoint.CheckpointRequests;
import dev.reknit.runtime.state.InstanceLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random programs give the same results in a folder, and on three processes of a shared store. */
@Timeout(1_800)
@Tag("integration")
class SharedProgramsTest {
    private static final int PROGRAMS = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 50 : 6);
    private static final int STEPS = 40;
    private static final int PROCESSES = 3;

    @Test
    void randomPrograms_haveTheResultsOfAFolder(@TempDir Path folder) {
        long first = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("Seed " + first);
        DataSource database = TestDatabase.emptyInMemory();
        for (long seed = first; seed < first + PROGRAMS; seed++) {
            assertThat(run(seed, PROCESSES, () -> new SharedNode(database)))
                    .as("seed %d", seed)
                    .isEqualTo(run(seed, 1, () -> SharedNode.inFolder(folder)));
        }
    }

    /** Returns all that a program has read, and finally the state after a restart. */
    private static List<String> run(long seed, int processes, Supplier<SharedNode> start) {
        SplittableRandom random = new SplittableRandom(seed);
        Class<?> type = seed % 2 == 0 ? SharedNode.CUSTOMER : SharedNode.BILLED;
        List<String> results = new ArrayList<>();
        List<SharedNode> nodes = Stream.generate(start).limit(processes).toList();
        try {
            if (random.nextBoolean()) {
                Checkpoints.checkpoint(nodes.get(0).customer(type, "c" + seed));
            }
            for (int i = 0; i < STEPS; i++) {
                SharedNode node = nodes.get(random.nextInt(PROCESSES) % processes);
                Customer elsewhere =
                        nodes.get(random.nextInt(PROCESSES) % processes).customer(type, "c" + seed);
                results.add(i + ": " + node.call(() -> step(node, node.customer(type, "c" + seed), elsewhere, random)));
            }
        } finally {
            nodes.forEach(SharedNode::close);
        }
        try (SharedNode restarted = start.get()) {
            results.add(describe(restarted.customer(type, "c" + seed)));
        }
        return results;
    }

    private static String step(SharedNode node, Customer customer, Customer elsewhere, SplittableRandom random) {
        switch (random.nextInt(9)) {
            case 0 -> Checkpoints.checkpoint(customer);
            case 1, 2 -> customer.move(node.whileHeld(customer, () -> part(customer, random)), city(random));
            case 3 ->
                assertThatThrownBy(() -> customer.atomically(() -> {
                            change(customer, random);
                            throw new ArithmeticException();
                        }))
                        .isInstanceOf(ArithmeticException.class);
            case 4 ->
                customer.atomically(() -> {
                    change(customer, random);
                    change(customer, random);
                });
            case 5 -> {
                Address home = customer.home();
                change(elsewhere, random);
                customer.move(home, city(random));
            }
            default -> change(customer, random);
        }
        String result = random.nextBoolean() ? describe(elsewhere) : "";
        awaitCheckpoint(customer);
        awaitCheckpoint(elsewhere);
        return result;
    }

    /** A background checkpoint would make another process reload between a getter and the change of its part. */
    private static void awaitCheckpoint(Customer customer) {
        while (InstanceLock.of(customer).crossProcessLock() instanceof CheckpointRequests shared
                && shared.isRequested()) {
            Thread.yield();
        }
    }

    private static void change(Customer customer, SplittableRandom random) {
        if (customer instanceof Customer.Billed billed && random.nextBoolean()) {
            billed.book(random.nextInt(100));
        } else if (random.nextBoolean()) {
            customer.open(city(random));
        } else {
            customer.move(part(customer, random), city(random));
        }
    }

    private static Address part(Customer customer, SplittableRandom random) {
        if (random.nextBoolean() || customer.branches().isEmpty()) {
            return random.nextBoolean() ? customer.home() : customer.office().get();
        }
        return customer.branches().get(random.nextInt(customer.branches().size()));
    }

    private static String city(SplittableRandom random) {
        return "city " + random.nextInt(1_000);
    }

    private static String describe(Customer customer) {
        return List.of(
                        customer.home().city(),
                        customer.office().get().city(),
                        customer.copyOfBranches().stream().map(Address::city).toList(),
                        customer.visited(),
                        customer instanceof Customer.Billed billed ? billed.totals() : "")
                .toString();
    }
}
