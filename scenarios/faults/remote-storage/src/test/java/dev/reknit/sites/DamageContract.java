package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.FaultToleranceException;
import dev.reknit.cli.Reknit;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.shipping.Site;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.sites.woven.Ledger;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Mixes calls, checkpoints, backups, retention, shipping and restarts with damage to one file at a time, in the store,
 * at its site or in its repository. The seed fixes the steps; the timing of shipments varies.
 */
public abstract class DamageContract extends Places {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Pattern REPORT = Pattern.compile("code=\\w*(DAMAGE|MISSING)");
    private static final int MAX_STARTS = 50;

    private final long seed = Long.getLong("reknit.seed", SLOW ? System.nanoTime() : 1);
    private final Random random = new Random(seed);
    private final Map<String, List<String>> acknowledged = new TreeMap<>();
    private final List<String> notices = new ArrayList<>();
    private int folders;

    @Test
    @Timeout(value = 3_600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // On SFTP, each round logs in many times.
    void anyOneFileIsDamagedOrLost_goodStateIsRestorableAndTheDamageReported() throws IOException {
        NAMES.forEach(each -> acknowledged.put(each, new ArrayList<>()));
        for (int round = 0; round < Integer.getInteger("rounds", SLOW ? 60 : 3); round++) {
            assertThat(run(NAMES))
                    .as("seed %s, round %s: %s", seed, round, notices)
                    .isTrue();
            Site victim = List.of(store, site, repository).get(round % 3);
            // Mostly a recent file: old ones accumulate, and few of them matter.
            List<String> files = victim.list().stream()
                    .sorted(Comparator.comparing(DamageContract::age).thenComparing(Comparator.naturalOrder()))
                    .toList();
            String file = files.get(random.nextInt(
                    victim == store || random.nextInt(4) == 0 ? files.size() : Math.min(6, files.size())));
            boolean lose = random.nextBoolean();
            if (lose) {
                victim.delete(file);
            } else {
                flip(victim, file, random.nextDouble());
            }
            try {
                survive(victim);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + ", round " + round + ", " + file + (lose ? " lost: " : " damaged: ")
                                + e.getMessage() + notices,
                        e);
            }
        }
    }

    private static long age(String file) {
        return -Long.parseLong(("0" + file.replaceFirst("^\\D*", "")).split("\\D")[0]);
    }

    private void survive(Site victim) throws IOException {
        // Each copy yields all acknowledged calls or fails, and only the damaged one may fail.
        boolean isHarmed = !isWhole(victim);
        boolean ran = runOneCall();
        // A start reads back only a sample of the site or of a remote backup, which the long form outgrows. The
        // samples vary, so a later start reports the damage, unless the file has been superseded by then.
        boolean isSampled = SLOW && (victim == site || (victim == repository && ("" + repository).contains("://")));
        for (int starts = 1; isSampled && isHarmed && ran && !isReported() && starts < MAX_STARTS; starts++) {
            isHarmed = !isWhole(victim);
            ran = runOneCall();
        }
        if (isHarmed && ran) {
            assertThat(notices.toString()).containsPattern(REPORT);
        }
        if (victim == store) {
            recoverStore(ran);
            return;
        }
        assertThat(ran).isTrue();
        assertThat(siteRestores()).as("the site is repaired").isTrue();
        assertThat(restores("restore", repository))
                .as("the next backup is complete")
                .isTrue();
        try (BackupRepository backups = Backups.open("" + repository, null)) {
            backups.delete(backups.unreadable().keySet());
        }
    }

    private boolean isWhole(Site copy) throws IOException {
        return copy == store
                ? succeeds("verify", store)
                : copy == site ? siteRestores() : restores("restore", repository);
    }

    private boolean isReported() {
        return REPORT.matcher(notices.toString()).find();
    }

    private boolean runOneCall() {
        return run(List.of(NAMES.get(random.nextInt(NAMES.size()))));
    }

    /** Continues from the site, which may lack only the calls of a run that reported so. */
    private void recoverStore(boolean ran) throws IOException {
        Files.move(at("store"), at("damaged" + ++folders));
        reknit(0, "takeover", site, "--to", store);
        copy("store", "taken" + folders);
        Map<String, List<String>> shipped = state("taken" + folders);
        if (ran && !notices.toString().contains("SHIPPING_INCOMPLETE")) {
            assertThat(shipped).isEqualTo(acknowledged);
        }
        long complete;
        try (BackupRepository backups = Backups.open("" + repository, null)) {
            complete = backups.backups().stream()
                    .filter(each -> each.missed().isEmpty())
                    .mapToLong(Backup::number)
                    .max()
                    .orElseThrow();
        }
        reknit(0, "restore", repository, "--backup", complete, "--to", at("restored" + folders));
        for (Map<String, List<String>> copy : List.of(shipped, state("restored" + folders))) {
            acknowledged.forEach((name, all) -> assertThat(copy.get(name)).isIn(all, all.subList(0, all.size() - 1)));
        }
        shipped.forEach((name, entries) -> acknowledged.put(name, new ArrayList<>(entries)));
    }

    /** Returns false if the application refused to run. */
    private boolean run(List<String> names) {
        notices.clear();
        Program program = start(
                "store",
                "ship.to=" + site,
                "ship.every=5ms",
                "ship.grace=" + random.nextInt(2) + "h",
                "backup.to=" + repository,
                "backup.onShutdown=on",
                "backup.keep=1 latest");
        try (program) {
            for (String name : names) {
                Ledger ledger = ledger(program, name);
                String entry = random.nextLong() + "x".repeat(random.nextInt(4) == 0 ? 12_000 : 0);
                ledger.book(entry);
                acknowledged.get(name).add(entry);
                if (random.nextBoolean()) {
                    Checkpoints.checkpoint(ledger);
                }
            }
            return true;
        } catch (FaultToleranceException refused) {
            notices.add(refused.toString());
            return false;
        } finally {
            notices.addAll(program.notices);
        }
    }

    private boolean siteRestores() throws IOException {
        return succeeds("takeover", site, "--dry-run") && restores("standby", site, "--once");
    }

    private boolean restores(Object... command) throws IOException {
        String folder = "copy" + ++folders;
        boolean done = succeeds(
                Stream.concat(Stream.of(command), Stream.of("--to", at(folder))).toArray());
        if (done) {
            Files.deleteIfExists(at(folder).resolve(FolderStore.STANDBY));
            assertThat(state(folder)).isEqualTo(acknowledged);
        }
        return done;
    }

    private boolean succeeds(Object... command) {
        StringWriter said = new StringWriter();
        int code = Reknit.run(
                new PrintWriter(said),
                new PrintWriter(said),
                Stream.of(command).map(String::valueOf).toArray(String[]::new));
        assertThat(said.toString()).doesNotContain("Internal error");
        notices.add(said.toString());
        return code == 0;
    }

    private Map<String, List<String>> state(String folder) {
        try (Program program = start(folder)) {
            return NAMES.stream()
                    .collect(Collectors.toMap(
                            each -> each, each -> ledger(program, each).entries()));
        }
    }
}
