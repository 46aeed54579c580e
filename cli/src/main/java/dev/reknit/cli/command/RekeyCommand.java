package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StorePlace;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.BackupTarget;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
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
            "In a repository, the copies under other keys or none are deleted."
        })
public final class RekeyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(
            index = "0",
            paramLabel = "STORE|REPOSITORY",
            converter = LocationArguments.StoreOrSite.class,
            description = "The folder or jdbc: URL of a store, or a backup repository.")
    private String location = "";

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Option(names = "--dry-run", description = "Lists the files or backups under other keys, and changes nothing.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        KeyProvider keys = arguments.keys();
        if (keys == null) {
            throw new ParameterException(spec.commandLine(), "Give --key-file FILE or --key-variable NAME");
        }
        StorePlace place = new StorePlace(location);
        BackupTarget repository = RepositoryArguments.at(place);
        return repository == null ? rekeyStore(place, keys) : rekeyBackups(repository, keys);
    }

    private int rekeyStore(StorePlace place, KeyProvider keys) throws IOException {
        if (!place.objects().isEmpty()) {
            throw new CannotException(place + " is a shared store, whose key cannot be changed by this command.");
        }
        try (Folder folder = dryRun ? place.look() : place.open()) {
            Map<String, List<String>> files = StoreLayout.filesByKey(folder);
            List<String> plain = files.getOrDefault("", List.of());
            files.keySet().removeAll(List.of("", keys.currentId()));
            List<String> changed = dryRun
                    ? files.values().stream().flatMap(List::stream).toList()
                    : StoreLayout.changeKey(folder, keys);
            if (json) {
                out().println(Json.of(
                        Map.of("encrypted", changed, "unencrypted", plain, "key", keys.currentId(), "dryRun", dryRun)));
            } else {
                out().println((dryRun ? "would encrypt " : "encrypted ") + changed.size() + " files with key "
                        + Texts.plain(keys.currentId()));
                plain.forEach(each -> out().println(each + " stays unencrypted until the application replaces it"));
                if (!dryRun && !changed.isEmpty()) {
                    out().println("Back up the store now. Its earlier backups still need the former keys.");
                }
            }
            return plain.isEmpty() ? 0 : ExitCode.FOUND;
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private int rekeyBackups(BackupTarget target, KeyProvider keys) {
        try (BackupRepository backups = dryRun ? arguments.look(target) : arguments.change(target)) {
            Stream<Backup> changed = dryRun
                    ? backups.details().stream()
                            .filter(each -> !each.key().equals(keys.currentId()))
                            .map(BackupRepository.Details::backup)
                    : backups.reencrypt().stream();
            List<Long> numbers = changed.map(Backup::number).distinct().toList();
            out().println(
                            json
                                    ? Json.of(Map.of("encrypted", numbers, "key", keys.currentId(), "dryRun", dryRun))
                                    : (dryRun ? "would encrypt" : "encrypted") + " backups " + numbers + " with key "
                                            + keys.currentId());
        }
        return 0;
    }
}
