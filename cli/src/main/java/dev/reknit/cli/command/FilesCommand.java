package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.view.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code reknit files TARGET [PATH]}. */
@Command(name = "files", mixinStandardHelpOptions = true, description = "Lists the files in a backup.")
public final class FilesCommand extends RepositoryCommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PATH",
            description = "A file or folder, relative to the source.")
    private String path = "";

    @Mixin
    private BackupChoice choice = new BackupChoice();

    @Override
    public Integer call() {
        try (BackupRepository backups = arguments.openToRead(target)) {
            Backup backup = choice.last(backups, choice.candidates(backups));
            List<BackupRepository.Item> items = backups.files(backup, path);
            if (items.isEmpty()) {
                throw new CannotException("There is no " + Texts.plain(path) + " in backup " + backup.number() + ".");
            }
            if (json) {
                out().println(Json.of(Map.of(
                        "backup",
                        backup.number(),
                        "files",
                        items.stream().map(FilesCommand::asMap).toList())));
            } else {
                Table table = new Table("TYPE", ">SIZE", "MODIFIED", "PATH");
                items.forEach(each -> table.add(
                        each.type(),
                        Texts.size(each.bytes()),
                        Checkpoint.text(each.modified()),
                        Texts.plain((each.path().isEmpty() ? "." : each.path())
                                + (each.target().isEmpty() ? "" : " -> " + each.target()))));
                table.print(out());
            }
        }
        return 0;
    }

    private static Map<String, Object> asMap(BackupRepository.Item item) {
        return new TreeMap<>(Map.of(
                "path",
                item.path(),
                "type",
                item.type(),
                "bytes",
                item.bytes(),
                "modified",
                item.modified(),
                "target",
                item.target()));
    }
}
