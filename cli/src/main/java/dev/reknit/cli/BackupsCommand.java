package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit backups TARGET}. */
@Command(
        name = "backups",
        mixinStandardHelpOptions = true,
        description = "Lists the backups in a folder. Changes nothing; another backup may be written meanwhile.")
final class BackupsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(index = "0", paramLabel = "TARGET", description = "The folder where backups are kept.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path target;

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (BackupRepository backups = arguments.look(target)) {
            List<Backup> all = backups.backups();
            if (json) {
                out.println(Json.of(Map.of(
                        "backups", all.stream().map(RepositoryArguments::asMap).toList())));
                return 0;
            }
            Table table = new Table(">BACKUP", "ENDED", "KIND", ">FILES", ">SIZE", ">NEW", "NAME", "OF");
            for (Backup each : all) {
                table.add(
                        "" + each.number(),
                        Checkpoint.text(each.ended()),
                        RepositoryArguments.kind(each) + (each.missed().isEmpty() ? "" : ", INCOMPLETE"),
                        "" + each.files(),
                        ListCommand.size(each.bytes()),
                        ListCommand.size(each.stored()),
                        Texts.plain(each.name()),
                        Texts.plain(each.source()));
            }
            table.print(out);
        }
        return 0;
    }
}
