package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.AtomicGate;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.journal.commands.JournalGate.JournaledCall;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedTreeMap;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A durable class that logs effects, as the weaver leaves it. */
@Checkpointed(name = "com.acme.Shop", keep = 2)
public final class Shop implements Tracked, Saveable {
    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final DurableGate DURABLE = DurableGate.create(LOOKUP, Shop.class.getName());
    private static final JournalGate SELL = JournalGate.create(LOOKUP, "sell", "(Ljava/lang/String;I)V");
    private static final AtomicGate TOGETHER =
            AtomicGate.create(LOOKUP, "together", "(Ldev/reknit/cli/Shop;Ljava/lang/Runnable;)V");
    private static final boolean reknit$effects = true;
    private static final String reknit$copied = "";
    private static final String reknit$state = """
            com.acme.Shop
            =town Ljava/lang/String;
            =sold Ljava/util/Map;
            =notes Ljava/util/List;
            """;

    private transient volatile InstanceLock reknit$lock;

    @Key
    private final String town;

    public final Map<String, Integer> sold = new TrackedTreeMap<>();
    public final List<Object> notes = new TrackedArrayList<>();

    public Shop(String town) {
        this.town = town;
        DURABLE.constructed(this);
    }

    /** Runs an application, and leaves its store in a folder as a crash would. */
    public static void crashAfter(Path folder, Runnable application) {
        Path live = folder.resolveSibling("live");
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(live, Shelf.SETTINGS));
            application.run();
            assertThat(Shelf.run("copy", live, folder).code()).isZero();
        } finally {
            Stores.of(environment).close();
        }
    }

    /** Leaves the store of the manual: a call, a checkpoint, and two more calls. */
    public static void fill(Path folder) {
        crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            shop.sell("tea", 2);
            Checkpoints.checkpoint(shop);
            shop.sell("rice", 1);
            shop.sell("tea", 3);
        });
    }

    @Journaled(arguments = true)
    public void sell(String item, int count) {
        JournaledCall call = SELL.open(this);
        StateWriter arguments = call.arguments();
        if (arguments != null) {
            arguments.putReference(item);
            arguments.putInt(count);
            call.written();
        }
        reknit$sell(item, count);
        call.succeeded(null);
    }

    private void reknit$sell(String item, int count) {
        sold.merge(item, count, Integer::sum);
        notes.add(item);
    }

    @Atomic
    public void together(Shop other, Runnable body) {
        var call = TOGETHER.open(this, new Object[] {other, body});
        body.run();
        call.succeeded(null);
    }

    @Override
    public void reknit$saveFinal(StateWriter to) {
        List.of(town, sold, notes).forEach(to::putReference);
    }

    @Override
    public void reknit$refill(StateReader from) {
        List.of(town, sold, notes).forEach(from::refill);
    }

    @Override
    public void reknit$save(StateWriter to) {}

    @Override
    public void reknit$load(StateReader from) {}

    @Override
    public InstanceLock reknit$lock() {
        return reknit$lock;
    }

    @Override
    public void reknit$lock(InstanceLock lock) {
        reknit$lock = lock;
    }

    @Override
    public void reknit$undo(int level, long stamp, UndoLog log) {}

    @Override
    public void reknit$reach(UndoLog log) {}
}
