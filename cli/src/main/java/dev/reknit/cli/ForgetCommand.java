package dev.reknit.cli;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Deletion;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit forget TARGET [BACKUP...]}. */
@Command(
        name = "forget",
        mixinStandardHelpOptions = true,
        description = {
            "Deletes backups, also those with names, and frees the room of what only they had. All others stay whole.",
            "Without BACKUP it only frees room, such as after it was interrupted. Ends with 1 if a damaged backup keeps it from that."
        })
final class ForgetCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RepositoryArguments arguments = new RepositoryArguments();

    @Parameters(index = "0", paramLabel = "TARGET", description = "The folder where backups are kept.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path target;

    @Parameters(index = "1..*", paramLabel = "BACKUP", description = "The number or the name of a backup.")
    private List<String> wanted = new ArrayList<>();

    @Option(names = "--dry-run", description = "Says which backups would be deleted, and changes nothing.")
    private boolean dryRun;

    @Option(names = "--json", description = "One JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        Map<Long, Backup> before = new HashMap<>();
        List<Long> numbers;
        try (BackupRepository backups = arguments.look(target)) {
            backups.backups().forEach(each -> before.put(each.number(), each));
            numbers = wanted.stream().map(backups::numberOf).distinct().sorted().toList();
        }
        Deletion done = dryRun ? new Deletion(numbers, 0, List.of()) : delete(numbers);
        if (json) {
            tellAsJson(done);
        } else {
            tell(done, before);
        }
        return done.damage().isEmpty() ? 0 : Reknit.FOUND;
    }

    private Deletion delete(List<Long> numbers) {
        try (BackupRepository backups = arguments.open(target)) {
            return backups.delete(numbers);
        }
    }

    private void tellAsJson(Deletion done) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("deleted", done.numbers());
        map.put("freed", done.freed());
        map.put("damage", done.damage());
        map.put("dryRun", dryRun);
        spec.commandLine().getOut().println(Json.of(map));
    }

    private void tell(Deletion done, Map<Long, Backup> before) {
        PrintWriter out = spec.commandLine().getOut();
        for (long each : done.numbers()) {
            out.println((dryRun ? "would delete" : "deleted") + " backup " + each + described(before.get(each)));
        }
        done.damage().forEach(each -> out.println(Texts.plain(each)));
        if (dryRun) {
            out.println("Nothing has been changed.");
        } else if (done.damage().isEmpty()) {
            out.println(ListCommand.size(done.freed()) + " freed");
        } else {
            out.println(
                    "No room was freed, since nobody knows what a damaged backup needs. Delete that, too: reknit forget "
                            + Texts.argument("" + target) + " NUMBER");
        }
    }

    private static String described(@Nullable Backup backup) {
        if (backup == null) {
            return ", damaged or not finished";
        }
        return (backup.name().isEmpty() ? "" : " (" + Texts.plain(backup.name()) + ")") + " of "
                + Texts.plain(backup.source()) + ", " + Checkpoint.text(backup.ended());
    }
}
