package com.acme;

import com.google.common.cache.*;
import com.google.common.collect.*;
import com.google.common.util.concurrent.RateLimiter;
import dev.reknit.*;
import dev.reknit.runtime.internal.Host;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.*;
import org.library.Client;

/** Each case makes a call that fails, and prints its outcome and what has stayed. No declared type shows a lock. */
public class Services {
    public static void main(String[] args) {
        Login undeclared = new Login(RateLimiter.create(0.0001));
        print("limiter", () -> undeclared.fail(undeclared::login), () -> undeclared.checks + " " + undeclared.count);
        DeclaredLogin declared = new DeclaredLogin();
        for (int i = 0; i < 99; i++) {
            outcome(() -> declared.fail(declared::login));
        }
        print("ephemeral limiter", () -> declared.fail(declared::login), () -> declared.checks);

        asked("block", new Client());
        asked("ordered write", new Client.Sequence());
        asked("final field", new Client.Facade());
        asked("in a library's list", ImmutableList.of(new Client()));
        asked("in the JDK's list", List.of(new Client()));
        asked("subclass", new Client() {});
        asked("contents in a transient field", ConcurrentHashMultiset.create());
        asked("plain data", List.of(
                HashBasedTable.create(ImmutableTable.of("a", "b", new Date())),
                com.google.common.graph.GraphBuilder.directed().build(),
                LinkedHashMultimap.create(ImmutableMultimap.of("a", "b")),
                com.fasterxml.jackson.databind.node.JsonNodeFactory.instance.objectNode().put("a", 1),
                tools.jackson.databind.node.JsonNodeFactory.instance.objectNode().put("a", 1),
                com.google.protobuf.Value.newBuilder().setStringValue("a").build(),
                org.joda.money.Money.parse("EUR 1"),
                org.roaringbitmap.RoaringBitmap.bitmapOf(1),
                new it.unimi.dsi.fastutil.ints.Int2IntOpenHashMap(),
                new org.eclipse.collections.impl.map.mutable.UnifiedMap<>(),
                new org.apache.commons.collections4.map.LRUMap<>(),
                kotlin.LazyKt.lazy(() -> "a")));
        asked("counters in a library's map", ImmutableMap.of("a", new AtomicLong()));

        Clients clients = new Clients();
        Client inState = clients.byName.get("a");
        print("deep", () -> clients.fail(() -> clients.byName.get("a").send()), () -> inState.count() + " " + clients.count);
        OwnedClients owned = new OwnedClients();
        print("deep, owned", () -> owned.fail(() -> owned.byName.get("a").send()), () -> owned.byName.get("a").count());
        print("passed on", () -> owned.fail(() -> new Open().use(owned.byName.get("a"))), () -> owned.byName.get("a").count());
        EphemeralClients outside = new EphemeralClients(new HashMap<>(Map.of("a", new Client())));
        print("deep, ephemeral", () -> outside.fail(() -> outside.byName.get("a").send()), () -> outside.byName.get("a").count());

        Open open = new Open();
        print("public field", () -> open.fail(() -> elsewhere(open.client::send)), open.client::count);
        Queued queued = new Queued(new LinkedBlockingQueue<>());
        print("given queue", () -> queued.fail(() -> elsewhere(() -> queued.jobs.add("a"))), () -> queued.jobs);
        Tallied tallied = new Tallied();
        Client.Tally.current = tallied.tally;
        print("hidden write", () -> tallied.fail(Client.Tally::addToCurrent), tallied.tally::count);
        Cached cached = new Cached();
        print("cache", () -> cached.fail(() -> cached.roles.put("ann", "admin")), () -> cached.roles.asMap());
        Client.Document document = new Client.Document();
        print("shared table", () -> new Any(document).fail(() -> document.add("a").fill()), document::size);
        Lazy lazy = new Lazy();
        print("lazy getter", lazy::raise, lazy::total);

        Metered metered = new Metered();
        print("meters", () -> metered.fail(metered::count), () -> metered.failures.count() + " " + metered.registry.getMeters().size());
        Client bean = new Client();
        Host host = Host.open();
        host.manage(bean);
        Any managed = new Any(bean);
        print("bean", () -> managed.fail(bean::send), bean::count);
        host.closed();
        Injected injected = new Injected();
        injected.client = new Client();
        print("injected", () -> injected.fail(injected.client::send), injected.client::count);

        if (args[0].equals("tracked")) {
            Shop shop = new Shop();
            print("counter beside data", () -> shop.fail(() -> {
                shop.sold.add("tea");
                elsewhere(shop.views::incrementAndGet);
            }), () -> shop.sold + " " + shop.views);
        }
    }

    private static void asked(String name, Object held) {
        print(name, () -> new Any(held).fail(() -> {}), () -> "");
    }

    private static void elsewhere(Runnable task) {
        CompletableFuture.runAsync(task, each -> new Thread(each).start()).join();
    }

    private static void print(String name, Runnable call, Supplier<Object> state) {
        System.out.println((name + ": " + outcome(call) + " " + state.get()).strip());
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "returned";
        } catch (StateCaptureException question) {
            return question.getMessage().replaceFirst("com.acme.(\\S+) leads to a thread-safe .*@Ephemeral.*@OwnsState.*", "asks about $1");
        } catch (Declined failure) {
            return failure.getSuppressed().length == 0 ? "declined" : failure.getSuppressed()[0].toString();
        }
    }
}

class Declined extends RuntimeException {}

class Failing {
    int count;

    @Checkpointed
    void fail(Runnable body) {
        count++;
        body.run();
        throw new Declined();
    }
}

class Login extends Failing {
    private final RateLimiter limiter;
    @Ephemeral int checks;

    Login(RateLimiter limiter) { this.limiter = limiter; }

    void login() { checks += limiter.tryAcquire() ? 1 : 0; }
}

class DeclaredLogin extends Failing {
    @Ephemeral private final RateLimiter limiter = RateLimiter.create(0.0001);
    @Ephemeral int checks;

    void login() { checks += limiter.tryAcquire() ? 1 : 0; }
}

class Any extends Failing {
    private final Object held;

    Any(Object held) { this.held = held; }
}

class Clients extends Failing {
    final Map<String, Client> byName = new HashMap<>(Map.of("a", new Client()));
}

class OwnedClients extends Failing {
    @OwnsState final Map<String, Client> byName = new HashMap<>(Map.of("a", new Client()));
}

class EphemeralClients extends Failing {
    @Ephemeral final Map<String, Client> byName;

    EphemeralClients(Map<String, Client> byName) { this.byName = byName; }
}

class Open extends Failing {
    @OwnsState public final Client client = new Client();

    @Checkpointed
    void use(Client other) { other.send(); }
}

class Queued extends Failing {
    @OwnsState final BlockingQueue<String> jobs;

    Queued(BlockingQueue<String> jobs) { this.jobs = jobs; }
}

class Tallied extends Failing {
    final Client.Tally tally = new Client.Tally();
}

class Cached extends Failing {
    final Cache<String, String> roles = CacheBuilder.newBuilder().build();
}

/** Has the getter that Lombok generates for a lazy field. */
class Lazy {
    private final AtomicReference<Object> total = new AtomicReference<>();
    private int price = 1;

    public int total() {
        Object value = total.get();
        if (value == null) {
            synchronized (total) {
                value = total.get();
                if (value == null) {
                    value = price * 10;
                    total.set(value);
                }
            }
        }
        return (Integer) value;
    }

    @Checkpointed
    public void lower() { price = total() - 1; }

    @Checkpointed
    void raise() {
        price = 2;
        total();
        throw new Declined();
    }
}

class Metered extends Failing {
    final MeterRegistry registry = new SimpleMeterRegistry();
    final Counter failures = registry.counter("failures");

    void count() {
        failures.increment();
        registry.timer("calls").record(() -> { count++; });
    }
}

class Injected extends Failing {
    @org.springframework.beans.factory.annotation.Autowired Client client;
}

class Shop extends Failing {
    @OwnsState final Multiset<String> sold = ConcurrentHashMultiset.create();
    final AtomicLong views = new AtomicLong();
}
