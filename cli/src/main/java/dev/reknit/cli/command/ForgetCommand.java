package dev.reknit.cli.command;

import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Deletion;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code reknit forget TARGET [BACKUP...]}. */
@Command(
        name = "forget",
        mixinStandardHelpOptions = true,
        description = {
            "Deletes backups, including named ones, and frees their space. All others stay complete.",
            "Without BACKUP it only frees space. Exits with 1 if a damaged backup prevents that."
        })
public final class ForgetCommand extends RepositoryCommand {

    @Parameters(index = "1..*", paramLabel = "BACKUP", description = "The number or the name of a backup.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--dry-run", description = "Lists the backups that would be deleted, and changes nothing.")
    private boolean dryRun;

    @Override
    public Integer call() {
        Map<Long, Backup> before = new HashMap<>();
        List<Long> numbers;
        try (BackupRepository backups = arguments.openToRead(target)) {
            backups.backups().forEach(each -> before.put(each.number(), each));
            numbers = wanted.stream().map(backups::numberOf).distinct().sorted().toList();
        }
        Deletion done = dryRun ? new Deletion(numbers, 0, List.of()) : delete(numbers);
        if (json) {
            reportAsJson(done);
        } else {
            report(done, before);
        }
        return done.damage().isEmpty() ? 0 : ExitCode.FOUND;
    }

    private Deletion delete(List<Long> numbers) {
        try (BackupRepository backups = arguments.change(target)) {
            return backups.delete(numbers);
        }
    }

    private void reportAsJson(Deletion done) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("deleted", done.numbers());
        map.put("freed", done.freed());
        map.put("damage", done.damage());
        map.put("dryRun", dryRun);
        out().println(Json.of(map));
    }

    private void report(Deletion done, Map<Long, Backup> before) {
        PrintWriter out = out();
        for (long each : done.numbers()) {
            out.println((dryRun ? "would delete" : "deleted") + " backup " + each + described(before.get(each)));
        }
        done.damage().forEach(each -> out.println(Texts.plain(each)));
        if (dryRun) {
            out.println("Nothing has been changed.");
        } else if (done.damage().isEmpty()) {
            out.println(Texts.size(done.freed()) + " freed");
        } else {
            out.println(
                    "No space was freed, because the chunks of an unreadable backup are unknown. Delete that, too: reknit forget "
                            + Texts.argument("" + target) + " NUMBER");
        }
    }

    static String described(@Nullable Backup backup) {
        if (backup == null) {
            return ", damaged or not finished";
        }
        return (backup.name().isEmpty() ? "" : " (" + Texts.plain(backup.name()) + ")") + " of "
                + Texts.plain(backup.source()) + ", " + Checkpoint.text(backup.ended());
    }
}
