package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Stuck;
import dev.reknit.cli.Reknit;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.File;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Blocks a run for each reason, copies the first command of its page, and pastes that into a shell. The application has
 * three versions: the first starts runs and is killed, the second blocks them, and the third has the fixes.
 */
@Timeout(900)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class CopiedCommandsTest {
    private static final String ODD_KEY = "@@bob's \"key\" $HOME\t!";

    /** The key of a run names its reason. */
    private record Case(String key, String action, String outcome) {}

    private static final List<Case> OF_FIRST_VERSION = List.of(
            new Case("took-effect", "complete", "R-1"),
            new Case("no-effect", "retry", "paid"),
            new Case("changed", "retry", "1"),
            new Case("renamed", "retry", "1"),
            new Case("arguments", "retry", "1"),
            new Case("crashes", "retry", "paid"),
            new Case("loop", "retry", "paid"));

    private static final List<Case> OF_SECOND_VERSION = List.of(
            new Case("body", "retry", "paid"),
            new Case("message", "discard", "7"),
            new Case("-step", "retry", "paid"),
            new Case(ODD_KEY, "retry", "paid"),
            new Case("handler", "retry --force", "paid"),
            new Case("child", "retry", "paid"),
            new Case("child-handler", "retry --force", "paid"),
            new Case("heap", "retry", "paid"),
            new Case("error", "retry", "paid"),
            new Case("undo", "retry", "declined"),
            new Case("large", "complete", "R-1"),
            new Case("unsaveable", "complete", "R-1"),
            new Case("wrong", "complete", "R-1"));

    private static final List<Case> ALL =
            Stream.concat(OF_FIRST_VERSION.stream(), OF_SECOND_VERSION.stream()).toList();

    @TempDir
    Path folder;

    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private PostgresDatabase database;

    @AutoClose
    private Jvm application;

    private String[] place;

    @ParameterizedTest
    @ValueSource(strings = {"process", "folder", "encrypted database"})
    void firstCommand_freesTheRun_andRepeatsNoEffect(String subject) throws Exception {
        configure(subject);
        blockAll();
        deploy(3);
        Object[] arguments =
                subject.equals("process") ? new Object[] {application.process().pid()} : place;
        try (Jvm console = Jvm.console(folder, arguments)) {
            browser.driver.get(console.readLine());
            browser.shows("Workflows are paused");
            for (Case each : ALL) {
                String command = copyCommand(each);
                assertThat(command).as(each.key).containsPattern(" " + each.action + " (?!--force)");
                assertThat(Jvm.paste(withPassword(command))).contains("Recorded");
                if (subject.equals("folder")) {
                    browser.click("Refresh");
                }
                browser.matches("Refresh .*Copy waiting");
            }
            Jvm.paste(withPassword(browser.copy(0))); // Resumes the store.
            application.ask("start message0");
            String waiting = activity("message0", "waiting for the message amount until .*");
            for (Case each : ALL) {
                if (each.outcome.equals("1")) {
                    activity(each.key, Pattern.quote(waiting));
                    application.ask("send " + each.key);
                }
                assertThat(application.ask("await " + each.key)).as(each.key).isEqualTo(each.outcome);
            }
            activity("wrong", "done.*");
            assertThat(browser.errors()).isEmpty();
        }
        assertThat(logged("> charge "))
                .containsOnlyOnce("took-effect", "no-effect", "renamed", "arguments", "large", "unsaveable", "wrong");
        assertThat(logged("> paid ")).doesNotHaveDuplicates().contains("changed", "fee", "postage", "undo", ODD_KEY);
        assertThat(logged("> refund ")).containsExactly("paid");
    }

    /** The page of a folder does not follow its run by itself. */
    private String activity(String key, String pattern) {
        browser.openRun(key);
        Browser.eventually(
                () -> assertThat(browser.click("Refresh").lacks("Loading").activity())
                        .as(key)
                        .matches(pattern));
        return browser.activity();
    }

    /** The first command of a paused store's page resumes it. */
    private String copyCommand(Case run) throws IOException {
        browser.openRun(run.key).shows("blocked", "without compensation");
        if (run.key.endsWith("-effect")) {
            browser.matches("If the call took effect: continue without.* If it did not, execute transfer again");
            browser.screenshot(run.key);
        }
        if (run.action.equals("complete")) {
            browser.submit("result", run.key.matches("unsaveable|wrong") ? "--string=R-1" : "R-1")
                    .shows("--string=R-1");
        }
        return browser.copy(1);
    }

    private String withPassword(String command) {
        if (database != null) {
            browser.shows("Replace *** by the database's password");
        }
        return command.replace("***", SharedStore.PASSWORD);
    }

    private void configure(String subject) throws Exception {
        Path settings = folder.resolve("reknit.properties");
        if (subject.equals("encrypted database")) {
            database = new PostgresDatabase();
            place = SharedStore.configure(database, folder, true).arguments();
            Files.writeString(settings, "reknit.store.default.lease = 10s", StandardOpenOption.APPEND);
        } else {
            Files.writeString(settings, "reknit.store.default.folder = my runs");
            place = new String[] {folder.resolve("my runs").toString()};
        }
    }

    private void blockAll() throws IOException {
        deploy(1, "prepare");
        for (String each : List.of("took-effect", "no-effect", "changed", "renamed", "arguments")) {
            application.ask("break " + each);
            if (each.endsWith("-effect")) {
                assertThat(application.ask("advice " + each)).isEqualTo("hangs");
            } else {
                awaitState(each, "WAITING|BLOCKED");
            }
        }
        awaitState("crashes", "BLOCKED");
        awaitState("loop", "BLOCKED");
        deploy(2);
        for (String each : List.of("changed", "renamed", "arguments")) {
            // The application registers its MBeans a second after its start, and commands are rejected until then.
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .untilAsserted(
                            () -> assertThat(runs("retry", "order", each)).contains("Recorded"));
        }
        for (Case each : OF_SECOND_VERSION) {
            application.ask("break " + each.key);
        }
        awaitState("wrong", "BLOCKED");
        assertThat(runs("complete", "order", "wrong", "charge", "--int=1", "--force"))
                .contains("Recorded");
        // The pause keeps automatic replays from freeing a run. One may have begun already.
        Awaitility.await()
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    runs("pause");
                    String others = runs("list", "order", "--json")
                            .replaceAll("(?m)^.*\"state\":\"BLOCKED\".*\\R|The store's workflows are paused.*\\R", "");
                    if (!others.isEmpty()) {
                        runs("resume");
                    }
                    assertThat(others).isEmpty();
                });
    }

    private void awaitState(String key, String pattern) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(application.ask("state " + key)).matches(pattern));
    }

    /** Kills the application, and starts a version of it. */
    private void deploy(int version, String... arguments) throws IOException {
        if (application != null) {
            application.close();
        }
        Path classes = Files.createDirectory(folder.resolve("v" + version));
        String field = List.of("long amount", "long cents", "@dev.reknit.FormerNames(\"amount\") long cents")
                .get(version - 1);
        Path quote = edit("Quote.java", "long amount", field, classes);
        Path tally = edit("Tally.java", "class ", version == 3 ? "@dev.reknit.Ephemeral class " : "class ", classes);
        String path = classes + File.pathSeparator + System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", path, "-d", "" + classes, "" + quote, "" + tally))
                .isZero();
        application = Jvm.start(
                folder,
                Stream.concat(
                                Stream.of("-cp", path, "-Dversion=" + version, Stuck.class.getName()),
                                Stream.of(arguments))
                        .toArray(String[]::new));
        assertThat(application.readLine()).isEqualTo("ready");
    }

    private static Path edit(String source, String from, String to, Path into) throws IOException {
        String text = Files.readString(Path.of("src/test/java/com/acme", source));
        return Files.writeString(into.resolve(source), text.replace(from, to));
    }

    private String runs(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        Reknit.run(
                out,
                out,
                Stream.of(new String[] {"runs"}, place, arguments)
                        .flatMap(Stream::of)
                        .toArray(String[]::new));
        return text.toString();
    }

    private List<String> logged(String prefix) throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder, "*.log")) {
            for (Path each : logs) {
                lines.addAll(Files.readAllLines(each));
            }
        }
        assertThat(lines).noneMatch(each -> each.contains("reknit.runs"));
        return lines.stream()
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .toList();
    }
}
