package dev.reknit.cli.command;

import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.view.Json;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code reknit init TARGET}. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        description = "Initializes a backup repository, so that backups can resume after an earlier repository"
                + " was lost.")
public final class InitCommand extends RepositoryCommand {
    @Override
    public Integer call() {
        try (BackupRepository backups = arguments.create(target, "")) {
            backups.initialize();
        }
        out().println(json ? Json.of(Map.of("initialized", "" + target)) : target + " is ready for backups.");
        return 0;
    }
}
