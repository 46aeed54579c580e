package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** {@code reknit backups TARGET}. */
@Command(
        name = "backups",
        mixinStandardHelpOptions = true,
        description =
                "Lists the backups of a repository, with all keys that a restore needs. Exits with 1 if one is unreadable.")
public final class BackupsCommand extends RepositoryCommand {

    @Override
    public Integer call() {
        PrintWriter out = out();
        try (BackupRepository backups = arguments.openToRead(target)) {
            List<BackupRepository.Details> all =
                    backups.details().stream().filter(each -> !each.isNested()).toList();
            Map<Long, SortedSet<String>> keys = backups.keys();
            Map<Long, String> unreadable = backups.unreadable();
            keys.forEach((number, ids) -> ids.stream()
                    .filter(this::isMissing)
                    .forEach(id -> unreadable.put(
                            number, "Backup " + number + " needs key '" + id + "', which was not given")));
            if (json) {
                Map<String, Object> map = new LinkedHashMap<>();
                map.put("backups", all.stream().map(each -> asMap(each, keys)).toList());
                if (!unreadable.isEmpty()) {
                    map.put("unreadable", List.copyOf(unreadable.keySet()));
                }
                out.println(Json.of(map));
            } else {
                print(all, keys, out);
                unreadable.forEach(
                        (number, reason) -> out.println("UNREADABLE  backup " + number + ": " + Texts.plain(reason)));
            }
            return unreadable.isEmpty() ? 0 : ExitCode.FOUND;
        }
    }

    /** Without any keys, the command only lists those that are needed. */
    private boolean isMissing(String id) {
        KeyProvider given = arguments.keys();
        try {
            return given != null && given.key(id) == null;
        } catch (CannotException missing) {
            return true;
        }
    }

    private static List<String> keysOf(BackupRepository.Details details, Map<Long, SortedSet<String>> keys) {
        return List.copyOf(keys.getOrDefault(details.backup().number(), new TreeSet<>()));
    }

    private static Map<String, Object> asMap(BackupRepository.Details details, Map<Long, SortedSet<String>> keys) {
        Map<String, Object> map = RepositoryArguments.asMap(details.backup());
        map.put("sourceId", details.sourceId());
        map.put("host", details.host());
        map.put("key", details.key());
        map.put("keys", keysOf(details, keys));
        map.put("history", details.info().history().toString());
        return map;
    }

    private static void print(List<BackupRepository.Details> all, Map<Long, SortedSet<String>> keys, PrintWriter out) {
        Table table = new Table(
                ">BACKUP", "ENDED", "KIND", ">FILES", ">SIZE", ">NEW", "NAME", "KEY", "HISTORY", "HOST", "OF");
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
                    Texts.plain(String.join(",", keysOf(details, keys))),
                    details.info().history().toString(),
                    Texts.plain(details.host()),
                    Texts.plain(each.source()));
        }
        table.print(out);
    }
}
