package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.values.FailureReport;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code runs show} masks the secrets in an exception, and does not take its class for the name of one. */
@Tag("integration")
class RunSecretsTest {
    @TempDir
    Path folder;

    private static final class TokenException extends RuntimeException {
        private static final long serialVersionUID = 1;

        TokenException(String message) {
            super(message);
        }
    }

    private static final class SecretMissing extends RuntimeException {
        private static final long serialVersionUID = 1;

        SecretMissing(String message, Throwable cause) {
            super(message, cause);
        }
    }

    @Test
    void classThatIsNamedLikeASecret_keepsItsMessage() {
        Throwable failure = new SecretMissing("no vault", new TokenException("expired at noon"));
        failure.addSuppressed(new TokenException("not renewed"));
        assertThat(show(failure))
                .contains("SecretMissing: no vault", "TokenException: expired at noon", "TokenException: not renewed")
                .doesNotContain("***");
    }

    @Test
    void messageThatQuotesItsCause_isNotMasked() {
        assertThat(show(new IllegalStateException(new TokenException("expired at noon"))))
                .contains("TokenException: expired at noon")
                .doesNotContain("***", "\0");
    }

    @Test
    void secretsInMessagesAndCauses_areMasked() {
        String message = String.join(
                "\n",
                "token: hunter1",
                "Caused by: Password: hunter2",
                "db.password: hunter3",
                "Authorization: Digest " + TokenException.class.getName() + ": hunter4",
                "secret=\"a " + TokenException.class.getName() + ": hunter5\"");
        assertThat(show(new SecretMissing(message, new TokenException("Bearer hunter6, " + message))))
                .contains("TokenException: Bearer ***", "SecretMissing: token: ***")
                .doesNotContain("hunter");
    }

    private String show(Throwable failure) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        try (Environment.Binding here = environment.bind();
                RunStore store = new FolderRunStore("default")) {
            String type = failure.getClass().getName();
            StoredRun run = store.begin(
                    new StoredRun("login", "a", UUID.randomUUID(), 1, RunState.RUNNING, 0, 0, 0, 1, 0, false, ""),
                    new StoredRecord(0, 0, Kind.START, "", 0, 0, "", new byte[0]));
            byte[] report = FailureReport.of(failure, true).encode();
            store.release(run, RunState.FAILED, 0, type, new StoredRecord(1, 0, Kind.END, "", 0, 0, type, report));
        } finally {
            Stores.of(environment).close();
        }
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(Reknit.run(out, out, "runs", folder.toString(), "show", "login", "a"))
                .as("%s", text)
                .isZero();
        return text.toString();
    }
}
