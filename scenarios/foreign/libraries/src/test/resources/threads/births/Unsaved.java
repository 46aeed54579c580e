package com.acme;

import static com.acme.Carried.thrownBy;
import static org.library.Plain.expect;

import com.acme.Carried.Invalid;
import com.google.common.base.Suppliers;
import com.google.common.collect.*;
import dev.reknit.*;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.library.Label;

/** Checks the transient fields of values, those that another thread assigns, and those that need a declaration. */
public class Unsaved {
    private static Object client;

    static class Failing {
        @Checkpointed
        void fail(Runnable body) {
            body.run();
            throw new Invalid();
        }

        @Checkpointed
        void failWith(Failing entity, Runnable body) {
            fail(body);
        }
    }

    static final class Tag {
        private final String name = "t";
        private transient int uses;

        @Checkpointed
        void fail() {
            uses++;
            throw new Invalid();
        }
    }

    record Line(Label label, java.math.BigDecimal price) {}

    static class Labels extends Failing {
        private final Tag tag = new Tag();
        private final Label single = new Label("a");
        private final List<Label> list = new ArrayList<>(List.of(new Label("b")));
        private final Map<Label, Label> map = new HashMap<>(Map.of(new Label("c"), new Label("d")));
        private final NavigableMap<Label, Label> tree = new TreeMap<>(Map.of(new Label("e"), new Label("f")));
        private final List<Line> lines = new ArrayList<>(List.of(new Line(new Label("g"), null)));

        void use() {
            tag.uses++;
            single.use();
            list.get(0).use();
            map.forEach((key, value) -> { key.use(); value.use(); });
            tree.firstKey().use();
            tree.get(new Label("e")).use();
            lines.get(0).label().use();
            map.put(single, single);
        }

        @Override
        public String toString() {
            return "" + tag.uses + single + list + map + tree + lines.get(0).label() + map.containsKey(new Label("c"));
        }
    }

    static class Flags extends Failing {
        private transient boolean isDirty;
        private transient long hits;
        private transient String last;
    }

    static class MoreFlags extends Flags {
        private transient int misses;
    }

    static class Open extends Failing {
        public transient int hits;
    }

    static class Memo extends Failing {
        private int price = 1;
        private final transient Supplier<Integer> total = Suppliers.memoize(() -> price * 10);
    }

    static class OwnedMemo extends Failing {
        private int price = 1;
        @OwnsState private transient Supplier<Integer> total = Suppliers.memoize(() -> price * 10);
        @Ephemeral private final transient Supplier<Object> client = Suppliers.memoize(Object::new);
        @OwnsState private final transient Map<String, Supplier<Integer>> byName =
                new HashMap<>(Map.of("a", Suppliers.memoize(() -> price * 10)));
    }

    static class Memos extends Failing {
        private final transient Map<String, Supplier<Integer>> byName =
                new HashMap<>(Map.of("a", Suppliers.memoize(() -> 1)));
    }

    static class Hits extends Failing {
        private final transient Multiset<String> hits = ConcurrentHashMultiset.create();
    }

    @Checkpointed
    static class Metered {
        private Object failures;
        @OwnsState private Object stock;

        @Checkpointed
        void count(boolean isDeclared) {
            Counter counter = new SimpleMeterRegistry().counter("calls");
            if (isDeclared) stock = counter; else failures = counter;
            ((Counter) (isDeclared ? stock : failures)).increment();
            throw new Invalid();
        }
    }

    private static void elsewhere(Runnable task) {
        CompletableFuture.runAsync(task, each -> new Thread(each).start()).join();
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "returned";
        } catch (StateCaptureException question) {
            return question.getMessage().replaceFirst("com.acme.Unsaved.(\\S+) leads to .*@Ephemeral.*@OwnsState.*", "asks about $1");
        } catch (Invalid failure) {
            return failure.getSuppressed().length == 0 ? "failed" : "conflict";
        }
    }

    private static void checkThreads(String name, Consumer<MoreFlags> body, String expected) {
        MoreFlags more = new MoreFlags();
        Flags flags = more;
        String outcome = outcome(() -> more.fail(() -> body.accept(more)));
        expect(name, outcome + " " + flags.isDirty + " " + flags.hits + " " + flags.last + " " + more.misses, expected);
    }

    private static void hit(Flags flags, int times) {
        for (int i = 0; i < times; i++) flags.hits++;
    }

    public static void main(String[] arguments) {
        Labels labels = new Labels();
        expect("values", outcome(() -> labels.fail(labels::use)) + labels, "failed0a0[b0]{c0=d0}{e0=f0}g0true");
        Tag tag = new Tag();
        expect("value as the receiver", outcome(tag::fail) + tag.uses, "failed0");

        Memo memo = new Memo();
        expect("supplier", outcome(() -> memo.fail(() -> { memo.price = 2; memo.total.get(); })), "asks about Memo.total");
        expect("supplier after the question", memo.total.get(), 10);
        OwnedMemo owned = new OwnedMemo();
        expect("declared suppliers", outcome(() -> owned.fail(() -> {
            owned.price = 2;
            owned.total.get();
            owned.total = Suppliers.memoize(() -> 0);
            owned.byName.get("a").get();
            client = owned.client.get();
        })), "failed");
        expect("their values", owned.total.get() + " " + owned.byName.get("a").get() + " " + (client == owned.client.get()), "10 10 true");
        Memos memos = new Memos();
        expect("suppliers in a map", outcome(() -> memos.fail(() -> memos.byName.get("a").get())), "asks about Memos.byName");
        Hits hits = new Hits();
        expect("multiset", outcome(() -> hits.fail(() -> hits.hits.add("a"))) + hits.hits, "asks about Hits.hits[]");
        if (arguments[0].equals("untracked")) return;

        expect("saved meter", outcome(() -> new Metered().count(false)), "asks about Metered.failures");
        expect("declared meter", outcome(() -> new Metered().count(true)), "failed");

        Open open = new Open();
        expect("public field", outcome(() -> open.fail(() -> elsewhere(() -> open.hits++))) + open.hits, "failed1");
        expect("public field of both", outcome(() -> open.fail(() -> { open.hits++; elsewhere(() -> open.hits++); })) + open.hits, "conflict3");
        checkThreads("other field", it -> { it.misses++; elsewhere(() -> hit(it, 10)); }, "failed false 10 null 0");
        checkThreads("earlier write", it -> { elsewhere(() -> hit(it, 10)); hit(it, 1); }, "failed false 10 null 0");
        checkThreads("later write", it -> { hit(it, 1); elsewhere(() -> hit(it, 10)); }, "conflict false 11 null 0");
        checkThreads("same value", it -> {
            ((Flags) it).isDirty = true;
            elsewhere(() -> ((Flags) it).isDirty = true);
        }, "conflict true 0 null 0");
        checkThreads("later assignment", it -> {
            ((Flags) it).last = "own";
            elsewhere(() -> ((Flags) it).last = "other");
        }, "failed false 0 other 0");
        checkThreads("write within a long call", it -> {
            hit(it, 10_000);
            elsewhere(() -> hit(it, 10));
            hit(it, 10_000);
        }, "conflict false 10010 null 0");
        checkThreads("other thread's failed call", it -> {
            hit(it, 1);
            elsewhere(() -> thrownBy(() -> new Failing().failWith(it, () -> hit(it, 10))));
        }, "failed false 0 null 0");
    }
}
