package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.NeededKeys;
import dev.reknit.cli.location.KnownCopies;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit rekey STORE|REPOSITORY}. */
@Command(
        name = "rekey",
        mixinStandardHelpOptions = true,
        description = {
            "Encrypts a store or a backup repository with the last of the given keys, so that the others can be retired. If it is interrupted, run it again.",
            "A store must not be in use. Exits with 1 if it also has unencrypted files, which stay as they are.",
            "In a repository, that includes the stores within backups, and the copies under other keys or none are deleted. A site is only checked.",
            "Exits with 1 while a backup or a generation of the site still needs another key. For a store, only folders are checked, not URLs."
        })
public final class RekeyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(
            index = "0",
            paramLabel = "STORE|REPOSITORY|SITE",
            converter = LocationArguments.StoreOrSite.class,
            description = "The folder or jdbc: URL of a store, a backup repository, or a site.")
    private String location = "";

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Option(names = "--dry-run", description = "Lists the files or backups under other keys, and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--encrypt-only",
            description = "Exits with 0 once this store or repository is encrypted, without checking its other copies.")
    private boolean encryptOnly;

    @Override
    public Integer call() throws IOException {
        KeyProvider keys = arguments.keys();
        if (keys == null) {
            throw new ParameterException(spec.commandLine(), "Give --key-file FILE or --key-variable NAME");
        }
        StoreLocation place = new StoreLocation(location);
        BackupTarget repository = RepositoryArguments.at(place);
        if (repository == null) {
            return rekeyStore(place, keys);
        }
        try (Standby site = repository.site()) {
            if (site != null && !RepositoryArguments.hasRepository(repository)) {
                return report(Map.of(), remainingAt(site, repository, keys), keys);
            }
            return rekeyBackups(
                    repository, keys, site == null || encryptOnly ? List.of() : remainingAt(site, repository, keys));
        }
    }

    private int rekeyStore(StoreLocation place, KeyProvider keys) throws IOException {
        if (!place.objects().isEmpty()) {
            throw new CannotException(place + " is a shared store, whose key cannot be changed by this command.");
        }
        try (Folder folder = dryRun ? place.openToRead() : place.open()) {
            Map<String, List<String>> files = StoreLayout.filesByKey(folder);
            List<String> plain = files.getOrDefault("", List.of());
            files.keySet().removeAll(List.of("", keys.currentId()));
            List<String> changed = dryRun
                    ? files.values().stream().flatMap(List::stream).toList()
                    : StoreLayout.changeKey(folder, keys);
            if (!json) {
                out().println((dryRun ? "would encrypt " : "encrypted ") + changed.size() + " files with key "
                        + Texts.plain(keys.currentId()));
                plain.forEach(each -> out().println(each + " stays unencrypted until the application replaces it"));
            }
            List<String> remaining = new ArrayList<>();
            List<String> unchecked = new ArrayList<>();
            for (String each : new LinkedHashSet<>(KnownCopies.of(folder).all())) {
                // A remembered URL lacks its credentials.
                if (encryptOnly || !KnownCopies.isFolder(each)) {
                    unchecked.add(each);
                } else {
                    remaining.addAll(remainingIn(each, keys));
                }
            }
            if (!json) {
                unchecked.forEach(each -> out().println(Texts.plain(each)
                        + " was not checked. Keep the former keys until reknit rekey exits with 0 for it."));
            }
            int code =
                    report(Map.of("encrypted", changed, "unencrypted", plain, "unchecked", unchecked), remaining, keys);
            return plain.isEmpty() ? code : ExitCode.FOUND;
        }
    }

    /** Checks the repository and the site in a folder that the store remembers. */
    private List<String> remainingIn(String address, KeyProvider keys) throws IOException {
        String command = "reknit rekey " + Texts.argument(address);
        try {
            BackupTarget target = new BackupTarget(address, getClass().getClassLoader());
            try (Standby site = target.site();
                    BackupRepository backups = site == null || RepositoryArguments.hasRepository(target)
                            ? arguments.openToRead(target)
                            : null) {
                List<String> remaining = new ArrayList<>(site == null ? List.of() : remainingAt(site, target, keys));
                remaining.addAll(backups == null ? List.of() : remainingIn(backups, keys, "Run: " + command));
                return remaining;
            }
        } catch (CannotException | StoreException | IllegalArgumentException e) {
            return List.of(address + " was not checked. " + e.getMessage());
        }
    }

    private static List<String> remainingIn(BackupRepository backups, KeyProvider keys, String remedy) {
        return Stream.concat(
                        new NeededKeys().add(backups, "").former(keys).stream(), backups.unreadable().values().stream())
                .map(each -> "In " + backups + ": " + each + ". " + remedy)
                .toList();
    }

    private static List<String> remainingAt(Standby site, BackupTarget target, KeyProvider keys) throws IOException {
        NeededKeys needed = new NeededKeys().add(site, target, keys);
        return Stream.concat(needed.former(keys).stream(), needed.unreadable().stream())
                .map(
                        each -> "At " + site + ": " + each
                                + ". Rekey the store and its repository, and run the application until ship.grace has passed. Delete the objects of a repository that is no longer shipped.")
                .toList();
    }

    /** Prints the copies that still need other keys, and returns the exit code. */
    private int report(Map<String, Object> done, List<String> remaining, KeyProvider keys) {
        if (json) {
            Map<String, Object> facts = new TreeMap<>(done);
            facts.putAll(Map.of("key", keys.currentId(), "dryRun", dryRun, "remaining", remaining));
            out().println(Json.of(facts));
        } else {
            remaining.forEach(each -> out().println(Texts.plain(each)));
            if (!remaining.isEmpty()) {
                out().println("Keep the former keys.");
            } else if (done.isEmpty()) {
                out().println("The site needs no other key than " + Texts.plain(keys.currentId()) + ".");
            }
        }
        return remaining.isEmpty() ? 0 : ExitCode.FOUND;
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private int rekeyBackups(BackupTarget target, KeyProvider keys, List<String> atSite) {
        try (BackupRepository backups = dryRun ? arguments.openToRead(target) : arguments.change(target)) {
            Map<Long, SortedSet<String>> before = dryRun ? backups.keys() : Map.of();
            Stream<Backup> changed = dryRun
                    ? backups.details().stream()
                            .filter(each -> !each.key().equals(keys.currentId())
                                    || !Set.of(keys.currentId())
                                            .equals(before.get(each.backup().number())))
                            .map(BackupRepository.Details::backup)
                    : backups.reencrypt().stream();
            List<Long> numbers = changed.map(Backup::number).distinct().toList();
            if (!json) {
                out().println((dryRun ? "would encrypt" : "encrypted") + " backups " + numbers + " with key "
                        + Texts.plain(keys.currentId()));
            }
            String remedy = dryRun
                    ? "Run this without --dry-run."
                    : "Supply that key and run this again, or delete them with reknit forget.";
            List<String> remaining = new ArrayList<>(remainingIn(backups, keys, remedy));
            remaining.addAll(atSite);
            return report(Map.of("encrypted", numbers), remaining, keys);
        }
    }
}
