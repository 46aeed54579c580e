package dev.reknit.testkit.crash;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLockedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk with one folder. A crash loses data that was not fsynced: file contents by sector, and creations,
 * renames and deletions individually. The disk counts operations, and can fail or crash at a chosen one. An open folder
 * represents a process: {@link #open} it, {@link #crash}, and open it again.
 *
 * <pre>{@code
 * SimulatedDisk disk = new SimulatedDisk();
 * disk.crashAt(7);
 * assertThatThrownBy(() -> new Ledger(disk.open()).enter(42)).isInstanceOf(IOException.class);
 * disk.crash(seed);
 * assertThat(new Ledger(disk.open()).entries()).isEmpty();
 * }</pre>
 *
 * <p>As on Linux, data whose fsync failed remains readable, but no later fsync writes it. Thread-safe.
 */
public final class SimulatedDisk {
    private static final int SECTOR = 512;

    private final int sector;
    private Map<String, Content> seen = new TreeMap<>();
    private Map<String, Content> safe = new TreeMap<>();
    private final List<Entry> pending = new ArrayList<>();
    private final BitSet reads = new BitSet();
    private @Nullable SimulatedFolder holder;

    private long time;
    private long crashTime;
    private int operations;
    private int crashAt;
    private int faultAt;
    private Fault fault = Fault.EIO;
    private boolean struck;
    private String last = "nothing";

    /** A change of the folder: a name that is removed, and one that is added. Either may be null. */
    private record Entry(
            long time,
            @Nullable String gone,
            @Nullable String there,
            @Nullable Content content) {
        void applyTo(Map<String, Content> entries) {
            if (gone != null) {
                entries.remove(gone);
            }
            if (there != null && content != null) {
                entries.put(there, content);
            }
        }
    }

    /** Creates an empty disk with sectors of 512 bytes, which are written atomically. */
    public SimulatedDisk() {
        this(SECTOR);
    }

    /**
     * Creates an empty disk.
     *
     * @param sector the number of bytes written atomically, 1 or more; smaller values make a stricter test
     */
    public SimulatedDisk(int sector) {
        if (sector < 1) {
            throw new IllegalArgumentException("sector = " + sector + "; allowed: 1 or more");
        }
        this.sector = sector;
    }

    /**
     * Opens the folder, as a starting process would. Operations are counted from 0 again.
     *
     * @throws StoreLockedException if the folder is already open and has neither been closed nor crashed
     */
    public synchronized Folder open() {
        if (holder != null) {
            throw new StoreLockedException("a simulated disk", "another folder of this test");
        }
        operations = 0;
        reads.clear();
        struck = false;
        holder = new SimulatedFolder(this);
        return holder;
    }

    /**
     * Schedules a crash at the n-th operation since {@link #open}, counted from 1; 0 means never. If that operation has
     * already passed, the next operation crashes.
     */
    public synchronized void crashAt(int operation) {
        crashAt = operation;
    }

    /** Fails the n-th operation since {@link #open}, counted from 1; 0 for none. */
    public synchronized void failAt(int operation, Fault how) {
        faultAt = operation;
        fault = how;
    }

    /** Returns the number of operations since {@link #open}, including reads. */
    public synchronized int operations() {
        return operations;
    }

    /** Describes the operation that crashed, or else the last one. */
    public synchronized String lastOperation() {
        return last;
    }

    /** Returns whether a scheduled fault or crash has occurred since {@link #open}. */
    public synchronized boolean isStruck() {
        return struck;
    }

    /**
     * Crashes now; data that was not fsynced may be lost. Clears the scheduled faults and crashes.
     *
     * @param seed selects the lost data; six consecutive seeds cover six patterns
     */
    public synchronized void crash(long seed) {
        end();
        Loss loss = new Loss(seed, crashTime, time);
        if (loss.isOfProcessOnly()) {
            return;
        }
        for (Entry each : pending) {
            if (loss.keeps(each.time())) {
                each.applyTo(safe);
            }
        }
        pending.clear();
        safe.values().forEach(each -> each.crash(sector, loss));
        seen = new TreeMap<>(safe);
        crashTime = time;
    }

    private void end() {
        if (holder != null) {
            holder.end();
        }
        holder = null;
        crashAt = 0;
        faultAt = 0;
    }

    synchronized void closed(SimulatedFolder folder) {
        if (holder == folder) {
            holder = null;
        }
    }

    /** Returns copies of the current file contents, by name. */
    public synchronized Map<String, byte[]> files() {
        Map<String, byte[]> files = new TreeMap<>();
        seen.forEach((name, content) -> files.put(name, content.bytes()));
        return files;
    }

    /** Writes a file durably without counting an operation, to simulate damage or an external copy. */
    public synchronized void put(String name, byte[] bytes) {
        Content content = seen.computeIfAbsent(name, each -> new Content());
        content.replace(bytes);
        safe.put(name, content);
    }

    /** Begins an operation: checks that the process is running, and counts the operation. */
    void begin(SimulatedFolder by, String operation) throws IOException {
        by.checkRunning();
        operations++;
        if (!struck) {
            last = operation;
        }
        time++;
    }

    /** Records that the current operation neither changes nor fsyncs anything. */
    void noteRead() {
        reads.set(operations);
    }

    /** Returns whether this operation since {@link #open} and the next one were both reads. */
    synchronized boolean isReadBeforeRead(int operation) {
        return reads.get(operation) && reads.get(operation + 1);
    }

    /** Throws if a crash or a fault is scheduled for the current operation. */
    void strike(SimulatedFolder by) throws IOException {
        if (crashAt > 0 && operations >= crashAt) {
            struck = true;
            by.end();
            by.checkRunning();
        }
        if (isFaulty()) {
            throw new IOException(fault.message());
        }
    }

    /** Returns whether the current operation is scheduled to fail. */
    boolean isFaulty() {
        if (operations == faultAt) {
            struck = true;
        }
        return operations == faultAt;
    }

    /** Returns how many bytes of the current write are applied, given any scheduled fault. */
    int partOfWrite(int length) {
        return !isFaulty() ? length : fault == Fault.SHORT_WRITE ? length / 2 : 0;
    }

    long time() {
        return time;
    }

    Map<String, Content> seen() {
        return seen;
    }

    void change(@Nullable String gone, @Nullable String there, @Nullable Content content) {
        Entry entry = new Entry(time, gone, there, content);
        entry.applyTo(seen);
        pending.add(entry);
    }

    void sync() {
        pending.forEach(each -> each.applyTo(safe));
        pending.clear();
    }
}
