package dev.reknit.testkit.crash;

import dev.reknit.runtime.store.Folder;
import java.util.function.Supplier;

/**
 * Crashes a scenario at each file operation of its workload and its recovery, then fails each operation with each
 * {@link Fault}. Every crash is tried with several patterns of data loss.
 *
 * <pre>{@code
 * @Test
 * void ledger_keepsWhatItAcknowledged() {
 *     CrashSuite.of(LedgerScenario::new).run();
 * }
 *
 * final class LedgerScenario implements CrashScenario {
 *     private int acknowledged;
 *
 *     public void work(Folder folder) throws IOException {
 *         Ledger ledger = new Ledger(folder);
 *         for (int i = 0; i < 5; i++) {
 *             ledger.enter(i);
 *             acknowledged++;
 *         }
 *     }
 *
 *     public void recover(Folder folder) throws IOException {
 *         List<Integer> entries = new Ledger(folder).entries();
 *         assertThat(entries).hasSizeGreaterThanOrEqualTo(acknowledged);
 *         assertThat(List.of(0, 1, 2, 3, 4)).startsWith(entries.toArray(Integer[]::new));
 *     }
 * }
 * }</pre>
 *
 * <p>Configure the suite before {@link #run}, which does not modify it. The method is that of Pillai et al., "All File
 * Systems Are Not Created Equal" (OSDI 2014).
 */
public final class CrashSuite {
    private static final int SECTOR = 512;
    private static final long NOTHING_KEPT = 0;

    private final Supplier<? extends CrashScenario> scenarios;
    private int sector = SECTOR;
    private int seeds = Loss.WAYS;
    private long firstSeed;
    private int oneIn = 1;
    private int oneOperationIn = 1;
    private boolean thorough;
    private boolean skipsRepeatedStates;

    private int crashes;
    private int faults;

    private CrashSuite(Supplier<? extends CrashScenario> scenarios) {
        this.scenarios = scenarios;
    }

    /** Creates a suite with six seeds. */
    public static CrashSuite of(Supplier<? extends CrashScenario> scenarios) {
        return new CrashSuite(scenarios);
    }

    /** Sets the seeds tried at each operation. Any six consecutive seeds cover six patterns of data loss. */
    public CrashSuite seeds(long first, int count) {
        firstSeed = first;
        seeds = count;
        return this;
    }

    /** Sets the number of bytes that are written atomically; 512 by default. */
    public CrashSuite sector(int bytes) {
        sector = bytes;
        return this;
    }

    /**
     * Samples the crashes during recovery: only one in this many pairs of a workload operation and a recovery operation
     * is tried.
     */
    public CrashSuite secondCrashes(int oneInSoMany) {
        oneIn = oneInSoMany;
        return this;
    }

    /**
     * Samples the workload: each seed crashes and fails only one in this many operations, and the next seed picks
     * others.
     */
    public CrashSuite operations(int oneInSoMany) {
        oneOperationIn = oneInSoMany;
        return this;
    }

    /**
     * Crashes every recovery at each operation with every seed. By default, each pair of a workload operation and a
     * recovery operation is tried with one seed.
     */
    public CrashSuite thorough() {
        thorough = true;
        return this;
    }

    /**
     * Does not crash a recovery at a read that another read follows, because a crash at the last of these reads finds
     * the same disk. Opening a file, asking for its size and listing the folder count as reads. Every crash of the
     * workload and every fault is still tried.
     *
     * <p>If the disk has unsynced data during such reads, fewer patterns of losing that data are tried.
     */
    public CrashSuite skipRepeatedStates() {
        skipsRepeatedStates = true;
        return this;
    }

    /**
     * Runs the suite.
     *
     * @throws AssertionError if a guarantee is violated; the message identifies the crash or fault
     */
    public Report run() {
        crashes = 0;
        faults = 0;
        SimulatedDisk whole = new SimulatedDisk(sector);
        Run run = new Run(whole, "without any crash");
        run.work();
        int operations = whole.operations();
        run.recover("");
        for (int at = 1; at <= operations; at++) {
            for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
                if (Math.floorMod(at + seed, (long) oneOperationIn) == 0) {
                    crash(at, seed);
                    fail(at, seed);
                }
            }
        }
        return new Report(operations, crashes, faults);
    }

    /**
     * The statistics of a run.
     *
     * @param operations the file operations of an undisturbed run
     * @param crashes the crashes tested, including those during recovery
     * @param faults the faults tested
     */
    public record Report(int operations, int crashes, int faults) {}

    private void crash(int at, long seed) {
        Run run = crashed(at, seed);
        run.recover("");
        int operations = run.disk.operations();
        for (int second = 1; second <= operations; second++) {
            if (skipsRepeatedStates && run.disk.isReadBeforeRead(second)) {
                continue;
            }
            if (thorough) {
                crashTwice(at, seed, second, NOTHING_KEPT);
            }
            if (thorough || Math.floorMod(at + second - seed, (long) seeds * oneIn) == 0) {
                crashTwice(at, seed, second, seed / Loss.WAYS + second);
            }
        }
    }

    private void crashTwice(int at, long seed, int second, long secondSeed) {
        String more = " and a second one in operation " + second + " of recovery";
        Run run = crashed(at, seed);
        run.disk.crashAt(second);
        run.recover(more);
        run.disk.crash(secondSeed);
        crashes++;
        run.recover(more);
    }

    private Run crashed(int at, long seed) {
        SimulatedDisk disk = new SimulatedDisk(sector);
        disk.crashAt(at);
        Run run = new Run(disk, "after a crash in operation " + at + ", seed " + seed);
        run.work();
        disk.crash(seed);
        crashes++;
        return run;
    }

    private void fail(int at, long seed) {
        Fault[] all = Fault.values();
        Fault fault = all[(int) Math.floorMod(seed, (long) all.length)];
        SimulatedDisk disk = new SimulatedDisk(sector);
        disk.failAt(at, fault);
        Run run = new Run(disk, "after " + fault + " in operation " + at + ", seed " + seed);
        run.work();
        disk.crash(seed);
        run.recover("");
        faults++;
    }

    /** One scenario with its disk. */
    private final class Run {
        private final SimulatedDisk disk;
        private final CrashScenario scenario = scenarios.get();
        private final String how;
        private String struckAt = "";

        Run(SimulatedDisk disk, String how) {
            this.disk = disk;
            this.how = how;
        }

        void work() {
            run("", scenario::work);
            struckAt = disk.isStruck() ? disk.lastOperation() : "";
        }

        void recover(String more) {
            run(more, scenario::recover);
        }

        private void run(String more, Step step) {
            try (Folder folder = disk.open()) {
                step.in(folder);
            } catch (AssertionError e) {
                throw new AssertionError("Broken " + where(more) + ": " + e.getMessage(), e);
            } catch (Exception e) {
                if (!disk.isStruck()) {
                    throw new AssertionError("Failed " + where(more) + ": " + e, e);
                }
            }
        }

        private String where(String more) {
            return how + (struckAt.isEmpty() ? "" : " (" + struckAt + ")") + more;
        }
    }

    @FunctionalInterface
    private interface Step {
        void in(Folder folder) throws Exception;
    }
}
