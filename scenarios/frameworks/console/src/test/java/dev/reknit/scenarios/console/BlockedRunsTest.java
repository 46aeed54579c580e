package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.acme.Stuck;
import dev.reknit.cli.Reknit;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frees blocked runs by the commands of their events, their pages and the manual, in a folder and in a database. */
@Timeout(600)
class BlockedRunsTest {
    /** The key and the final outcome of a run for each row of the manual's table. */
    private static final List<String> ROWS = List.of(
            "body:paid",
            "message:7",
            "-step:paid",
            "handler:paid",
            "child:paid",
            "heap:paid",
            "error:paid",
            "undo:declined",
            "crashes:paid",
            "loop:paid",
            "large:R-1",
            "wrong:R-1");

    private static final Pattern FIRST_COMMAND = Pattern.compile("reknit runs (\\d+) --store=default ([^;]*)");

    @AutoClose
    private static PostgresDatabase database;

    @TempDir
    Path folder;

    @AutoClose
    private Jvm application;

    private SharedStore shared;

    private record Result(int code, String text) {}

    private void configure(String store) throws Exception {
        if (store.equals("folder")) {
            Files.writeString(folder.resolve("reknit.properties"), "reknit.store.default.folder = runs");
            return;
        }
        assumeTrue(PostgresServer.isExpected());
        database = database != null ? database : new PostgresDatabase();
        shared = SharedStore.configure(database, folder, store.equals("encrypted"));
    }

    private void start(String... arguments) throws IOException {
        application = Jvm.start(folder, arguments);
        assertThat(application.readLine()).isEqualTo("ready");
    }

    @ParameterizedTest
    @ValueSource(strings = {"folder", "encrypted"})
    @SlowExcept(1)
    void eachRowOfTheTable_isFreedByItsCommand(String store) throws Exception {
        configure(store);
        start(Stuck.class.getName(), "prepare");
        List<String> actions = Files.readAllLines(Path.of("../../../docs/reference/workflow-operation.md")).stream()
                .dropWhile(each -> !each.startsWith("| a run is blocked because"))
                .skip(2)
                .takeWhile(each -> !each.isEmpty())
                .map(each -> each.replaceAll(".*\\| `(.*) NAME KEY.*", "$1"))
                .toList();
        assertThat(actions).hasSameSizeAs(ROWS);
        for (int i = 0; i < ROWS.size(); i++) {
            String[] row = ROWS.get(i).split(":", 2);
            free(row[0], actions.get(i));
            assertThat(application.ask("await " + row[0])).as(row[0]).isEqualTo(row[1]);
        }
        assertThat(logged("> charge ")).containsOnlyOnce("large", "wrong", "fee");
        showsValues();
    }

    @ParameterizedTest
    @ValueSource(strings = {"folder", "encrypted"})
    @SlowExcept(1)
    void runThatItsPageHasFreed_hasTheActivityOfOneThatWasNeverBlocked(String store) throws Exception {
        configure(store);
        start(Stuck.class.getName(), "prepare");
        try (Browser browser = new Browser();
                Jvm console = shared == null
                        ? Jvm.console(folder, application.process().pid())
                        : Jvm.console(folder, (Object[]) shared.arguments())) {
            browser.driver.get(console.readLine());
            for (String row : ROWS) {
                String key = row.split(":", 2)[0];
                String twin = key.equals("undo") ? "undo0" : "calm";
                application.ask("start " + twin);
                String expected = browser.activity(twin, "(done|failed).*");
                block(key);
                freeByItsPage(browser, key);
                browser.activity(key, Pattern.quote(expected));
            }
            blockedWhileWaiting(browser, "message", "mistake", "waiting for the message amount until 24 h .* due 20");
            blockedWhileWaiting(browser, "message-handler", "mistake", "running for the message amount until 24 h .*");
            blockedWhileWaiting(browser, "sleep", "change", "waiting until 3 d from now .* due 20");
            assertThat(runs(0, "show order message1")).contains("for the message amount until");
            application.ask("start sleep-handler");
            browser.activity("sleep-handler", "running in a sleep until 3 d from now.* due 20");
            application.ask("start parent");
            browser.activity("parent", "waiting for a child run · version 1");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private void blockedWhileWaiting(Browser browser, String kind, String cause, String activity) throws IOException {
        String key = kind + 1;
        application.ask("start " + kind + 0);
        application.ask("start " + key);
        String expected = browser.activity(kind + 0, activity);
        browser.activity(key, Pattern.quote(expected));
        application.ask(cause + " " + key);
        application.ask("advice " + key);
        pauseWhileBlocked(key);
        browser.openRun(key).shows("block: its code does not fit");
        freeByItsPage(browser, key);
        browser.activity(key, Pattern.quote(expected));
    }

    /** The first command of a paused store's page resumes it. */
    private void freeByItsPage(Browser browser, String key) throws IOException {
        application.ask("fix " + key);
        browser.activity(key, "blocked .*");
        if (key.matches("large|wrong")) {
            browser.submit("result", key.equals("wrong") ? "--string=R-1" : "R-1")
                    .shows("--string=R-1");
        }
        Jvm.paste(browser.copy(1).replace("***", SharedStore.PASSWORD));
        browser.activity(key, "waiting queued since .*");
        runs(0, "resume");
    }

    /** Blocks a run, and returns the advice of its event. */
    private String block(String key) throws IOException {
        application.ask("break " + key);
        String advice = application.ask("advice " + key);
        if (key.equals("wrong")) {
            assertThat(runs(3, "complete order wrong charge")).contains("returns java.lang.String");
            assertThat(runs(3, "complete order wrong charge --int 1")).contains("not java.lang.Integer");
            runs(0, "complete order wrong charge --int 1 --force");
            advice = application.ask("advice wrong");
        }
        pauseWhileBlocked(key);
        return advice;
    }

    /** The pause keeps automatic replays from freeing the run. One may have begun already. */
    private void pauseWhileBlocked(String key) {
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> {
            runs(0, "pause");
            boolean isBlocked = run("show -- order " + key).code == 1;
            if (!isBlocked) {
                runs(0, "resume");
            }
            return isBlocked;
        });
    }

    private void free(String key, String action) throws IOException {
        String advice = block(key);
        if (key.equals("large")) { // A retry would execute the step a second time.
            assertThat(runs(0, "retry --state blocked --key-contains large")).contains("0 runs. Skipped 1");
        }
        application.ask("fix " + key);
        Matcher printed = FIRST_COMMAND.matcher(advice);
        assertThat(printed.find()).as(advice).isTrue();
        assertThat(printed.group(1))
                .isEqualTo(Long.toString(application.process().pid()));
        assertThat(printed.group(2)).startsWith(action + " ");
        String command = printed.group(2).replace("VALUE", "--string R-1");
        runs(0, shared == null ? "--store=default " + command : command);
        runs(0, "resume");
    }

    private void showsValues() throws IOException {
        application.ask("break message2");
        application.ask("advice message2");
        runs(0, "pause");
        until("abandon order message2", "Recorded");
        runs(0, "delete order message2");
        assertThat(runs(0, "messages --values")).contains("message2", "sendOrStart", "Payload: \"text\"", "Payload: 7");
        assertThat(runs(0, "show order large")).doesNotContain("R-1", "ann\\");
        assertThat(runs(0, "show order large --values"))
                .contains("user = \"ann\\u001b[2J\"", "password = ***", "charge: \"R-1\"", "Result: \"R-1\"")
                .doesNotContain("hunter2", "\u001b", "\u009b");
        assertThat(runs(0, "show order child --values")).contains("result of a child: \"paid\"");
        assertThat(runs(0, "show order message --values --json")).contains("\"value\":7", "\"value\":[\"message\",");
        for (String each : List.of("messages --values", "show order large --values")) {
            if (shared == null) {
                assertThat(at(each, folder.resolve("runs").toString()).text).isEqualTo(runs(0, each));
            } else {
                assertThat(at(each, shared.url()).text).contains("--key-file").doesNotContain("R-1", "Payload");
            }
        }
        if (shared != null) {
            application.ask("break open");
            String send = "send order open amount --long 1";
            assertThat(at(send, shared.url()).code).isEqualTo(3);
            assertThat(at(send, shared.url(), "--key-file=" + SharedStore.keyFile(folder, 2)).code)
                    .isEqualTo(3);
            assertThat(runs(0, send)).contains("WORKFLOW_MESSAGE_SENT");
            assertThat(runs(0, "messages order open --values --json"))
                    .hasLineCount(1)
                    .contains("\"value\":1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"folder", "database"})
    void repairsBesideKills_takeEffectOnce(String store) throws Exception {
        assumeTrue(store.equals("folder") || Boolean.getBoolean("reknit.slow"));
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("reknit.seed=" + seed);
        Random random = new Random(seed);
        configure(store);
        if (shared != null) {
            Files.writeString(
                    folder.resolve("reknit.properties"), "reknit.store.default.lease = 3s", StandardOpenOption.APPEND);
        }
        start(Stuck.class.getName());
        for (int round = 0; round < (Boolean.getBoolean("reknit.slow") ? 4 : 1); round++) {
            String key = "message-and-charge" + round;
            application.ask("break " + key);
            String discard = FIRST_COMMAND
                    .matcher(application.ask("advice " + key))
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(2);
            besideKill(discard, "has no unread message", random);
            besideKill("send order " + key + " amount --long 5 --id once", "Recorded", random);
            until("show order " + key, "blocked: the step charge");
            List<String> charges = logged("> charge ");
            besideKill("complete order " + key + " charge --string R-" + round, "is failed", random);
            assertThat(application.ask("await " + key)).isEqualTo("declined 12");
            assertThat(logged("> charge ")).containsExactlyInAnyOrderElementsOf(charges);
            assertThat(logged("> refund ")).contains("R-" + round).doesNotContain("unknown");
        }
        assertThat(runs(0, "messages --json")).isEmpty();
    }

    /** Kills the application during a command or soon after it. Repeats the command unless it was acknowledged. */
    private void besideKill(String command, String ifRepeated, Random random) throws IOException {
        int reads = random.nextInt(3);
        runs(0, "messages"); // The first attachment is slow.
        CompletableFuture<Result> first = CompletableFuture.supplyAsync(() -> run(command));
        for (int i = 0; i < reads; i++) {
            run("messages");
        }
        application.close();
        boolean acknowledged = first.join().code == 0;
        start(Stuck.class.getName());
        if (!acknowledged) {
            until(command, ifRepeated);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "send a b c",
                "send a b c --null",
                "send a b c --boolean=",
                "complete a b c --null=false",
                "send a b c --int 1 --long 1",
                "send a b c --int x",
                "discard a b",
                "complete a --state blocked",
                "retry a b c",
                "retry a b --int 1",
                "list --values"
            })
    void argumentsThatDoNotFitTheAction_areRejected(String command) {
        assertThat(at(command, folder.toString()).code).isEqualTo(2);
    }

    private List<String> logged(String prefix) throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "*.log")) {
            for (Path each : logs) {
                lines.addAll(Files.readAllLines(each));
            }
        }
        return lines.stream()
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .toList();
    }

    private void until(String command, String output) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(run(command).text).contains(output));
    }

    private String runs(int code, String command) {
        Result result = run(command);
        assertThat(result.code).as("%s: %s", command, result.text).isEqualTo(code);
        return result.text;
    }

    private Result run(String command) {
        return shared != null
                ? at(command, shared.arguments())
                : at(command, Long.toString(application.process().pid()));
    }

    private static Result at(String command, String... place) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code = Reknit.run(
                out,
                out,
                Stream.of(new String[] {"runs"}, place, command.split(" "))
                        .flatMap(Stream::of)
                        .toArray(String[]::new));
        return new Result(code, text.toString());
    }
}
