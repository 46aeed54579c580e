package dev.reknit.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.state.State;
import dev.reknit.console.Query;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateNode.Reference;
import dev.reknit.runtime.view.GuardedView;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data behind the console's pages; scenarios/frameworks/console tests the pages. */
@Timeout(120)
@Tag("integration")
class ConsoleTest {
    @TempDir
    Path folder;

    private static String get(ConsoleSession session, String endpoint, Map<String, String> parameters) {
        return Json.of(session.endpoints().get(endpoint).get(new Query(parameters)))
                .replace('"', '\'');
    }

    private static ConsoleOptions options(boolean showsArguments) {
        return new ConsoleOptions(null, List.of(), null, showsArguments);
    }

    @Test
    void arguments_areHiddenByDefault() throws IOException {
        Shelf.fill(folder);
        try (ConsoleSession session = new ConsoleSession(new StoreLocation(folder), options(false))) {
            assertThat(get(session, "history", Map.of("name", "com.acme.OrderBook", "key", "main")))
                    .contains("place(…)")
                    .doesNotContain("number =");
        }
    }

    @Test
    void badArguments_failBeforeTheServerStarts() throws IOException {
        assertThat(Shelf.run("console", folder).err()).contains("is not a store");
        Shelf.fill(folder);
        assertThat(Shelf.run("console", folder, "--port", 70000).code()).isEqualTo(2);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(Shelf.run("console", folder, "--port", taken.getLocalPort())
                            .err())
                    .contains("Omit --port");
        }
    }

    @Test
    void keyThatNamesAFolderOfArguments_isRefusedWithItsSpelling() {
        assertThat(Shelf.run("show", folder, "Shop", "@" + folder).err())
                .contains("write @@" + folder)
                .doesNotContain("Exception");
    }

    @Test
    void commandLogging_showsCallsAndComparesCheckpoints() throws IOException {
        Shelf.fill(folder);
        try (ConsoleSession session = new ConsoleSession(new StoreLocation(folder), options(true))) {
            Map<String, String> main = Map.of("name", "com.acme.OrderBook", "key", "main");
            assertThat(get(session, "history", main)).contains("place(number = 14", "'remark':'command'");
            assertThat(get(session, "difference", main)).contains("'before':'125','after':'126'");
            assertThatThrownBy(() -> get(session, "state", Map.of("name", "None")))
                    .hasMessageContaining("no saved state");
            assertThatThrownBy(() -> get(session, "objects", Map.of("store", folder.toString())))
                    .hasMessageStartingWith("There is no store");
        }
    }

    @Test
    void packedObjects_areFoundAndComparedWithTheirLaterCommits() throws IOException {
        new PackedStore(folder, Shelf.SETTINGS);
        try (ConsoleSession session = new ConsoleSession(new StoreLocation(folder), options(true))) {
            assertThat(get(session, "objects", Map.of("prefix", PackedStore.town(10))))
                    .contains(PackedStore.town(10), "'next':null")
                    .doesNotContain(PackedStore.town(12));
            Map<String, String> idle = Map.of("name", "com.acme.Shop", "key", PackedStore.town(10));
            assertThat(get(session, "state", idle)).contains("'label':'sold'");
            assertThat(get(session, "difference", idle)).contains("No earlier state");
            Map<String, String> changed = Map.of("name", "com.acme.Shop", "key", PackedStore.town(0));
            assertThat(get(session, "history", changed)).contains("Shop.sell(");
            assertThat(get(session, "difference", changed)).containsPattern("'before':'[12]','after':'3'");
        }
    }

    private static State list(Object... elements) {
        List<StateNode> nodes = Stream.of(elements)
                .map(each -> each instanceof StateNode node ? node : new StateNode.Value("int", each))
                .toList();
        StateNode root = new StateNode.Elements(1, "java.util.ArrayList", Map.of(), nodes);
        return new State(number -> root, root);
    }

    private static String changes(State before, State after) {
        return String.valueOf(ConsoleDifference.of(before, after).get("changes"));
    }

    @Test
    void difference_alignsListsSurvivesCyclesAndIsBounded() {
        assertThat(changes(list(1, 2, 3), list(1, 9, 2, 3))).isEqualTo("[{path=[1], before=null, after=9}]");
        assertThat(changes(list(1, 1), list(1))).isEqualTo("[{path=[1], before=1, after=null}]");
        assertThat(changes(list(1, new Reference(1)), list(2, new Reference(1))))
                .isEqualTo("[{path=[0], before=1, after=2}]");
        assertThat(ConsoleDifference.of(
                        list(), list(IntStream.range(0, 999).boxed().toArray())))
                .containsEntry("truncated", true);
    }

    private static State blob(long number, int fill) {
        return list(new StateNode.Elements(
                number, "byte[]", Map.of(), Collections.nCopies(500, new StateNode.Value("byte", fill))));
    }

    @Test
    void binaryContents_areOneChange() {
        assertThat(changes(blob(2, 0), blob(3, 1))).containsOnlyOnce("path=").contains("after=byte[500] {1, ");
        assertThat(changes(blob(2, 0), blob(3, 0))).isEqualTo("[]");
    }

    private static State mapWithKey(int visits) {
        StateNode key = new StateNode.Fields(2, "Guest", Map.of("visits", new StateNode.Value("int", visits)));
        Map<StateNode, StateNode> entries = Map.of(new Reference(2), new StateNode.Value("int", 0));
        return new State(number -> key, new StateNode.Entries(1, "java.util.HashMap", Map.of(), entries));
    }

    private static State set(String type, long... sessions) {
        List<StateNode> nodes =
                LongStream.of(sessions).<StateNode>mapToObj(Reference::new).toList();
        return new State(
                number -> new StateNode.Fields(number, "Session", Map.of("token", new StateNode.Value("long", number))),
                new StateNode.Elements(1, "java.util." + type, Map.of(), nodes));
    }

    @Test
    void difference_includesChangedKeysAndOrder() {
        assertThat(changes(mapWithKey(1), mapWithKey(2)))
                .isEqualTo("[{path=[Guest(2)](key).visits, before=1, after=2}]");
        assertThat(changes(set("LinkedHashSet", 2, 3), set("LinkedHashSet", 3, 2)))
                .contains("(order)");
        assertThat(changes(set("LinkedHashSet", 2, 3), set("LinkedHashSet", 3, 4)))
                .doesNotContain("(order)");
        assertThat(changes(set("HashSet", 2, 3), set("HashSet", 3, 2))).isEqualTo("[]");
    }

    @Test
    void tree_numbersManyEqualLabelsInLinearTime() {
        State sessions = set("HashSet", LongStream.range(2, 100_002).toArray());
        assertThat(Json.of(ConsoleTree.children(sessions, "", 99_999))).contains("[Session(***)]#100000");
    }

    private static GuardedView method(String name, long retries) {
        return new GuardedView("A", name, List.of(), Map.of("ft.retry.retries.total{method=\"A\"}", retries));
    }

    @Test
    void rates_followCountersThatAppearAndReset_forFifteenMinutes() {
        ConsoleRates rates = new ConsoleRates();
        rates.add(0, List.of(method("a", 1000)));
        rates.add(2_000, List.of(method("a", 1010)));
        rates.add(3_000, List.of(method("a", 0), method("b", 3)));
        assertThat(rates.history("").get("retries")).containsExactly(5d, 3d);
        assertThat(rates.history("A.b").get("retries")).containsExactly(0d, 3d);
        assertThat(rates.recent("A.a")).containsEntry("retries", 2.5).containsEntry("calls", 0d);
        rates.add(903_000, List.of());
        assertThat(rates.history("").get("time")).containsExactly(3d, 903d);
    }

    @Test
    void metersBeyondTheAlertLimits_areProblems() {
        Map<String, Long> meters = Map.of(
                "ft.backup.age{store=\"old\"}", 27 * 3600L,
                "ft.backup.age{store=\"fresh\"}", 25 * 3600L,
                "ft.store.ship.lag{store=\"far\"}", 61_000_000_000L,
                "ft.store.unavailable{store=\"db\"}", 1L,
                "ft.store.unavailable{store=\"fresh\"}", 0L);
        var reading = new ConsoleReading(
                ConsoleReading.EMPTY.view(), meters, List.of(), Set.of(), Map.of(), Map.of(), Map.of());
        ConsoleProblems problems = new ConsoleProblems();
        problems.addBackups(reading);
        problems.addStores(reading);
        assertThat(problems.all())
                .extracting(each -> each.get("title"))
                .containsExactly(
                        "Store db is unavailable",
                        "No good backup of store old for 27 hours",
                        "The standby site of store far lags by more than a minute");
    }
}
