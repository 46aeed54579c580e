package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedLinkedHashMap;
import dev.reknit.runtime.store.FolderStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The commands that read a store whose acknowledged changes are in redo records. */
@Timeout(120)
@Tag("integration")
class RedoRecordsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Path folder;

    @BeforeEach
    void chooseFolder(@TempDir Path above) {
        folder = above.resolve("store");
    }

    private static List<JsonNode> json(Object... arguments) throws IOException {
        Shelf.Said said = Shelf.run(arguments);
        assertThat(said.err()).isEmpty();
        return JSON.readerFor(JsonNode.class).<JsonNode>readValues(said.out()).readAll();
    }

    private List<JsonNode> calls() throws IOException {
        return json("log", folder, "--json").stream()
                .filter(each -> each.hasNonNull("method"))
                .toList();
    }

    @Test
    void stateAtEachCommit_isTheAcknowledgedOne() throws IOException {
        List<String> states = new ArrayList<>();
        Shop.crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            for (int i = 0; i < 24; i++) {
                shop.sell("item " + i * 5 % 7, i);
                states.add("" + JSON.valueToTree(shop.sold) + JSON.valueToTree(shop.notes));
                if (i % 7 == 6) {
                    Checkpoints.checkpoint(shop);
                }
            }
        });

        List<JsonNode> calls = calls();
        assertThat(calls).hasSameSizeAs(states);
        for (int i = 0; i < calls.size(); i++) {
            JsonNode state = json("export", folder, "--at", calls.get(i).get("position"))
                    .get(0)
                    .get("state");
            assertThat("" + state.get("sold") + state.get("notes")).isEqualTo(states.get(i));
            assertThat(calls.get(i).at("/arguments/count").asInt()).isEqualTo(i);
        }
        assertThat(json("export", folder))
                .isEqualTo(json("show", folder, "--json", "--at", calls.get(23).get("position")));
        JsonNode diff = json(
                        "diff",
                        folder,
                        "--json",
                        "--from-at",
                        calls.get(21).get("position"),
                        "--to-at",
                        calls.get(22).get("position"))
                .get(0);
        assertThat(diff.get("added")).hasSize(1);
        assertThat(diff.get("added").has("notes[22]")).isTrue();
        assertThat(json("list", folder, "--json")
                        .get(0)
                        .at("/objects/0/journal/calls")
                        .asInt())
                .isEqualTo(24);
        assertThat(Shelf.run("verify", folder).code()).isZero();
    }

    @Test
    void stateAtATime_lacksTheLaterCommits() throws IOException {
        Instant[] then = new Instant[1];
        Shop.crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            shop.sell("tea", 1);
            then[0] = Instant.ofEpochMilli(System.currentTimeMillis());
            while (System.currentTimeMillis() <= then[0].toEpochMilli()) {
                Thread.onSpinWait();
            }
            shop.sell("tea", 1);
        });

        JsonNode shown =
                json("show", folder, "--json", "--at", Checkpoint.text(then[0])).get(0);
        assertThat(shown.at("/state/sold/tea").asInt()).isEqualTo(1);
        assertThat(shown.get("checkpoint").isNull()).isTrue();
        assertThat(Shelf.run("show", folder, "--at", "2001-01-01").code()).isEqualTo(ExitCode.CANNOT);
        assertThat(Shelf.run("diff", folder).err()).contains("--from-at");
        assertThat(Shelf.run("diff", folder, "--from", 1, "--from-at", 1).code())
                .isEqualTo(2);
    }

    @Test
    void log_namesChangesByTheirCurrentPaths() {
        Shop.crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            Map<String, Object> boxes = new TrackedLinkedHashMap<>();
            List<String> box = new TrackedArrayList<>();
            for (int i = 0; i < 100; i++) {
                boxes.put("box " + i, i == 50 ? box : i);
            }
            shop.together(shop, () -> shop.notes.add(boxes));
            shop.together(shop, () -> box.add("cup"));
            shop.together(shop, () -> boxes.put("moved", boxes.remove("box 50")));
            shop.together(shop, () -> box.set(0, "mug"));
            shop.together(shop, () -> boxes.put("box 7", box));
            shop.together(shop, box::clear);
        });

        assertThat(changes("--last", 5))
                .containsExactly(
                        "+ notes[#4][\"box 50\"][0] = \"cup\"",
                        "- notes[#4][\"box 50\"]",
                        "~ notes[#4][\"moved\"] = ArrayList (1)(\"cup\")",
                        "~ notes[#4][\"moved\"][0] = \"mug\"",
                        "~ notes[#4][\"box 7\"] = → notes[#4][\"moved\"]",
                        "- notes[#4][\"moved\"][0]");
    }

    private List<String> changes(Object option, Object value) {
        return Shelf.run("log", folder, option, value)
                .out()
                .lines()
                .map(String::strip)
                .filter(each -> !Character.isDigit(each.charAt(0)))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void atomicCall_showsTheChangesOfEachObjectAndNoArguments(int length) throws IOException {
        String note = "x".repeat(length); // The longer one does not fit into a record.
        Shop.crashAfter(folder, () -> {
            Shop york = new Shop("york");
            Shop bath = new Shop("bath");
            york.sell("tea", 1);
            bath.sell("tea", 1);
            york.together(bath, () -> {
                york.sold.remove("tea");
                bath.notes.add(note);
            });
        });

        JsonNode call = calls().get(2);
        assertThat(call.has("arguments")).isFalse();
        assertThat(call.findValuesAsString("path")).containsExactlyInAnyOrder("sold[\"tea\"]", "notes[1]");
        assertThat(call.findValuesAsString("value")).containsExactly(note);
        long position = call.get("position").asLong();
        assertThat(json("export", folder).get(0).at("/state/notes")).hasSize(2);
        assertThat(json("export", folder, "--at", position - 1).get(0).at("/state/notes"))
                .hasSize(1);
    }

    @Test
    void prunedLog_showsTheRetainedChangesAndRejectsEarlierPositions() {
        Shop.crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            for (int i = 0; i < 40; i++) {
                String note = i + "x".repeat(2_000);
                shop.together(shop, () -> {
                    shop.notes.clear();
                    shop.notes.add(note);
                });
                if (i % 5 == 4) {
                    Checkpoints.checkpoint(shop);
                }
            }
            shop.sell("tea", 1);
        });

        assertThat(changes("--last", 1)).containsExactly("+ notes[1] = \"tea\"", "~ sold[\"tea\"] = 1");
        assertThat(Shelf.run("show", folder, "--at", 5).code()).isEqualTo(ExitCode.CANNOT);
        assertThat(Shelf.run("export", folder, "--at", 5).err()).contains("not retained");
    }

    @Test
    void commitWhoseBaseIsMissing_isAGap() throws IOException {
        Shop.fill(folder);
        long object = json("list", folder, "--json")
                .get(0)
                .at("/objects/0/journal/first")
                .asLong();
        FolderStore.open(folder, Shelf.SETTINGS).close(); // Its closing mark takes a position.
        long position;
        try (FolderStore store = FolderStore.open(folder, Shelf.SETTINGS)) {
            long base = store.durable();
            position = store.append(
                    RecordType.COMMIT,
                    to -> {
                        CommitRecord.putHead(to, 0, 0, CommitRecord.labelOf("Shop.sell"), 1);
                        CommitRecord.putSection(to, object, 1, base, 0, 0);
                    },
                    Durability.SYNC);
        }

        assertThat(Shelf.run("verify", folder).out()).contains("GAP", "skipEntries = " + position);
        assertThat(Shelf.run("show", folder).code()).isEqualTo(ExitCode.CANNOT);
        assertThat(Shelf.run("export", folder).code()).isEqualTo(ExitCode.FOUND);
        assertThat(changes("--last", 1)).singleElement().asString().contains("not retained");

        assertThat(Shelf.run("repair", folder, "--yes").code()).isEqualTo(ExitCode.FOUND);
        assertThat(json("export", folder).get(0).at("/state/sold")).hasToString("{\"rice\":1,\"tea\":5}");
    }

    @Test
    void damagedCommit_isReportedByExportAndRepair() throws IOException {
        Shop.crashAfter(folder, () -> {
            Shop shop = new Shop("york");
            shop.sell("tea", 2);
            for (int i = 0; i < 12; i++) {
                shop.sell("rice".repeat(150), 1); // These reach into the next segment.
            }
        });
        JsonNode last = calls().get(12).get("position");
        Path log = folder.resolve("00000000000000000001.log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("rice")]++;
        Files.write(log, bytes);

        assertThat(Shelf.run("export", folder).code()).isEqualTo(ExitCode.FOUND);
        assertThat(Shelf.run("repair", folder, "--yes").out()).contains("\"york\" loses ", " to " + last);
        assertThat(json("export", folder).get(0).at("/state/sold")).hasToString("{\"tea\":2}");
    }
}
