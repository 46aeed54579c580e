package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.PartIdentityTest.CART;
import static dev.reknit.jdbc.shared.PartIdentityTest.cart;
import static dev.reknit.jdbc.shared.PartIdentityTest.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Cart;
import dev.reknit.jdbc.Cart.Holder;
import dev.reknit.jdbc.Cart.Line;
import dev.reknit.jdbc.Cart.Style;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.checkpoint.CheckpointRequests;
import dev.reknit.runtime.state.InstanceLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random programs have the same results in a folder and on three processes of a shared store. Each process obtains a
 * line of a cart only once, and then keeps using that reference while the others change the cart.
 */
@Timeout(1_800)
@Tag("integration")
class HeldPartsProgramsTest {
    private static final int PROGRAMS = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 75 : 9);
    private static final int STEPS = 60;
    private static final int PROCESSES = 3;

    @Test
    void randomPrograms_haveTheResultsOfAFolder(@TempDir Path folder) {
        long first = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("Seed " + first);
        for (long seed = first; seed < first + PROGRAMS; seed++) {
            check(seed, folder);
        }
    }

    /** A catch-up adds a line to its copy of a deque, and is declined before the record that removes the line. */
    @Test
    void copyOfADeclinedCatchUp_isNotTakenForAnEdit(@TempDir Path folder) {
        check(24_301_057_788_036L, folder);
    }

    /** A catch-up moves a line into its copy of a map, copies the line's notes, and is then declined. */
    @Test
    void partThatADeclinedCatchUpHasMoved_keepsItsIdentity(@TempDir Path folder) {
        check(36_536_556_986_157L, folder);
    }

    /** A transaction is rejected after an empty immutable list has left the state. */
    @Test
    void formerPart_isNotTakenForAnEdit(@TempDir Path folder) {
        check(1_086, folder);
    }

    private static void check(long seed, Path folder) {
        DataSource database = TestDatabase.emptyInMemory();
        Path own = folder.resolve("seed" + seed);
        assertThat(run(seed, PROCESSES, () -> new SharedNode(database)))
                .as("seed %d", seed)
                .containsExactlyElementsOf(run(seed, 1, () -> SharedNode.inFolder(own)));
    }

    /** Returns all that a program has read, and finally the state after a restart. */
    private static List<String> run(long seed, int processes, Supplier<SharedNode> start) {
        Shoppers program = new Shoppers(seed);
        List<String> results = new ArrayList<>();
        List<SharedNode> nodes = Stream.generate(start).limit(processes).toList();
        try {
            List<Cart> carts =
                    nodes.stream().map(each -> cart(each, CART, "ann")).toList();
            for (int i = 0; i < STEPS; i++) {
                int process = program.random.nextInt(PROCESSES);
                results.add(i + ": "
                        + nodes.get(process % processes)
                                .call(() -> program.step(process, carts.get(process % processes))));
            }
            assertThat(nodes).flatMap(SharedNode::warnings).as("seed %d", seed).isEmpty();
        } finally {
            nodes.forEach(SharedNode::close);
        }
        try (SharedNode restarted = start.get()) {
            results.add(program.describe(cart(restarted, CART, "ann")));
        }
        return results;
    }

    private static final class Shoppers {
        private final SplittableRandom random;
        private final Style style;
        private final List<Holder> holders;

        /** Where each line of the cart is, by its id. */
        private final Map<Integer, Holder> places = new TreeMap<>();

        /** The lines that were obtained, by process and id. */
        private final Map<List<Integer>, Line> held = new HashMap<>();

        private int ids;

        Shoppers(long seed) {
            random = new SplittableRandom(seed);
            style = Style.values()[Math.floorMod(seed, Style.values().length)];
            holders = Stream.generate(() -> any(List.of(Holder.values())))
                    .limit(3)
                    .toList();
        }

        private <T> T any(Collection<T> all) {
            return List.copyOf(all).get(random.nextInt(all.size()));
        }

        String step(int process, Cart cart) {
            String result = places.isEmpty() || random.nextInt(5) == 0 ? add(cart) : use(process, cart);
            while (InstanceLock.of(cart).crossProcessLock() instanceof CheckpointRequests shared
                    && shared.isRequested()) {
                Thread.yield(); // A background checkpoint would update the final collections during an iteration.
            }
            return result + (random.nextInt(3) == 0 ? describe(cart) : "");
        }

        private String add(Cart cart) {
            Holder holder = any(holders);
            int count = random.nextInt(12) == 0 ? 200 : 1; // The changes of a long collection are written as edits.
            cart.add(holder, style, ids, count);
            places.put(ids, holder);
            ids += count;
            return "add ";
        }

        private String use(int process, Cart cart) {
            int id = any(places.keySet());
            Holder holder = places.get(id);
            Line line = held.computeIfAbsent(List.of(process, id), any -> line(cart, holder, id));
            int action = random.nextInt(10);
            boolean isFound = true;
            switch (action) {
                case 0 -> Checkpoints.checkpoint(cart);
                case 1 -> isFound = cart.remove(places.remove(id), line);
                case 2, 3 -> {
                    places.put(id, any(holders));
                    cart.atomically(() -> {
                        cart.remove(holder, line);
                        cart.put(places.get(id), line);
                    });
                }
                case 4 ->
                    assertThatThrownBy(() -> cart.atomically(() -> {
                                cart.raise(holder, line, "declined");
                                cart.add(holder, style, -1, 1);
                                if (random.nextBoolean()) {
                                    throw new ArithmeticException();
                                }
                                AtomicUnit.current().setRollbackOnly("the test rejects it");
                            }))
                            .isInstanceOfAny(ArithmeticException.class, RefusedCallException.class);
                default -> cart.raise(holder, line, random.nextBoolean() ? "note" : null);
            }
            return action + " " + holder + " " + isFound + " " + line;
        }

        String describe(Cart cart) {
            StringBuilder text = new StringBuilder();
            for (Holder each : holders) {
                Collection<Line> lines = cart.lines(each);
                Stream<String> found = lines.stream()
                        .filter(line -> places.containsKey(line.id()))
                        .filter(lines::contains)
                        .map(Line::toString);
                boolean isOrdered =
                        lines instanceof List || lines instanceof SortedSet || lines instanceof LinkedHashSet;
                text.append(lines.size()).append((isOrdered ? found : found.sorted()).toList());
            }
            return text.toString();
        }
    }
}
