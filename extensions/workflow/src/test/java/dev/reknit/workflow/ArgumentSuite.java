package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.plain.Invoice;
import com.acme.plain.Tally;
import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.store.Hooks;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.DateFormat;
import java.text.DecimalFormat;
import java.text.SimpleDateFormat;
import java.time.Clock;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.Formatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay gives the body the arguments as its steps have left them, on any store. */
public abstract class ArgumentSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int CHANGES = 14;
    private static final int REVERSAL = 5;

    private final Shop shop = new Shop();

    static final class Line {
        int cents;

        @Override
        public String toString() {
            return "L" + cents;
        }
    }

    /** Its constructor needs the line as the step has left it. */
    record Receipt(Line line) {
        Receipt {
            assertThat(line.cents).isNegative();
        }
    }

    /** Has mutable data of many kinds, and refers to some of it twice. */
    static final class Cart {
        int cents = 100;
        int attempts;
        Line favorite = new Line();
        final List<Line> lines = new ArrayList<>(List.of(favorite));
        final List<Line> view = Collections.unmodifiableList(lines);
        final Map<DayOfWeek, List<String>> byDay = new HashMap<>();
        final Set<String> tags = new HashSet<>();
        final int[] counts = new int[3];
        final StringBuilder note = new StringBuilder();
        final Date due = new Date(0);
        final AtomicReference<Line> offer = new AtomicReference<>();
        final Object invoice = new Invoice();

        void change(int kind, int number) {
            Line line = lines.get(number % lines.size());
            switch (kind) {
                case 0 -> cents -= number;
                case 1 -> lines.add(number % lines.size(), new Line());
                case 2 -> line.cents += number;
                case 3 -> favorite = line;
                case 4 -> favorite.cents++;
                case REVERSAL -> Collections.reverse(lines);
                case 6 ->
                    byDay.computeIfAbsent(DayOfWeek.of(1 + number % 3), any -> new ArrayList<>())
                            .add("n" + number);
                case 7 -> {
                    if (!tags.add("t" + number % 4)) {
                        tags.remove("t" + number % 4);
                    }
                }
                case 8 -> counts[number % 3] += number;
                case 9 -> note.append(number);
                case 10 -> due.setTime(due.getTime() + number);
                case 11 -> offer.set(line);
                case 12 -> ((Invoice) invoice).parts.add(new Invoice());
                default -> ((Invoice) invoice).cents -= number;
            }
        }

        @Override
        public String toString() {
            return List.of(cents, attempts, favorite, lines.indexOf(favorite), lines, view, new TreeMap<>(byDay))
                    + " " + List.of(new TreeSet<>(tags), Arrays.toString(counts), note, due.getTime(), offer, invoice)
                    + " " + lines.indexOf(offer.get());
        }
    }

    static final class Shop {
        /** What each step has seen, by its key. */
        final Map<String, Set<String>> seen = Collections.synchronizedMap(new LinkedHashMap<>());

        final Object gateway = new Invoice();
        final Line stock = new Line();
        final Object log = new PrintWriter(new StringWriter());

        @Workflow(name = "generated")
        String generated(@Key long seed) {
            Random random = new Random(seed);
            Cart cart = new Cart();
            for (int i = 0; i < 12; i++) {
                int kind = random.nextInt(CHANGES);
                int number = random.nextInt(50);
                switch (random.nextInt(8)) {
                    case 0 -> cart.change(kind, number);
                    case 1 -> Workflows.sleep(HOUR);
                    case 2 -> {
                        int cents = cart.cents;
                        cart.cents = Workflows.startChild(() -> half(cents)).await();
                    }
                    case 3 -> {
                        try {
                            changeAndThrow(cart, kind, number);
                        } catch (IllegalStateException expected) {
                            cart.cents++;
                        }
                    }
                    case 4 -> changeInTwoAttempts(cart, kind, number);
                    case 5 -> changeAtomically(cart, kind, number);
                    default -> change(cart, kind, number);
                }
            }
            return cart.toString();
        }

        /** The same body as plain Java. */
        static List<String> plain(long seed) {
            List<String> seen = new ArrayList<>();
            Random random = new Random(seed);
            Cart cart = new Cart();
            for (int i = 0; i < 12; i++) {
                int kind = random.nextInt(CHANGES);
                int number = random.nextInt(50);
                int action = random.nextInt(8);
                if (action == 2) {
                    cart.cents /= 2;
                } else if (action != 1) {
                    cart.change(kind, number);
                }
                if (action == 4) {
                    cart.change(kind, number);
                    cart.attempts += 2;
                }
                if (action > 2 && action != 5) {
                    seen.add(cart.toString());
                }
                cart.cents += action == 3 ? 1 : 0;
            }
            seen.add(cart.toString());
            return seen;
        }

        @Workflow(name = "take")
        void take(@Key String key) {
            withDiscount(stock);
            Workflows.sleep(HOUR);
        }

        @Workflow
        int half(int cents) {
            return cents / 2;
        }

        @Step
        void change(Cart cart, int kind, int number) {
            cart.change(kind, number);
            see(cart);
        }

        @Step
        void changeAndThrow(Cart cart, int kind, int number) {
            change(cart, kind, number);
            throw new IllegalStateException();
        }

        @Step
        @Retry(delay = 60_000, jitter = 0)
        void changeInTwoAttempts(Cart cart, int kind, int number) {
            cart.change(kind, number);
            if (++cart.attempts % 2 == 1) {
                throw new IllegalStateException();
            }
            see(cart);
        }

        @Step
        @Atomic
        static void changeAtomically(Cart cart, int kind, int number) {
            cart.change(kind, number);
        }

        @Step
        Line withDiscount(Line line) {
            line.cents -= 20;
            return line;
        }

        @Step
        Line favoriteOf(Cart cart) {
            return cart.favorite;
        }

        @Step
        Receipt pay(Line line) {
            return new Receipt(withDiscount(line));
        }

        @Step
        List<Line> firstOf(List<Line> lines) {
            return List.of(lines.get(0));
        }

        @Step
        Line addLine(Cart cart) {
            cart.lines.add(new Line());
            return cart.lines.get(cart.lines.size() - 1);
        }

        @Step
        Set<String> checked(Set<String> tags) {
            return tags;
        }

        @Step
        BitSet noBits() {
            return new BitSet();
        }

        @Step
        @SuppressWarnings("unchecked")
        <T> void edit(Object data, Consumer<T> change) {
            change.accept((T) data);
        }

        private void see(Cart cart) {
            seen.computeIfAbsent(Workflows.stepKey(), any -> ConcurrentHashMap.newKeySet())
                    .add(cart.toString());
        }
    }

    @BeforeEach
    protected final void serveShop() {
        Workflows.serve(shop);
    }

    @Test
    public void generatedBodies_killedAtEachRecord_haveTheEffectsOfPlainJava() {
        Set<List<Object>> passed = ConcurrentHashMap.newKeySet();
        AtomicBoolean crashed = new AtomicBoolean();
        long first = Long.getLong("reknit.seed", 1) * 1000;
        for (long seed = first; seed < first + (SLOW ? 10 : 4); seed++) {
            long key = seed;
            boolean restarts = SLOW && seed % 10 == 0;
            shop.seen.clear();
            store.setPaused(true);
            Workflows.start(() -> shop.generated(key));
            Hooks.LISTENERS.add((name, run, index, durable) -> {
                if (passed.add(List.of(name, run, index, durable))) {
                    if (restarts) {
                        store.setPaused(true);
                        crashed.set(true);
                    }
                    throw new Crash();
                }
            });
            store.setPaused(false);
            for (int round = 0;
                    round < 200 && !find("generated", "" + key).state().hasEnded();
                    round++) {
                time.advance(HOUR);
                if (crashed.getAndSet(false)) {
                    restart();
                    serveShop();
                    store.setPaused(false);
                }
            }
            Hooks.LISTENERS.clear();

            List<String> effects = new ArrayList<>();
            shop.seen.values().forEach(effects::addAll);
            effects.add((String) find("generated", "" + key).await(Duration.ZERO));
            assertThat(effects).as("seed %d", seed).isEqualTo(Shop.plain(seed));
        }
        assertThat(passed).hasSizeGreaterThan(80);
    }

    @Test
    public void eachKindOfChange_outlastsAWaitAndARestart() {
        Cart plain = new Cart();
        IntStream.range(0, 3 * CHANGES).forEach(i -> plain.change(i % CHANGES, i + 1));
        assertThat(plain.invoice).isNotInstanceOf(Saveable.class);
        script.code = () -> {
            Cart cart = new Cart();
            IntStream.range(0, 3 * CHANGES).forEach(i -> shop.change(cart, i % CHANGES, i + 1));
            Workflows.sleep(HOUR);
            return cart.toString();
        };
        start(this::run);
        redeploy();

        assertThat(find("script", "k").await(HOUR)).isEqualTo(plain.toString());
        assertThat(shop.seen).hasSize(3 * CHANGES);
    }

    @Test
    public void stepReordersManyParts_replayHasTheirOrder() {
        Cart plain = cartOfManyLines();
        plain.change(REVERSAL, 1);
        script.code = () -> {
            Cart cart = cartOfManyLines();
            shop.change(cart, REVERSAL, 1);
            Workflows.sleep(HOUR);
            return cart.toString();
        };
        start(this::run);
        redeploy();

        assertThat(find("script", "k").await(HOUR)).isEqualTo(plain.toString());
    }

    private static Cart cartOfManyLines() {
        Cart cart = new Cart();
        for (int cents = 1; cents < 100; cents++) {
            cart.lines.add(new Line());
            cart.lines.get(cents).cents = cents;
        }
        return cart;
    }

    @Test
    public void stepThatChangesAndReturnsItsArgument_changesItOnce() {
        script.code = () -> {
            Line line = new Line();
            line.cents = 100;
            Line returned = shop.withDiscount(line);
            Workflows.sleep(HOUR);
            return line.cents + " " + returned.cents;
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("80 80");
    }

    @Test
    public void returnedArgumentOrPart_isTheSameObject() {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        script.code = () -> {
            Cart cart = new Cart();
            shop.withDiscount(shop.withDiscount(shop.favoriteOf(cart)));
            seen.add(cart.lines.toString());
            Workflows.sleep(HOUR);
            return null;
        };
        start(this::run).await(HOUR);
        assertThat(seen).hasSizeGreaterThan(1).containsOnly("[L-40]");
    }

    @Test
    public void resultThatRefersToTheArguments_hasTheSameObjects() {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        script.code = () -> {
            Cart cart = new Cart();
            Receipt receipt = shop.pay(cart.favorite);
            shop.withDiscount(cart.favorite);
            shop.addLine(cart).cents = 5;
            cart.lines.removeAll(shop.firstOf(cart.lines));
            seen.add(receipt.line() + " " + cart.lines);
            Workflows.sleep(HOUR);
            return null;
        };
        start(this::run);
        redeploy();

        find("script", "k").await(HOUR);
        assertThat(seen).hasSizeGreaterThan(1).containsOnly("L-40 [L5]");
    }

    @Test
    public void returnedImmutableSet_isACopyInTheRecordedOrder() {
        script.code = () -> {
            Set<String> tags = Set.of("a", "b", "c");
            Set<String> returned = shop.checked(tags);
            assertThat(returned).isNotSameAs(tags).containsExactlyElementsOf(tags);
            return "done";
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("done");
    }

    @Test
    public void bytesThatAStepHasRead_areSkipped() {
        script.code = () -> {
            ByteArrayInputStream bytes = new ByteArrayInputStream(new byte[] {1, 2, 3});
            shop.<ByteArrayInputStream>edit(bytes, ByteArrayInputStream::read);
            Workflows.sleep(HOUR);
            return bytes.read();
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo(2);
    }

    @Test
    public void forcedRetry_omitsOnlyTheChangeThatCannotBeRestored_inEachLaterReplay() {
        script.code = () -> {
            Line line = new Line();
            shop.<StringJoiner>edit(new StringJoiner(","), each -> each.add("was " + line.cents++));
            Workflows.sleep(HOUR);
            Workflows.sleep(HOUR);
            return line.cents;
        };
        WorkflowRun run = start(this::run);
        time.advance(HOUR);
        run.retry();
        time.advance(Duration.ZERO);
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);

        run.forceRetry();

        assertThat(run.await(HOUR.multipliedBy(2))).isEqualTo(1);
    }

    @Test
    public void returnedBitSetAndOutputsInMemory_areChangedAgain() {
        script.code = () -> {
            BitSet bits = shop.noBits();
            StringWriter text = new StringWriter();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            shop.<BitSet>edit(bits, each -> each.set(4));
            shop.<StringWriter>edit(text, each -> each.write("x"));
            shop.<ByteArrayOutputStream>edit(bytes, each -> each.write(7));
            Formatter formatter = new Formatter(Locale.ROOT);
            shop.<Formatter>edit(formatter, each -> each.format("%03d", 5));
            Workflows.sleep(HOUR);
            return bits + " " + text + " " + Arrays.toString(bytes.toByteArray()) + " " + formatter;
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("{4} x [7] 005");
    }

    @ParameterizedTest
    @ValueSource(strings = {"StringJoiner", "IntSummaryStatistics", "Tally", "iterator", "woven iterator"})
    public void changeThatCannotBeRestored_blocksTheRun(String kind) {
        script.code = () -> {
            switch (kind) {
                case "StringJoiner" -> shop.<StringJoiner>edit(new StringJoiner(","), each -> each.add("x"));
                case "IntSummaryStatistics" ->
                    shop.<IntSummaryStatistics>edit(new IntSummaryStatistics(), each -> each.accept(1));
                case "Tally" -> shop.<Tally>edit(new Tally(), each -> each.marks.add("x"));
                case "iterator" -> shop.<Iterator<?>>edit(List.of(1, 2).iterator(), Iterator::next);
                default -> shop.<Iterator<?>>edit(new Cart().lines.iterator(), Iterator::next);
            }
            Workflows.sleep(HOUR);
            return null;
        };
        WorkflowRun run = start(this::run);
        time.advance(HOUR);
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("cannot be restored. Pass or return data");
    }

    static final class CountingStream extends OutputStream {
        int count;

        @Override
        public void write(int value) {
            count++;
        }
    }

    @Test
    public void changeOfAnOpaqueObject_blocksTheRun() {
        Map<String, Callable<?>> bodies = Map.of(
                "MessageDigest", () -> change(MessageDigest.getInstance("SHA-256"), each -> each.update((byte) 1)),
                "PrintWriter", () -> change(new PrintWriter(new StringWriter()), each -> each.print(1)),
                "PrintStream", () -> change(new Formatter(new PrintStream(new ByteArrayOutputStream())), each -> {}),
                "BufferedReader", () -> change(List.of(new BufferedReader(new StringReader("a"))), each -> {}),
                "CountingStream", () -> change(new CountingStream(), each -> each.write(1)),
                "SplittableRandom", () -> change(new SplittableRandom(1), SplittableRandom::nextInt),
                "CompletableFuture", () -> change(new CompletableFuture<>(), each -> each.complete(1)),
                "DecimalFormat", () -> change(new DecimalFormat("0"), each -> each.setMinimumFractionDigits(2)),
                "SimpleDateFormat", () -> change(new SimpleDateFormat("y"), each -> each.applyPattern("M")),
                "ProcessBuilder", () -> change(new ProcessBuilder(), each -> each.command("ls")));
        bodies.forEach((type, body) -> {
            script.code = body::call;
            WorkflowRun run = start(() -> script.run(type, 1));
            time.advance(HOUR);
            assertThat(run.state()).as(type).isEqualTo(RunState.BLOCKED);
            assertThat(run.reason()).contains(type, "cannot be restored. Pass or return data");
            run.cancel();
            time.advance(HOUR);
        });
    }

    private <T> Object change(T argument, Consumer<T> change) {
        shop.edit(argument, change);
        Workflows.sleep(HOUR);
        return "done";
    }

    @Test
    public void opaqueServicesAndValues_blockNothing() {
        script.code = () -> {
            shop.<DateFormat>edit(new SimpleDateFormat("y"), each -> each.format(new Date(0)));
            shop.<DecimalFormat>edit(new DecimalFormat("0.0"), each -> each.format(1.25));
            shop.<PrintWriter>edit(shop.log, each -> each.print(1));
            return change(
                    List.of(
                            System.out,
                            new SecureRandom(),
                            new Object(),
                            Function.identity(),
                            Collectors.toList(),
                            Clock.systemUTC(),
                            new X500Principal("CN=shop"),
                            CompletableFuture.completedFuture(1)),
                    any -> {});
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("done");
    }

    @Test
    public void unchangedObjectsThatCannotBeRestored_blockNothing() {
        script.code = () -> {
            shop.edit(List.of(new StringJoiner(","), new IntSummaryStatistics(), new Tally()), any -> {});
            Workflows.sleep(HOUR);
            return "done";
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("done");
    }

    @Test
    public void unwovenArgumentAndCapturedList_areChangedAgain() {
        script.code = () -> {
            Invoice invoice = new Invoice();
            List<String> log = new ArrayList<>();
            shop.<Invoice>edit(invoice, each -> log.add("was " + (each.cents -= 20)));
            Workflows.sleep(HOUR);
            return invoice + " " + log;
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo("80[] [was 80]");
    }

    @Test
    public void services_areNotPutBack() {
        AtomicInteger captured = new AtomicInteger();
        script.code = () -> {
            for (int i = 0; i < 2; i++) {
                shop.<Invoice>edit(shop.gateway, each -> each.cents += captured.incrementAndGet());
            }
            Workflows.sleep(HOUR);
            return "done";
        };
        WorkflowRun run = start(this::run);
        captured.set(7);

        assertThat(run.await(HOUR)).isEqualTo("done");
        assertThat(shop.gateway + " " + captured).isEqualTo("103[] 7");
    }

    @Test
    public void servicesThatHaveTheirFormerValueAgain_areNotChangedTwice() {
        Line seats = new Line();
        Set<String> busy = ConcurrentHashMap.newKeySet();
        script.code = () -> {
            shop.<Set<String>>edit(busy, each -> each.add("seat " + seats.cents--));
            Workflows.sleep(HOUR);
            return "done";
        };
        WorkflowRun run = start(this::run);
        assertThat(seats + " " + busy).isEqualTo("L-1 [seat 0]");
        seats.cents++;
        busy.clear();

        assertThat(run.await(HOUR)).isEqualTo("done");
        assertThat(seats + " " + busy).isEqualTo("L0 []");
    }

    @Test
    public void objectInAFinalFieldOfTheServedReceiver_isNotRecorded() {
        start(() -> shop.take("k"));

        assertThat(store.history(store.find("take", "k")).get(1).changes()).isEmpty();
    }

    static final class Discounts {
        final Line line = new Line();

        @Step
        void apply(Line to) {
            to.cents -= 20;
        }
    }

    @Test
    public void objectInAFinalFieldOfAReceiverThatTheBodyCreates_isChangedAgain() {
        script.code = () -> {
            Discounts discounts = new Discounts();
            discounts.apply(discounts.line);
            Workflows.sleep(HOUR);
            return discounts.line.cents;
        };
        assertThat(start(this::run).await(HOUR)).isEqualTo(-20);
    }

    @Test
    public void otherValueBeforeTheStep_blocksTheRun() {
        AtomicInteger price = new AtomicInteger(100);
        script.code = () -> {
            Invoice invoice = new Invoice();
            invoice.cents = price.get();
            shop.<Invoice>edit(invoice, each -> each.cents -= 20);
            Workflows.sleep(HOUR);
            return invoice.cents;
        };
        WorkflowRun run = start(this::run);
        price.set(120);
        time.advance(HOUR);
        assertThat(run.reason()).contains("the changes of edit", "the field cents", "had another value");

        price.set(100);
        time.advance(HOUR);
        assertThat(run.await(HOUR)).isEqualTo(80);
    }

    @Test
    public void changeThatCannotBeSaved_blocksOnlyAReplay() throws Exception {
        AtomicBoolean waits = new AtomicBoolean();
        script.code = () -> {
            List<Object> list = new ArrayList<>();
            shop.<List<Object>>edit(list, each -> each.add(Thread.currentThread()));
            Workflows.sleep(waits.get() ? HOUR : Duration.ZERO);
            return list.size();
        };
        assertThat(run()).isEqualTo(1);

        waits.set(true);
        WorkflowRun run = start(() -> script.run("other", 1));
        time.advance(HOUR);
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.reason()).contains("java.lang.Thread", "Return the new value");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20_000})
    public void record_growsWithTheChange_andNotWithTheArgument(int size) {
        script.code = () -> {
            List<Integer> list =
                    new ArrayList<>(IntStream.range(0, size).boxed().toList());
            shop.<List<Integer>>edit(list, List::size);
            shop.<List<Integer>>edit(list, each -> each.add(size / 2, -1));
            Workflows.sleep(HOUR);
            return list.indexOf(-1);
        };
        WorkflowRun run = start(this::run);
        List<StoredRecord> history = store.history(store.find("script", "k"));

        assertThat(history.get(1).changes()).isEmpty();
        assertThat(history.get(2).changes()).hasSizeBetween(1, 500);
        assertThat(history.get(2).toShared().kind()).isEqualTo(StoredRecord.Kind.PATCH);
        assertThat(run.await(HOUR)).isEqualTo(size / 2);
    }
}
