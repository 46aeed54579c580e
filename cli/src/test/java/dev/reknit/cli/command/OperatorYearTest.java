package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.ShippedShops.Moment;
import dev.reknit.cli.Shops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * An operator's year with an encrypted, keyed, shipped store: calls, documented commands and mistakes in random
 * order. After each step the service starts and ships, and exit code 0 means that nothing was lost. Every state that a
 * restore has replaced can still be restored at the end of each season.
 */
@Tag("integration")
@Timeout(900)
class OperatorYearTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int SHOPS = 40;

    /** How often each group of steps is shuffled and played. */
    private static final int SEASONS = Integer.getInteger("reknit.seasons", SLOW ? 4 : 1);

    private enum Step {
        CALLS,
        MORE_CALLS,
        SCHEDULED_BACKUP,
        BACKUP_WITH_PRUNING,
        COMPACTION,
        ERASURE,
        RESTORE_TO_A_RECENT_MOMENT,
        RESTORE_TO_ANY_MOMENT,
        RESTORE_AFTER_A_LOST_DISK,
        TAKEOVER,
        DAMAGE,
        KEY_ROTATION,
        WRONG_MOMENT,
        TEST_COPY,
        PLAIN_RESTORE_BEHIND_THE_SITE
    }

    private final List<String> played = new ArrayList<>();
    private final List<Moment> moments = new ArrayList<>();

    /** The sales that each backup must restore, by its number. */
    private final Map<Long, Map<String, Integer>> backedUp = new HashMap<>();

    /** The time of each shop's last erasure. */
    private final Map<String, Instant> erased = new HashMap<>();

    /** The states that restores have replaced by others. */
    private final List<Map<String, Integer>> replaced = new ArrayList<>();

    private ShippedShops service;
    private Random random;
    private int key = 1;

    static LongStream seeds() {
        long first = Long.getLong("reknit.seed", new Random().nextInt(1 << 30));
        return LongStream.range(first, first + Integer.getInteger("reknit.years", SLOW ? 3 : 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyStep_leavesAServiceThatStartsAndShips(long seed, @TempDir Path root) throws IOException {
        service = new ShippedShops(root);
        playYear(seed, List.of(Step.values()), SEASONS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void onePlaceForSiteAndBackups_losesNothing(long seed, @TempDir Path root) throws IOException {
        service = new ShippedShops(root);
        service.backups = service.site;
        playYear(seed, SLOW ? List.of(Step.values()) : List.of(Step.WRONG_MOMENT, Step.KEY_ROTATION), 1);
    }

    private void playYear(long seed, List<Step> all, int seasons) throws IOException {
        random = new Random(seed);
        try {
            service.serve(() -> service.shops.sellInAll(SHOPS));
            afterStep();
            for (int season = 0; season < seasons; season++) {
                List<Step> steps = new ArrayList<>(all);
                Collections.shuffle(steps, random);
                for (Step each : steps) {
                    played.add(each.name());
                    play(each);
                    afterStep();
                }
                assertEveryBackupRestores();
            }
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + played, e);
        }
    }

    private void afterStep() {
        service.assertStartsAndShips();
        noteBackups();
    }

    private void noteBackups() {
        service.listBackups()
                .forEach(each -> backedUp.putIfAbsent(each.get("number").asLong(), Map.copyOf(service.shops.sales)));
    }

    private void play(Step step) throws IOException {
        switch (step) {
            case CALLS, MORE_CALLS -> call();
            case SCHEDULED_BACKUP -> service.serve(Shops::backUp);
            case BACKUP_WITH_PRUNING ->
                service.reknit(0, "backup", service.folder, "--to", service.backups, "--keep", "6 latest");
            case COMPACTION -> service.serve(Shops::compact);
            case ERASURE -> erase();
            case RESTORE_TO_A_RECENT_MOMENT -> restoreToARecentMoment();
            case RESTORE_TO_ANY_MOMENT -> restoreToAnyMoment();
            case RESTORE_AFTER_A_LOST_DISK -> restoreAfterALostDisk();
            case TAKEOVER -> {
                service.folder = service.newFolder();
                service.reknit(0, "takeover", service.site, "--to", service.folder);
            }
            case DAMAGE -> damageAndRepair();
            case KEY_ROTATION -> rotateKey();
            case WRONG_MOMENT -> tryMoments();
            case TEST_COPY -> startATestCopy();
            case PLAIN_RESTORE_BEHIND_THE_SITE -> restoreBehindTheSite();
        }
    }

    /** Makes calls, and returns a moment between them. */
    private Moment call() {
        int first = moments.size();
        service.serve(() -> {
            for (int i = 0; i < 3; i++) {
                service.shops.sell(random.ints(3, 0, SHOPS).toArray());
                moments.add(service.mark());
                if (random.nextInt(5) == 0) {
                    Shops.compact();
                }
            }
        });
        return moments.get(first + random.nextInt(3));
    }

    private void erase() {
        int shop = random.nextInt(SHOPS);
        service.serve(() -> service.shops.delete(shop));
        erased.put(PackedStore.town(shop), Instant.now());
    }

    /** No backup has the moment, so the journal comes from the store or the site. */
    private void restoreToARecentMoment() {
        Moment moment = call();
        // After the store's last call, only the site can show that no takeover has followed.
        boolean isLast = moment.equals(moments.get(moments.size() - 1));
        Path from = random.nextBoolean() && !isLast ? service.backups : service.site;
        service.reknit(0, "restore", from, "--to", service.folder, "--replace", "--at", moment.time());
        restored(moment.sales());
    }

    /** Expects other sales. A backup that the restore has made must have the former ones. */
    private void restored(Map<String, Integer> sales) {
        noteBackups();
        if (!sales.equals(service.shops.sales)) {
            replaced.add(Map.copyOf(service.shops.sales));
        }
        service.expect(sales);
    }

    /** Restores a moment that is too early, perhaps starts the service, and then restores the right one. */
    private void tryMoments() {
        call();
        Moment wrong = moments.get(moments.size() - 3);
        Moment right = moments.get(moments.size() - 2);
        service.reknit(0, "restore", service.backups, "--to", service.folder, "--replace", "--at", wrong.time());
        restored(wrong.sales());
        if (random.nextBoolean()) {
            afterStep();
        }
        service.reknit(0, "restore", service.backups, "--to", service.folder, "--replace", "--at", right.time());
        noteBackups();
        service.expect(right.sales());
    }

    private void startATestCopy() {
        Path production = service.folder;
        service.folder = service.newFolder();
        service.reknit(0, "restore", random.nextBoolean() ? service.backups : service.site, "--to", service.folder);
        assertStartFails("is a copy");
        service.folder = production;
    }

    private void restoreBehindTheSite() {
        call();
        service.folder = service.newFolder();
        String said = service.reknit(0, "restore", service.backups, "--to", service.folder, "--continue");
        if (service.backups.equals(service.site)) {
            // The command sees the site, so it reports the calls that it abandons, and keeps them in a backup.
            assertThat(said).contains("which the restored store abandons");
            restored(ShippedShops.salesIn(service.folder, service.keys));
            return;
        }
        assertStartFails("reknit takeover");
        service.folder = service.newFolder();
        service.reknit(0, "takeover", service.site, "--to", service.folder);
    }

    private void assertStartFails(String reason) {
        assertThatThrownBy(service::load).hasMessageContaining(reason);
        service.notices.clear();
    }

    private void restoreAfterALostDisk() {
        Moment moment = call();
        service.folder = service.newFolder();
        if (random.nextBoolean()) {
            service.reknit(
                    0,
                    "restore",
                    service.site,
                    "--to",
                    service.folder,
                    "--at",
                    moment.time(),
                    "--continue",
                    "--discard");
            service.expect(moment.sales());
        } else {
            service.reknit(
                    0,
                    "restore",
                    service.backups,
                    "--site",
                    service.site,
                    "--to",
                    service.folder,
                    "--at",
                    moment.time(),
                    "--continue");
            restored(moment.sales());
        }
    }

    /** Retention or an erasure may have removed the moment, which the command has to report. */
    private void restoreToAnyMoment() {
        call();
        Moment moment = moments.get(random.nextInt(moments.size()));
        Shelf.Said said = service.attempt(
                "restore",
                service.backups,
                "--site",
                service.site,
                "--to",
                service.folder,
                "--replace",
                "--at",
                moment.time());
        played.add("exit code " + said.code());
        boolean isErasedSince = erased.values().stream().anyMatch(moment.time()::isBefore);
        boolean isPruned = service.listBackups().size() < backedUp.size();
        assertThat(said.code()).as("%s", said).isIn(isErasedSince || isPruned ? List.of(0, 1, 3) : List.of(0));
        if (said.code() != 3) {
            restored(said.code() == 0 ? moment.sales() : ShippedShops.salesIn(service.folder, service.keys));
        }
    }

    private void damageAndRepair() throws IOException {
        call();
        List<Path> files = new ArrayList<>(files(service.folder, ".snapshot"));
        files.addAll(files(service.folder, "journal-history"));
        List<Path> segments = files(service.folder, ".log");
        files.addAll(segments.subList(0, segments.size() - 1));
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        boolean isDeleted = random.nextBoolean();
        Path from = random.nextBoolean() ? service.backups : service.site;
        played.add(file.getFileName() + (isDeleted ? " deleted, " : " damaged, ") + from.getFileName());
        if (isDeleted) {
            Files.delete(file);
        } else {
            PackedStore.damage(file, random.nextInt((int) Math.min(Files.size(file), 160)));
        }
        // The backups lack the latest records, and then the plan has to name the site.
        Shelf.Said plan = service.attempt("verify", service.folder, "--from", from);
        from = plan.out().contains("Try first: --from " + service.site) ? service.site : from;
        service.reknit(0, "repair", service.folder, "--from", from, "--yes");
        service.reknit(0, "verify", service.folder);
        for (Path each : files(service.folder, ".damaged")) {
            Files.delete(each);
        }
    }

    /** The procedure of {@code docs/operate/security.md}. */
    private void rotateKey() throws IOException {
        String former = "k" + key;
        String next = "k" + ++key;
        service.useKeys(former, next);
        service.reknit(0, "rekey", service.folder, "--encrypt-only");
        service.reknit(0, "rekey", service.backups, "--encrypt-only");
        service.with("ship.grace", "0s").load();
        service.with("ship.grace", "24h").reknit(0, "rekey", service.site);
        service.useKeys(next);
        for (Path each : List.of(service.folder, service.backups, service.site)) {
            service.reknit(0, "verify", each);
        }
        assertEveryBackupRestores();
    }

    private void assertEveryBackupRestores() throws IOException {
        List<Map<String, Integer>> restorable = new ArrayList<>();
        for (JsonNode each : service.listBackups()) {
            List<String> ids = new ArrayList<>();
            each.get("keys").forEach(id -> ids.add(id.asString()));
            Path keys = service.keyFile(ids.toArray(String[]::new));
            Path restored = service.newFolder();
            long number = each.get("number").asLong();
            Shops.run(0, "restore", service.backups, "--backup", number, "--to", restored, "--key-file", keys);
            assertThat(ShippedShops.salesIn(restored, keys))
                    .as("backup %d", number)
                    .isEqualTo(backedUp.get(number));
            restorable.add(backedUp.get(number));
        }
        assertThat(replaced).isSubsetOf(restorable);
    }
}
