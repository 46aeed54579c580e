package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A durable object that counts items by name. */
@Checkpointed(name = "stock", keep = 2)
@FormerNames("stock") // The name of the class in the golden store.
public class Stock {
    /** Makes {@link #take} fail for an external reason, which is absent during replay. */
    public static final ThreadLocal<BooleanSupplier> OUTSIDE = ThreadLocal.withInitial(() -> () -> false);

    /** Runs at the end of the body of {@link #add}. */
    public static final ThreadLocal<Runnable> ADDED = ThreadLocal.withInitial(() -> () -> {});

    @Key
    private final String name;

    private final Map<String, Long> goods = new HashMap<>();
    private long total;
    private @Nullable String last;
    private long drawn;

    public Stock(String name) {
        this.name = name;
    }

    @Journaled
    public long add(String item, long count) {
        change(item, count);
        drawn = UUID.randomUUID().getLeastSignificantBits() ^ System.nanoTime() ^ System.currentTimeMillis();
        if (count < 0) {
            throw new IllegalArgumentException("count = " + count);
        }
        ADDED.get().run();
        return Objects.requireNonNull(goods.get(item));
    }

    @Journaled(version = 2)
    public void take(String item, long count) {
        change(item, -count);
        failForAReasonOutside();
    }

    @Journaled(durability = Durability.ASYNC)
    public void hurry(String item, long count) {
        change(item, count);
    }

    /** Checkpointed, not journaled. */
    public void count(long more) {
        total += more;
    }

    /** Neither journaled nor checkpointed. */
    static void correct(Stock stock, long more) {
        stock.total += more;
    }

    /** Checkpointed, with nested journaled calls; fails after them if {@link #OUTSIDE} is set. */
    public void addTwice(String item, long count) {
        add(item, count);
        add(item, count);
        failForAReasonOutside();
    }

    private static void failForAReasonOutside() {
        if (OUTSIDE.get().getAsBoolean()) {
            throw new IllegalStateException("the outside is not there");
        }
    }

    private void change(String item, long count) {
        Long before = goods.get(item);
        long now = (before == null ? 0 : before) + count;
        if (now == 0) {
            goods.remove(item);
        } else {
            goods.put(item, now);
        }
        total += count;
        last = item;
    }

    public long total() {
        return total;
    }

    public Map<String, Long> goods() {
        return goods;
    }

    /** Returns the whole state as a string. Safe inside calls, where creating a collection would count as an effect. */
    @Override
    public String toString() {
        String sorted = goods.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(", ", "{", "}"));
        return name + " " + sorted + " " + total + " " + last + " " + drawn;
    }
}
