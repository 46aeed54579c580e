package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Encoding;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.runtime.store.DiskFolder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The cases that {@code docs/reference/cli.md} does not show; {@code DocumentTest} checks that page. */
@Timeout(60)
class CommandsTest {
    @TempDir
    Path folder;

    @BeforeEach
    void fill() {
        Shelf.fill(folder);
    }

    private static JsonNode json(Shelf.Said said) throws Exception {
        assertThat(said.err()).isEmpty();
        return new ObjectMapper().readTree(said.out());
    }

    @Test
    void json_hasTheSameDataAsTheTables() throws Exception {
        JsonNode list = json(Shelf.run("list", folder, "--json"));
        assertThat(list.at("/objects/0/name").asString()).isEqualTo("com.acme.OrderBook");
        assertThat(list.at("/objects/0/checkpoints").size()).isEqualTo(3);
        assertThat(list.at("/objects/0/journal/calls").asInt()).isEqualTo(5);
        JsonNode show = json(Shelf.run("show", folder, "OrderBook", "main", "--json"));
        assertThat(show.at("/state/orders/7/item").asString()).isEqualTo("tea");
        assertThat(show.at("/state/orders/7/amount").asLong()).isEqualTo(100);
        assertThat(show.at("/checkpoint/number").asInt()).isEqualTo(6);
        JsonNode diff = json(Shelf.run("diff", folder, "OrderBook", "main", "--json"));
        assertThat(diff.at("/changed/volume/1").asString()).isEqualTo("126");
        JsonNode verify = json(Shelf.run("verify", folder, "--json"));
        assertThat(verify.at("/damaged").asBoolean()).isFalse();
        assertThat(verify.at("/checkpoints").size()).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"verify", "list", "show OrderBook main", "show OrderBook main --json", "log OrderBook main"})
    void storeThatHasBecomeACluster_isReportedAsOutdated(String command) throws Exception {
        List<Object> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add(1, folder);
        Shelf.Said before = Shelf.run(words.toArray());
        addMember(folder);
        assertThat(Shelf.run(words.toArray()))
                .isEqualTo(new Shelf.Said(
                        0,
                        before.out(),
                        "The store in " + folder
                                + " predates its cluster. The current data is in replica-a, which this command"
                                + " does not read. Back up a running cluster with: reknit cluster PID backup."
                                + " Convert a stopped member's folder into a store with: reknit recover.\n"));
    }

    @Test
    void backupOfAStoreThatHasBecomeACluster_isRejected(@TempDir Path backups) throws Exception {
        addMember(folder);
        Shelf.Said said = Shelf.run("backup", folder, "--to", backups);
        assertThat(said.code()).isEqualTo(ExitCode.CANNOT);
        assertThat(said.err()).contains("cluster member", "reknit cluster PID backup");
        assertThat(backups).isEmptyDirectory();
    }

    @Test
    void memberThatNeverRanStandalone_hasNoStore(@TempDir Path other) throws Exception {
        Path member = addMember(other);
        for (Shelf.Said each : List.of(
                Shelf.run("show", other),
                Shelf.run("verify", other),
                Shelf.run("show", member),
                Shelf.run("backup", other, "--to", folder.resolve("b")))) {
            assertThat(each.code()).isEqualTo(ExitCode.CANNOT);
            assertThat(each.err()).contains("it has the files of a cluster member", "reknit recover");
        }
    }

    private static Path addMember(Path to) throws Exception {
        Path member = Files.createDirectory(to.resolve("replica-a"));
        Files.writeString(member.resolve("member"), "a~1");
        return member;
    }

    @Test
    void objectReferencedTwice_isShownOnceAndNamedElsewhere() throws Exception {
        assertThat(Shelf.run("show", folder, "OrderBook", "spare").out()).isEqualTo("""
                        com.acme.OrderBook "spare", checkpoint 4 of 2026-11-21T21:00:00.000Z, position 13
                        com.acme.OrderBook #1
                        ├─ market = "spare"
                        ├─ orders = HashMap (0) #2
                        ├─ latest = ArrayList (0)
                        ├─ notes = ArrayList (4) #3
                        │  ├─ [0] = → #2
                        │  ├─ [1] = → #3
                        │  ├─ [2] = → #1
                        │  └─ [3] = java.lang.StringBuilder
                        │     └─ text = "one \\"two\\" three"
                        └─ volume = 0
                        """);
        JsonNode state =
                json(Shelf.run("show", folder, "OrderBook", "spare", "--json")).get("state");
        JsonNode notes = state.at("/notes/@elements");
        assertThat(notes.get(0).get("@ref")).isEqualTo(state.at("/orders/@id"));
        assertThat(notes.get(1).get("@ref")).isEqualTo(state.at("/notes/@id"));
        assertThat(notes.get(2).get("@ref")).isEqualTo(state.at("/@id"));
        assertThat(Shelf.run("diff", folder, "OrderBook", "spare", "--from", "4")
                        .code())
                .isZero();
    }

    @Test
    void readOnlyCommands_changeNothingAndNeedNoLock() throws Exception {
        try (var lock = DiskFolder.open(folder)) {
            assertThat(lock.list()).isNotEmpty();
            Map<Path, Long> before = contents();
            for (String each : List.of("list", "show", "diff", "verify", "export")) {
                Shelf.Said said = each.equals("list") || each.equals("verify") || each.equals("export")
                        ? Shelf.run(each, folder)
                        : Shelf.run(each, folder, "OrderBook", "main");
                assertThat(said.code()).as(each).isLessThan(2);
            }
            assertThat(contents()).isEqualTo(before);
            Shelf.Said repair = Shelf.run("repair", folder, "--yes");
            assertThat(repair.code()).isEqualTo(3);
            assertThat(repair.err()).contains("is open already, by this process");
        }
    }

    private Map<Path, Long> contents() throws Exception {
        Map<Path, Long> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path each : files.toList()) {
                CRC32C crc = new CRC32C();
                crc.update(Files.readAllBytes(each));
                contents.put(each, crc.getValue());
            }
        }
        return contents;
    }

    @Test
    void missingObjectsAndCheckpoints_areReportedWithTheExistingOnes() {
        assertThat(Shelf.run("show", folder, "Bookshelf").err())
                .isEqualTo("reknit: There is no object Bookshelf in this store. There are: com.acme.OrderBook \"main\","
                        + " com.acme.OrderBook \"spare\".\n");
        assertThat(Shelf.run("export", folder, "OrderBook", "north").err())
                .startsWith("reknit: There is no object OrderBook \"north\" in this store. There are: ");
        assertThat(Shelf.run("show", folder, "spare").err())
                .isEqualTo("reknit: There is no object spare in this store. spare is a key: reknit show " + folder
                        + " com.acme.OrderBook spare.\n");
        assertThat(Shelf.run("show", folder).err()).startsWith("reknit: Which object? There are: ");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--checkpoint", "2")
                        .err())
                .isEqualTo("reknit: com.acme.OrderBook \"main\" has no checkpoint 2; it has: 1, 3, 6.\n");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "3").err())
                .isEqualTo(
                        "reknit: com.acme.OrderBook \"main\" has no checkpoint at or before position 3; the first is of"
                                + " 2026-11-21T21:00:00.000Z, at position 8.\n");
        assertThat(Shelf.run("diff", folder, "OrderBook", "spare").err())
                .isEqualTo("reknit: com.acme.OrderBook \"spare\" has no checkpoint before 4 to compare it with.\n");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "yesterday"))
                .satisfies(said -> assertThat(said.code()).isEqualTo(2))
                .satisfies(said -> assertThat(said.err())
                        .contains("'yesterday' is neither a position nor a time such as 2026-11-21T21:00:00.000Z"));
        assertThat(Shelf.run("list", folder.resolve("none")))
                .isEqualTo(new Shelf.Said(3, "", "reknit: There is no folder " + folder.resolve("none") + ".\n"));
    }

    @Test
    void state_isShownAsOfATimeOrAPosition() {
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "11").out())
                .contains("checkpoint 1 of");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "12").out())
                .contains("checkpoint 3 of");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "2100-01-01T00:00:00Z")
                        .out())
                .contains("checkpoint 6 of");
        assertThat(Shelf.run("export", folder, "--at", "10").out().lines()).hasSize(1);
        assertThat(Shelf.run("export", folder, "OrderBook").out().lines()).hasSize(2);
    }

    @Test
    void folderThatIsNotAStore_isRejectedByEveryCommandAndLeftUnchanged(@TempDir Path above) throws Exception {
        Path empty = Files.createDirectory(above.resolve("empty"));
        Path other = Files.createDirectory(above.resolve("other"));
        Files.writeString(other.resolve("notes.txt"), "no store");
        Path moved = Files.createDirectories(above.resolve("high/reknit-store"));
        Shelf.fill(moved);
        Map<Path, String> told = Map.of(
                empty,
                " is not a store: it is empty.\n",
                other,
                " is not a store: it has neither a journal nor checkpoints.\n",
                above.resolve("high"),
                " is not a store: it has neither a journal nor checkpoints. There is one in " + moved + ".\n");
        for (String command : List.of("list", "show", "log", "diff", "verify", "repair", "export")) {
            told.forEach((folder, text) -> assertThat(Shelf.run(command, folder))
                    .as(command)
                    .isEqualTo(new Shelf.Said(3, "", "reknit: " + folder + text)));
        }
        assertThat(Shelf.run("copy", empty, above.resolve("target")).code()).isEqualTo(3);
        assertThat(empty).isEmptyDirectory();
        assertThat(other.resolve("lock")).doesNotExist();
        assertThat(above.resolve("target")).doesNotExist();
    }

    @Test
    void copy_isCompleteWhetherOrNotTheStoreIsInUse(@TempDir Path above) throws Exception {
        Path target = above.resolve("copy");
        try (var lock = DiskFolder.open(folder)) {
            assertThat(lock.list()).isNotEmpty();
            assertThat(Shelf.run("copy", folder, target))
                    .isEqualTo(new Shelf.Said(
                            0, "copied to " + target + ": journal from position 1 to 19; 4 checkpoints intact\n", ""));
        }
        assertThat(Shelf.run("export", target)).isEqualTo(Shelf.run("export", folder));
        assertThat(Shelf.run("copy", folder, target).out()).startsWith("already copied to " + target);
        Files.delete(target.resolve("00000000000000000004.snapshot"));
        assertThat(Shelf.run("copy", folder, target).err())
                .isEqualTo("reknit: There is something in " + target + ". Name a new or empty folder.\n");
        Files.delete(folder.resolve("00000000000000000004.snapshot"));
        Path refused = above.resolve("refused");
        assertThat(Shelf.run("copy", folder, refused).err())
                .startsWith("reknit: The store is damaged, and was not copied: ")
                .endsWith("See: reknit verify " + folder + "\n");
        assertThat(refused).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-21, 2026-11-20T23:00:00Z, 2026-11-21T22:59:59.999999999Z",
        "2026-11-21 21:52, 2026-11-21T20:52:00Z, 2026-11-21T20:52:59.999999999Z",
        "2026-11-21T21:52:00, 2026-11-21T20:52:00Z, 2026-11-21T20:52:00.999999999Z",
        "'2026-11-21 21:52:00,123', 2026-11-21T20:52:00.123Z, 2026-11-21T20:52:00.123999999Z",
        "2026-11-21T21:52:00.123Z, 2026-11-21T21:52:00.123Z, 2026-11-21T21:52:00.123999999Z",
        "2026-11-21 21:52 +03:00, 2026-11-21T18:52:00Z, 2026-11-21T18:52:59.999999999Z",
    })
    void time_isParsedInCommonFormatsAndIsLocalWithoutAnOffset(String text, Instant begin, Instant end) {
        PointInTime moment = new PointInTime.Converter(ZoneId.of("Europe/Berlin")).convert(text);
        assertThat(moment.begin()).isEqualTo(begin);
        assertThat(moment.end()).isEqualTo(end);
        assertThat(moment.text().endsWith(" (Europe/Berlin)")).isEqualTo(moment.isLocal());
    }

    @Test
    void localTime_isPrintedWithItsZone() throws Exception {
        String zone = ZoneId.systemDefault().toString();
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "2100-01-01")
                        .out())
                .startsWith("At 2100-01-01 (" + zone + "):\ncom.acme.OrderBook \"main\", checkpoint 6 of");
        assertThat(json(Shelf.run("show", folder, "OrderBook", "main", "--json", "--at", "2100-01-01 12:00"))
                        .at("/at")
                        .asString())
                .endsWith("(" + zone + ")");
    }

    @Test
    void impossibleMoment_isRejected() {
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--at", "2026")
                        .err())
                .isEqualTo("reknit: There is no position 2026 yet: the journal ends at 19. A time is written as"
                        + " 2026-11-21T21:00, a date as 2026-11-21.\n");
        assertThat(Shelf.run("export", folder, "--at", "20").code()).isEqualTo(3);
        Shelf.Said both = Shelf.run("show", folder, "OrderBook", "main", "--at", "8", "--checkpoint", "3");
        assertThat(both.code()).isEqualTo(2);
        assertThat(both.err()).startsWith("reknit: --at and --checkpoint both select a state; give one of them\n");
    }

    @Test
    void argumentsThatTheJvmCannotDecode_areReadFromTheOperatingSystem() {
        byte[] given = "java\0-jar\0reknit.jar\0show\0store\0Österreich\0why?\0".getBytes(StandardCharsets.UTF_8);
        assertThat(Encoding.restored(new String[] {"show", "store", "??sterreich", "why?"}, given))
                .containsExactly("show", "store", "Österreich", "why?");
        assertThat(Encoding.restored(new String[] {"show", "other", "\u00c3\u0096sterreich", "why?"}, given))
                .containsExactly("show", "other", "Österreich", "why?");
    }

    @Test
    void formerNames_areRejectedWithTheNewOne() {
        String id = "00000000-0000-0000-0000-000000000001";
        assertThat(List.of(
                        Shelf.run("doubts", "data"),
                        Shelf.run("help", "doubts"),
                        Shelf.run("in-doubt", "data", "--keep", id),
                        Shelf.run("in-doubt", "--drop=" + id, "data")))
                .allMatch(each -> each.code() == 2)
                .map(each -> each.err().lines().findFirst().orElseThrow())
                .containsExactly(
                        "reknit: doubts was renamed; write in-doubt.",
                        "reknit: doubts was renamed; write in-doubt.",
                        "reknit: --keep was renamed; write --commit.",
                        "reknit: --drop was renamed; write --rollback.");
    }

    @Test
    void usageError_printsTheUsageAndExitsWithTwo() {
        assertThat(Shelf.run("frobnicate"))
                .isEqualTo(
                        new Shelf.Said(
                                2,
                                "",
                                "reknit: There is no command frobnicate. There are: list, show, log, diff, holders, in-doubt,"
                                        + " runs, verify, check, repair, copy, compact, backup, backups, files, restore, forget, init, rekey, standby,"
                                        + " takeover, generations, stranded, quorum, export,"
                                        + " console, status, reliability, top, events, breaker, cluster, recover, checkpoint, generate-completion.\nMore: reknit --help\n"));
        assertThat(Shelf.run().err()).contains("Usage: reknit");
        assertThat(Shelf.run("list").err())
                .startsWith("reknit: Missing required parameter: 'FOLDER'\nUsage: reknit list");
        assertThat(Shelf.run("--version").out()).isEqualTo("reknit (unpacked)\n");
        assertThat(Shelf.run("generate-completion").out()).contains("complete -F _complete_reknit -o default reknit");
    }
}
