package dev.reknit.cli.console;

import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists backup repositories in the background. Thread-safe. */
final class ConsoleBackups implements AutoCloseable {
    private static final Duration LOCAL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration REMOTE_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_LISTED = 200;

    private final ConsoleOptions options;
    private final boolean hasGiven;
    private final Map<String, ConsolePoller<Listing>> repositories = new ConcurrentHashMap<>();

    /**
     * The backups of a repository, newest first.
     *
     * @param unreadable the reason for each backup whose manifest cannot be read, or that lacks a file
     * @param files the names in the repository
     */
    private record Listing(List<Backup> backups, Map<Long, String> unreadable, Set<String> files) {
        /** Returns the newest backup of each source that is complete and has all its files. */
        Map<String, Optional<Backup>> lastGood() {
            return backups.stream()
                    .filter(each -> !each.isOfReplacedStore())
                    .collect(Collectors.groupingBy(
                            Backup::source,
                            TreeMap::new,
                            Collectors.filtering(
                                    each -> each.missed().isEmpty() && !unreadable.containsKey(each.number()),
                                    Collectors.reducing((newer, older) -> newer))));
        }
    }

    ConsoleBackups(ConsoleOptions options) {
        this.options = options;
        BackupTarget given = options.repository();
        hasGiven = given != null;
        if (given != null) {
            watch(given);
        }
    }

    private void watch(BackupTarget target) {
        Duration interval = target.path() == null ? REMOTE_INTERVAL : LOCAL_INTERVAL;
        AtomicReference<@Nullable Listing> last = new AtomicReference<>();
        repositories.computeIfAbsent(
                target.absolute(),
                _ -> new ConsolePoller<>(interval, () -> {
                    Listing listing = list(target, last.get());
                    last.set(listing);
                    return listing;
                }));
    }

    /** Watches an application's folders. Remote repositories need credentials, which only the user can supply. */
    void watch(ConsoleReading reading) {
        for (String each : reading.backupTargets().values()) {
            if (!each.contains("://")) {
                watch(LocationArguments.target(each));
            }
        }
    }

    private Listing list(BackupTarget target, @Nullable Listing last) throws IOException {
        try (BackupRepository repository = RepositoryArguments.openToRead(target, options.keys());
                Folder folder = target.read("")) {
            Set<String> files = Set.copyOf(folder.list());
            // The search for missing packs reads the contents of each backup, so it is repeated only after a change.
            boolean isKnown = last != null && last.files.equals(files) && last.unreadable.isEmpty();
            Map<Long, String> unreadable = new TreeMap<>(isKnown ? Map.of() : repository.broken());
            unreadable.putAll(repository.unreadable());
            return new Listing(
                    repository.details().stream()
                            .filter(each -> !each.isNested())
                            .map(BackupRepository.Details::backup)
                            .sorted(Comparator.comparingLong(Backup::number).reversed())
                            .toList(),
                    unreadable,
                    files);
        }
    }

    void report(ConsoleProblems to, ConsoleReading reading) {
        reading.backupTargets().values().stream()
                .filter(each -> each.contains("://") && !hasGiven)
                .forEach(each -> to.skip("The backups in " + each + " are not checked. Pass --backups."));
        repositories.forEach((target, poller) -> {
            to.await(poller);
            String failure = poller.outage();
            Listing listing = poller.value();
            if (failure != null) {
                to.warning("backups", "The backups in " + target + " cannot be listed", failure);
            } else if (listing != null) {
                String verify = options.verifyCommand(target);
                listing.unreadable.forEach(
                        (number, reason) -> to.error("backups", "Backup " + number + " is unreadable", reason, verify));
                if (listing.backups.isEmpty() && listing.unreadable.isEmpty()) {
                    to.warning("backups", "There are no backups in " + target, "");
                }
                listing.lastGood()
                        .forEach((source, last) -> last.ifPresentOrElse(
                                good -> to.backupAge(source, age(good)),
                                () -> to.warning("backups", "No backup of " + source + " is complete", "")));
            }
        });
    }

    private static Duration age(Backup backup) {
        return Duration.between(backup.ended(), Instant.now());
    }

    /** Returns the data of the page. The ages go on from the time of the reading, if there is one. */
    ConsoleJson page(ConsoleReading reading, @Nullable Instant readAt) {
        long passed =
                readAt == null ? 0 : Duration.between(readAt, Instant.now()).toSeconds();
        List<ConsoleJson> schedules = new ArrayList<>();
        reading.gauge("ft.backup.age")
                .forEach((store, seconds) -> schedules.add(new ConsoleJson()
                        .with("store", store)
                        .with("target", reading.backupTargets().get(store))
                        .with("ageSeconds", seconds + passed)
                        .with("written", reading.backupRuns(store, "written"))
                        .with("failed", reading.backupRuns(store, "failed"))
                        .with("failure", reading.backupFailure(store))));
        List<ConsoleJson> listed = new ArrayList<>();
        new TreeMap<>(repositories)
                .forEach((target, poller) -> listed.add(
                        repository(poller.value()).with("target", target).with("failure", poller.failure())));
        return new ConsoleJson()
                .verbatim("schedules", schedules)
                .verbatim("repositories", listed)
                .with("oldSeconds", ConsoleProblems.OLD_BACKUP.toSeconds())
                .with("lagNanos", reading.gauge("ft.store.ship.lag"))
                .with("behind", reading.gauge("ft.store.ship.behind"));
    }

    private static ConsoleJson repository(@Nullable Listing listing) {
        if (listing == null) {
            return new ConsoleJson();
        }
        Map<String, @Nullable Long> ages = new TreeMap<>();
        listing.lastGood()
                .forEach((source, last) ->
                        ages.put(source, last.map(each -> age(each).toSeconds()).orElse(null)));
        return new ConsoleJson()
                .with("ageSeconds", ages)
                .with("unreadable", listing.unreadable)
                .with("count", listing.backups.size())
                .with(
                        "backups",
                        listing.backups.stream()
                                .limit(MAX_LISTED)
                                .map(RepositoryArguments::asMap)
                                .toList());
    }

    @Override
    public void close() {
        repositories.values().forEach(ConsolePoller::close);
    }
}
