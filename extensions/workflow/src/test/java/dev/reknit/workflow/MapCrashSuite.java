package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.Family.SoldOut;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.testing.WorkflowCrashes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Crashes generated workflows at each record, and compares their effects with those of plain Java, on any store. */
public abstract class MapCrashSuite extends FamilyFixture {
    private final Importer importer = new Importer();

    /**
     * One statement of a body.
     *
     * @param concurrency of its map; 0 for a loop
     * @param catchesInItem whether the function handles the failure of its step
     * @param catchesInBody whether the body handles a failure of the statement
     */
    private record Statement(
            List<Integer> items,
            Set<Integer> failing,
            int concurrency,
            boolean isAtomic,
            boolean catchesInItem,
            boolean catchesInBody) {}

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("reknit.seeds", SLOW ? 150 : 6));
    }

    private static List<Statement> generate(Random random) {
        List<Statement> body = new ArrayList<>();
        for (int first = 0, count = random.nextInt(1, 5); body.size() < count; ) {
            List<Integer> items =
                    IntStream.range(first, first += random.nextInt(8)).boxed().toList();
            Set<Integer> failing = new TreeSet<>();
            items.stream().filter(_ -> random.nextInt(7) == 0).forEach(failing::add);
            boolean catchesInBody = random.nextInt(4) == 0;
            // Only then are the items that have started before a failure the same as in a loop.
            int concurrency = random.nextInt(catchesInBody ? 2 : 5);
            body.add(new Statement(
                    items, failing, concurrency, random.nextInt(3) == 0, random.nextInt(3) == 0, catchesInBody));
        }
        return body;
    }

    /** Executes a body with the given meaning of a step and of a map. */
    private static String execute(
            List<Statement> body,
            BiFunction<Statement, Integer, String> step,
            BiFunction<Statement, Function<Integer, String>, List<String>> map) {
        StringBuilder result = new StringBuilder();
        for (Statement each : body) {
            try {
                result.append(map.apply(each, item -> {
                    try {
                        return step.apply(each, item);
                    } catch (SoldOut failure) {
                        return handle(each.catchesInItem, failure);
                    }
                }));
            } catch (SoldOut failure) {
                result.append(handle(each.catchesInBody, failure));
            }
        }
        return result.toString();
    }

    private static String handle(boolean catches, SoldOut failure) {
        if (catches) {
            return "no " + failure.seller;
        }
        throw failure;
    }

    private static List<String> loop(Statement statement, Function<Integer, String> function) {
        return statement.items.stream().map(function).toList();
    }

    private static Object outcomeOf(Callable<Object> call) throws Exception {
        try {
            return call.call();
        } catch (SoldOut failure) {
            return "thrown " + failure.seller;
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    public void crashesWithinTheProcess_changeNoEffect(int seed) throws Exception {
        compare(seed, () -> WorkflowCrashes.atEachRecord(this::saga));
    }

    /** Unlike {@link WorkflowCrashes}, this lets no other item write a record between the crash and the restart. */
    @ParameterizedTest
    @MethodSource("seeds")
    public void restartsAtEachRecord_changeNoEffect(int seed) throws Exception {
        Set<List<Object>> passed = ConcurrentHashMap.newKeySet();
        AtomicBoolean isDead = new AtomicBoolean();
        compare(1000 + seed, () -> {
            Hooks.LISTENERS.add((_, _, index, durable) -> {
                if (isDead.get() || passed.add(List.of(index, durable))) {
                    isDead.set(true);
                    throw new Crash();
                }
            });
            while (true) {
                restart();
                importer.account = new Account("a");
                try {
                    return saga();
                } catch (Crash expected) {
                    isDead.set(false);
                }
            }
        });
    }

    private void compare(int seed, Callable<Object> runWithCrashes) throws Exception {
        List<Statement> body = generate(new Random(seed));
        Set<String> reserved = new TreeSet<>();
        long[] balance = {0};
        Object expected = outcomeOf(() -> execute(
                body,
                (statement, item) -> {
                    if (!statement.isAtomic) {
                        reserved.add("" + item);
                    }
                    if (statement.failing.contains(item)) {
                        throw new SoldOut("item " + item);
                    }
                    balance[0] += statement.isAtomic ? 1L << item : 0;
                    return "seat " + item;
                },
                MapCrashSuite::loop));
        importer.account = new Account("a");
        script.code = () -> execute(
                body,
                (statement, item) -> statement.isAtomic
                        ? importer.credit(item, statement.failing.contains(item))
                        : importer.reserve(item, statement.failing.contains(item)),
                (statement, function) -> statement.concurrency == 0
                        ? loop(statement, function)
                        : Workflows.map(statement.items, statement.concurrency, function::apply));

        assertThat(outcomeOf(runWithCrashes)).as("%s", body).isEqualTo(expected);

        boolean isCompensated = expected.toString().startsWith("thrown");
        assertThat(importer.account.cents()).as("%s", body).isEqualTo(isCompensated ? 0 : balance[0]);
        assertThat(itemsOf("reserve ")).as("%s", body).containsAll(reserved);
        assertThat(itemsOf("reserve ")).as("%s", body).isEqualTo(isCompensated ? itemsOf("release ") : reserved);
        assertThat(itemsOf("release ").isEmpty() || isCompensated).isTrue();
        assertThat(importer.keys)
                .allSatisfy((call, keys) ->
                        assertThat(keys).hasSize(1).isEqualTo(importer.keys.get(call.replace("release", "reserve"))));
    }

    private Set<String> itemsOf(String prefix) {
        Set<String> items = new TreeSet<>();
        importer.calls.stream()
                .filter(each -> each.startsWith(prefix))
                .forEach(each -> items.add(each.substring(prefix.length())));
        return items;
    }
}
