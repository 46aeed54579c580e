package dev.reknit.jdbc.copy;

import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.Workflows;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** An application with keyed objects, a singleton, outboxes and workflows. Bound to the thread until it is closed. */
final class Service implements AutoCloseable {
    static final Class<?> WALLET = WovenClasses.load("EffectWallet");
    static final Class<?> COMMANDS = WovenClasses.load("CommandWallet");
    private static final Class<?> MAILBOX = WovenClasses.load("Mailbox");
    private static final Class<?> CATALOGUE = WovenClasses.load("Catalogue");
    private static final Class<?> EXPENSES = WovenClasses.load("Expenses");

    final List<String> delivered = new CopyOnWriteArrayList<>();
    final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    final RecordedEvents events = new RecordedEvents();
    private final Environment.Binding binding = environment.bind();
    private volatile boolean delivers;
    private Object expenses;
    private Workflows.Serving serving;

    /** @param place a folder, or a URL with the store's name, which begins with "shared" for a shared store */
    Service(Object place) {
        environment.add(events);
        String[] parts = place.toString().split("#");
        if (place instanceof Path) {
            set("folder", parts[0]);
        } else {
            set("type", "jdbc").set("url", parts[0]).set("name", parts[1]).set("lease", "3s");
            set("shared", parts[1].startsWith("shared") ? "on" : "off");
        }
        set("segmentBytes", "65536");
    }

    Service set(String word, String value) {
        environment.configuration().set("reknit.store.default." + word, value);
        return this;
    }

    /** Lets the handlers of the outboxes succeed. */
    Service delivering() {
        delivers = true;
        return this;
    }

    private void deliver(String message) {
        if (!delivers) {
            throw new IllegalStateException("The receiver is down");
        }
        delivered.add(message);
    }

    Wallet.Rich wallet(String key) {
        return (Wallet.Rich) Checkpoints.get(WALLET, key);
    }

    Wallet commands(String key) {
        return (Wallet) Checkpoints.get(COMMANDS, key);
    }

    /** Starts the delivery of all mailboxes, without loading any. */
    @SuppressWarnings("unchecked")
    void registerMailboxes() {
        Checkpoints.register((Class<Object>) MAILBOX, (String key) -> construct(MAILBOX, key, handler()));
    }

    Wallet.Sender mailbox(String key) {
        registerMailboxes();
        return (Wallet.Sender) Checkpoints.get(MAILBOX, key);
    }

    @SuppressWarnings("unchecked")
    <T extends Wallet.Sender & BiConsumer<Integer, Integer> & Supplier<Map<Integer, String>>> T catalogue() {
        return (T) Checkpoints.singleton((Class<Object>) CATALOGUE, this::newCatalogue);
    }

    Object newCatalogue() {
        return construct(CATALOGUE, handler());
    }

    private Outbox.Handler<String> handler() {
        return this::deliver;
    }

    @SuppressWarnings("unchecked")
    <T extends BiConsumer<String, Long> & Supplier<List<String>>> T expenses() {
        if (expenses == null) {
            expenses = construct(EXPENSES);
            serving = Workflows.serve(expenses);
        }
        return (T) expenses;
    }

    private static Object construct(Class<?> type, Object... arguments) {
        try {
            return type.getConstructors()[0].newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try (binding) {
            if (serving != null) {
                serving.close();
            }
            Stores.of(environment).close();
            LeaseRegistry.of(environment).close();
        }
    }
}
