package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code reknit backups TARGET}. */
@Command(
        name = "backups",
        mixinStandardHelpOptions = true,
        description = "Lists the backups of a repository. Exits with 1 if one is unreadable.")
public final class BackupsCommand extends RepositoryCommand {

    @Override
    public Integer call() {
        PrintWriter out = out();
        try (BackupRepository backups = arguments.look(target)) {
            List<BackupRepository.Details> all =
                    backups.details().stream().filter(each -> !each.isNested()).toList();
            Map<Long, String> unreadable = backups.unreadable();
            if (json) {
                Map<String, Object> map = new LinkedHashMap<>();
                map.put("backups", all.stream().map(BackupsCommand::asMap).toList());
                if (!unreadable.isEmpty()) {
                    map.put("unreadable", List.copyOf(unreadable.keySet()));
                }
                out.println(Json.of(map));
            } else {
                print(all, out);
                unreadable.forEach(
                        (number, reason) -> out.println("UNREADABLE  backup " + number + ": " + Texts.plain(reason)));
            }
            return unreadable.isEmpty() ? 0 : ExitCode.FOUND;
        }
    }

    private static Map<String, Object> asMap(BackupRepository.Details details) {
        Map<String, Object> map = RepositoryArguments.asMap(details.backup());
        map.put("sourceId", details.sourceId());
        map.put("host", details.host());
        map.put("key", details.key());
        return map;
    }

    private static void print(List<BackupRepository.Details> all, PrintWriter out) {
        Table table = new Table(">BACKUP", "ENDED", "KIND", ">FILES", ">SIZE", ">NEW", "NAME", "KEY", "HOST", "OF");
        for (BackupRepository.Details details : all) {
            Backup each = details.backup();
            table.add(
                    "" + each.number(),
                    Checkpoint.text(each.ended()),
                    RepositoryArguments.kind(each) + (each.missed().isEmpty() ? "" : ", INCOMPLETE"),
                    "" + each.files(),
                    Texts.size(each.bytes()),
                    Texts.size(each.stored()),
                    Texts.plain(each.name()),
                    Texts.plain(details.key()),
                    Texts.plain(details.host()),
                    Texts.plain(each.source()));
        }
        table.print(out);
    }
}
