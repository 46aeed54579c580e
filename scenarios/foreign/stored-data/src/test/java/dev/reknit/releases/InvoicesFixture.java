package dev.reknit.releases;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Writes the runs of the fixtures {@code invoices} and {@code shared-invoices}. */
final class InvoicesFixture {
    /** The file with the description of each exception that a waiting run has caught. */
    static final String CAUGHT = "caught.txt";

    /** A key that the archive escapes. */
    static final String ESCAPED_KEY = "\ud83d\ude0a";

    /** The exceptions that the fixture {@code faults} of 0.1.0-M11 lacks. */
    static final List<String> EXCEPTIONS = List.of(
            "dev.reknit.AtomicConflictException",
            "dev.reknit.runtime.WeavingFormatError",
            "dev.reknit.runtime.internal.SetupException",
            "dev.reknit.workflow.internal.values.Values$Loss");

    private final Application application;

    private InvoicesFixture(Application application) {
        this.application = application;
    }

    /** Without settings, the store is a folder, which also gets an archive. */
    static void write(Path folder, String... settings) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            InvoicesFixture fixture = new InvoicesFixture(application);
            application.run("serve-invoices", "serve-faults");
            if (settings.length == 0) {
                fixture.writeArchive(folder.resolve("reknit-store"));
            }
            fixture.writeReplies();
            fixture.writeBlockedRuns();
            fixture.writeWaiver();
            Files.write(folder.resolve(CAUGHT), fixture.writeFaults());
        }
    }

    /** Ends a run in each way. The hash codes of the keys select one shard, so the last run has them all archived. */
    private void writeArchive(Path store) throws IOException {
        String escaped = URLEncoder.encode(ESCAPED_KEY, StandardCharsets.UTF_8);
        run("start receipt paid9", "start receipt failed", "start receipt void1", "start receipt " + escaped);
        run("send receipt paid9 unread", "send receipt paid9 amount", "send receipt failed amount");
        run("cancel receipt void1", "send receipt " + escaped + " amount");
        awaitResult("state receipt paid9", "DONE");
        awaitResult("state receipt failed", "FAILED");
        awaitResult("state receipt void1", "CANCELLED");
        awaitResult("state receipt " + escaped, "DONE");
        run("start statement year");
        await().atMost(Duration.ofMinutes(5)).until(() -> Freeze.contents(store).contains("DONE 1 statement"));
    }

    /** Leaves a run that waits for its next attempt after changes and a reply, and a continued run that has replied. */
    private void writeReplies() throws IOException {
        run("start invoice ann", "ask invoice ann 3 first", "start tally ann", "ask tally ann 5 first");
        // The second reply follows the continuation that has saved the first.
        run("ask tally ann 2 second");
        awaitResult("activity invoice ann", "RETRYING");
        awaitResult("activity tally ann", "RECEIVING");
    }

    /** Leaves a blocked run for each form of reason that selects a remedy. */
    private void writeBlockedRuns() throws IOException {
        List<String> causes = List.of("doubt", "changes", "message", "result", "outcome");
        for (String each : causes) {
            run("start stuck " + each);
        }
        awaitResult("activity stuck changes", "RECEIVING");
        awaitResult("state stuck outcome", "BLOCKED");
        run("send stuck changes amount", "send stuck message amount", "complete stuck outcome names");
        for (String each : causes) {
            awaitResult("state stuck " + each, "BLOCKED");
        }
    }

    /** Leaves a waiting run with a result that refers to its argument, and with a change that is waived. */
    private void writeWaiver() throws IOException {
        run("start quote ann");
        awaitResult("activity quote ann", "RECEIVING");
        run("send quote ann amount");
        awaitResult("state quote ann", "BLOCKED");
        run("force quote ann");
        awaitResult("activity quote ann", "RECEIVING");
    }

    private List<String> writeFaults() throws IOException {
        List<String> descriptions = new ArrayList<>();
        for (String each : EXCEPTIONS) {
            descriptions.add(application.run("fault " + each));
        }
        EXCEPTIONS.forEach(each -> application.awaitResult("fault-activity " + each, "RECEIVING"));
        return descriptions;
    }

    private void run(String... commands) throws IOException {
        for (String each : commands) {
            application.run("invoices " + each);
        }
    }

    private void awaitResult(String command, String result) {
        application.awaitResult("invoices " + command, result);
    }
}
