package dev.reknit.cli.command;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.view.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code reknit rekey TARGET}. */
@Command(
        name = "rekey",
        mixinStandardHelpOptions = true,
        description =
                "Encrypts all backups with the last of the given keys, and deletes the copies under other keys or none.")
public final class RekeyCommand extends RepositoryCommand {
    @Option(names = "--dry-run", description = "Lists the backups under other keys, and changes nothing.")
    private boolean dryRun;

    @Override
    public Integer call() {
        KeyProvider keys = arguments.keys();
        if (keys == null) {
            throw new ParameterException(spec.commandLine(), "Give --key-file FILE or --key-variable NAME");
        }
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
