package dev.reknit.samples.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.samples.assistant.standin.Request;
import dev.reknit.samples.assistant.standin.StandIn;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.store.Hooks;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service in a process of its own, which is killed after each record of its runs. */
@Tag("integration")
class KillsTest {

    private static final int KILLED = 77;
    private static final int DEPOSIT = 50_000;
    private static final String RESULT = "result: ";

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final AtomicLong tokens = new AtomicLong();

    @TempDir
    Path folder;

    private Reply answer(Request request) {
        Reply reply = StandIn.asAssistant(request);
        requests.add(request);
        tokens.addAndGet(reply instanceof Reply.Call call ? call.tokens() : ((Reply.Text) reply).tokens());
        return reply;
    }

    @Test
    void agent_repeatsNoCallAndNoRefund_andPaysItsUsage() throws Exception {
        List<String> output = runUntilDone("agent");

        assertThat(output).containsExactly("The refund was paid.", statement(tokens.get(), 2_500), "too low");
        assertThat(requests).extracting(each -> each.toolResults().size()).containsExactly(0, 1, 2);
    }

    /** Calls that are in flight at a kill are repeated, and the tenant pays only for the recorded ones. */
    @Test
    void summaries_areChargedAsRecorded() throws Exception {
        List<String> output = runUntilDone("summaries");

        long recorded = requests.stream()
                .collect(Collectors.toMap(Request::text, StandIn::asAssistant, (one, _) -> one))
                .values()
                .stream()
                .mapToLong(each -> ((Reply.Text) each).tokens())
                .sum();
        assertThat(output).containsExactly("[a b c d e, f g, h]", statement(recorded, 0), "too low");
    }

    private static String statement(long used, int refunded) {
        return new Account.Statement("acme", DEPOSIT - used, 0, used, refunded).toString();
    }

    private List<String> runUntilDone(String job) throws Exception {
        try (StandIn openAi = new StandIn(Protocol.OPENAI, _ -> new Reply.Failure(529, "overloaded", ""));
                StandIn anthropic = new StandIn(Protocol.ANTHROPIC, this::answer)) {
            for (int kills = 0; kills < 40; kills++) {
                Process process = ChildJvm.java()
                        .options("-Dreknit.store.default.folder=" + folder)
                        .main(Service.class, job, openAi.url(), anthropic.url(), kills + 1)
                        .redirectErrorStream(true)
                        .start();
                List<String> lines = process.inputReader().lines().toList();
                if (process.waitFor() != KILLED) {
                    assertThat(process.exitValue()).as("%s", lines).isZero();
                    assertThat(kills).isGreaterThan(2);
                    return lines.stream()
                            .filter(each -> each.startsWith(RESULT))
                            .map(each -> each.substring(RESULT.length()))
                            .toList();
                }
            }
        }
        throw new AssertionError("The run does not end");
    }

    static final class Service {
        private Service() {}

        public static void main(String[] arguments) {
            int killAt = Integer.parseInt(arguments[3]);
            Hooks.LISTENERS.add((_, key, index, durable) -> {
                if (durable && index >= killAt && key.equals("k")) {
                    Runtime.getRuntime().halt(KILLED);
                }
            });
            Assistant assistant = new Assistant(Models.of(
                    new Models.Access(arguments[1], "key", "model"), new Models.Access(arguments[2], "key", "model")));
            var _ = Workflows.serve(assistant);
            ScopedValue.where(Tenants.CURRENT, "acme").run(() -> {
                if (killAt == 1) {
                    Tenants.account().deposit(DEPOSIT);
                }
                System.out.println(RESULT + run(assistant, arguments[0]));
                System.out.println(RESULT + Tenants.account().statement());
                try {
                    assistant.summarize("large", List.of("x".repeat(DEPOSIT)));
                } catch (Account.BalanceTooLow rejected) {
                    System.out.println(RESULT + "too low");
                }
            });
            Runtime.getRuntime().halt(0);
        }

        private static String run(Assistant assistant, String job) {
            if (job.equals("agent")) {
                var _ = Workflows.send("requests", "k", OrderTools.APPROVAL, true, "once");
                return String.valueOf(assistant.answer("k", "Refund A-17"));
            }
            return assistant.summarize("k", List.of("a b c d e f", "f g", "h")).stream()
                    .map(Assistant.Summary::text)
                    .toList()
                    .toString();
        }
    }
}
