package dev.reknit.cli.copy;

import dev.reknit.runtime.durable.history.WholeObject;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * Counts the objects, runs and messages of a store, and sums their SHA-256 hashes. The sum depends neither on their
 * order nor on the kind of store, so two stores with equal sums have the same data. Not thread-safe.
 */
public final class Inventory implements RunStore.Sink {
    private BigInteger sum = BigInteger.ZERO;
    private long objects;
    private long runs;
    private long unfinishedRuns;
    private long messages;
    private boolean paused;

    /** The name and key of the last message, and how many messages for them preceded it. */
    private List<String> receiver = List.of();

    private int earlierMessages;

    static Inventory of(StoreContents contents, Runnable progress) {
        Inventory inventory = new Inventory();
        contents.forEachObject(each -> {
            inventory.add(each);
            progress.run();
        });
        contents.copyRunsTo(inventory);
        return inventory;
    }

    void add(WholeObject object) {
        MessageDigest hash = sha256();
        object.describe(each -> update(hash, each));
        add(hash);
        objects++;
    }

    @Override
    public void add(StoredRun run, List<StoredRecord> history) {
        MessageDigest hash = sha256();
        update(hash, run.name(), run.key(), run.id(), run.version(), run.state(), run.created(), run.due());
        update(hash, run.keep(), run.epoch(), run.claims(), run.cancelled(), run.reason());
        for (StoredRecord each : history) {
            update(hash, each.index(), each.position(), each.kind(), each.name(), each.time(), each.attempt());
            update(hash, each.error(), ByteBuffer.wrap(each.payload()));
        }
        add(hash);
        runs++;
        unfinishedRuns += run.state().hasEnded() ? 0 : 1;
    }

    @Override
    public void add(RunStore.Message message) {
        List<String> own = List.of(message.name(), message.key());
        earlierMessages = own.equals(receiver) ? earlierMessages + 1 : 0;
        receiver = own;
        MessageDigest hash = sha256();
        update(hash, message.id(), message.name(), message.key(), earlierMessages, message.topic(), message.sent());
        update(hash, message.expires(), ByteBuffer.wrap(message.payload()));
        add(hash);
        messages++;
    }

    @Override
    public void finish(boolean isPaused) {
        paused = isPaused;
    }

    private void add(MessageDigest hash) {
        sum = sum.add(new BigInteger(1, hash.digest()));
    }

    private static void update(MessageDigest hash, Object... values) {
        for (Object each : values) {
            ByteBuffer bytes =
                    each instanceof ByteBuffer given ? given : StandardCharsets.UTF_8.encode(each.toString());
            hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.remaining()));
            hash.update(bytes);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    boolean hasSameData(Inventory other) {
        return sum.equals(other.sum);
    }

    boolean isEmpty() {
        return objects + runs + messages == 0;
    }

    public long objects() {
        return objects;
    }

    public long runs() {
        return runs;
    }

    public long unfinishedRuns() {
        return unfinishedRuns;
    }

    /** Returns the number of messages for workflow runs. */
    public long messages() {
        return messages;
    }

    /** Returns whether the store's runs are paused. */
    public boolean isPaused() {
        return paused;
    }
}
