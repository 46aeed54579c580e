package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.runtime.internal.LoggedFailure;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;

/** Which exceptions compensate a run, what a retry may repeat, and what a handler sees, on any store. */
public abstract class FailureSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Declaring declaring = new Declaring();
    private final AtomicBoolean fixed = new AtomicBoolean();

    static class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static final class Expired extends Declined {
        private static final long serialVersionUID = 1;
    }

    @SuppressWarnings("serial")
    static final class Redirected extends RuntimeException {
        private final URL target;
        private final Map<String, String> headers;

        Redirected(URL target, Map<String, String> headers) {
            super("see " + target);
            this.target = target;
            this.headers = headers;
        }
    }

    /** Like JAX-RS's exception, whose response is a resource. */
    @SuppressWarnings("serial")
    static final class Answered extends RuntimeException {
        private final AutoCloseable response = new StringWriter();
    }

    final class Declaring {
        @Workflow(name = "declaring", failOn = Declined.class)
        Object run(@Key String key) throws Exception {
            return script.code.call();
        }
    }

    @BeforeEach
    protected final void serveDeclaring() {
        Workflows.serve(declaring);
    }

    private WorkflowRun paidThen(String key, Callable<Object> rest) {
        script.code = () -> script.pay(key) + rest.call();
        return start(() -> declaring.run(key));
    }

    @Test
    @SuppressWarnings("FormatString")
    public void exceptionThatIsNotDeclared_blocks_andARetryRepeatsItsStep() {
        List<Callable<Object>> bugs = List.of(
                () -> String.format("%d", "two"),
                () -> Stream.of(1, 1).collect(Collectors.toMap(each -> each, each -> each)),
                () -> DayOfWeek.valueOf("Monday"));
        for (Callable<Object> bug : bugs) {
            fixed.set(false);
            WorkflowRun run = paidThen("k" + bugs.indexOf(bug), () -> script.act(() -> fixed.get() ? "!" : bug.call()));
            assertThat(run.reason()).contains("the step act has thrown an exception that failOn does not list");
            fixed.set(true);
            run.retry();
            assertThat(run.await(HOUR)).isEqualTo("paid " + run.key() + "!");
        }
        assertThat(script.calls).noneMatch(each -> each.startsWith("re"));
    }

    @Test
    public void declaredException_orItsSubclass_compensates() {
        WorkflowRun run = paidThen(
                "k",
                () -> script.act(() -> {
                    throw new Expired();
                }));
        assertThatThrownBy(() -> run.await(HOUR)).isInstanceOf(Expired.class);
        assertThat(script.calls).containsExactly("pay k", "act", "revert unknown", "refund paid k");
    }

    @Test
    public void handlerThatFailsOnTheCopy_blocks_andContinuesAfterItsFix() {
        HttpClientErrorException answer = HttpClientErrorException.create(
                HttpStatus.CONFLICT, "", new HttpHeaders(), new byte[] {'7'}, StandardCharsets.UTF_8);
        answer.setBodyConvertFunction(type -> "7");
        WorkflowRun run = paidThen("k", () -> {
            try {
                return script.act(() -> {
                    throw answer;
                });
            } catch (HttpClientErrorException e) {
                return fixed.get() ? e.getResponseBodyAsString() : e.getResponseBodyAs(String.class);
            }
        });
        assertThat(run.reason()).contains("RestClientResponseException.bodyConvertFunction");
        fixed.set(true);
        time.advance(Duration.ofMinutes(1));
        assertThat(run.await(HOUR)).isEqualTo("paid k7");
        assertThat(script.calls).containsExactly("pay k", "act");
    }

    @Test
    public void fieldThatWasLeftOut_isNamedInTheReason() {
        script.code = () -> {
            try {
                return script.act(() -> {
                    throw new Answered();
                });
            } catch (Answered e) {
                return e.response.toString();
            }
        };
        assertThat(start(this::run).reason())
                .contains("of act lacks Answered.response", "catch the exception inside the step");
    }

    @Test
    public void misuse_blocks_withAndWithoutADeclaration() {
        List<Callable<Object>> misuses = List.of(
                () -> script.act(() -> Workflows.send("misspelt", "k", "word", 1)),
                () -> script.act(() -> Workflows.send("script", "k", "word", Thread.currentThread())),
                () -> script.act(() -> Workflows.receive("word", int.class, HOUR)),
                () -> Workflows.send("script", "k", "word", 1),
                () -> Workflows.start(() -> office.claim("k")),
                Workflows::stepKey);
        for (Callable<Object> each : misuses) {
            String key = "k" + misuses.indexOf(each);
            script.code = () -> script.pay(key) + each.call();
            assertThat(start(() -> script.run(key, 1)).state()).as(key).isEqualTo(RunState.BLOCKED);
            WorkflowRun wrapping = paidThen(key, () -> {
                try {
                    return each.call();
                } catch (RuntimeException any) {
                    throw (Declined) new Declined().initCause(any);
                }
            });
            assertThat(wrapping.state()).as(key).isEqualTo(RunState.BLOCKED);
        }
        assertThat(script.calls).noneMatch(each -> each.startsWith("re"));
    }

    @Test
    public void undeclaredWorkflow_failsOnlyIfItHasNothingToUndo() {
        script.code = () -> script.pay("a") + DayOfWeek.valueOf("Monday");
        assertThat(start(this::run).state()).isEqualTo(RunState.BLOCKED);
        assertThat(script.calls).containsExactly("pay a");

        script.code = () -> Script.twice(1) + "" + DayOfWeek.valueOf("Monday");
        assertThat(start(() -> script.run("other", 1)).state()).isEqualTo(RunState.FAILED);
    }

    @Test
    public void retry_afterAHandlerHasRefunded_needsForce_andABulkRetrySkipsAndListsTheRun() {
        Callable<Object> ship =
                () -> script.act(() -> fixed.get() ? "shipped" : List.of().get(0));
        script.code = () -> {
            try {
                return ship.call();
            } catch (RuntimeException e) {
                script.pay("back");
                throw e;
            }
        };
        WorkflowRun refunded = start(this::run);
        Callable<Object> withHandler = script.code;
        script.code = ship;
        WorkflowRun plain = start(() -> script.run("plain", 1));
        script.code = withHandler;
        fixed.set(true);

        assertThatThrownBy(refunded::retry).hasMessageContainingAll("has called pay", "forceRetry");
        assertThat(Workflows.runs().inState(RunState.BLOCKED).retry()).isEqualTo(1);
        assertThat(plain.await(HOUR)).isEqualTo("shipped");
        assertThat(refunded.state()).isEqualTo(RunState.BLOCKED);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_RETRY_SKIPPED)).hasSize(1);
        assertThat(new Operations(store).needingForce(new RunReader.Query("", null, "", 0, false, false, null)))
                .extracting(RunReader.Run::key)
                .containsExactly("k");

        refunded.forceRetry();
        assertThat(refunded.await(HOUR)).isEqualTo("shipped");
    }

    @Test
    public void handler_getsTheRealValues_andOperatorsGetMaskedOnes() throws Exception {
        String link = "https://pay.example/confirm?token=abc&keyword=tea";
        URL url = URI.create(link).toURL();
        StringWriter log = new StringWriter();
        environment.add(event -> {
            Throwable logged = LoggedFailure.of(event);
            if (logged != null) {
                logged.printStackTrace(new PrintWriter(log));
            }
        });
        script.code = () -> {
            try {
                return script.act(() -> {
                    throw new Redirected(url, Map.of("Set-Cookie", "id=1"));
                });
            } catch (Redirected e) {
                script.pay(e.target + " " + e.getMessage() + " " + e.headers);
                throw new IllegalStateException("unconfirmed", e);
            }
        };
        start(this::run);

        assertThat(script.calls).contains("pay " + link + " see " + link + " {Set-Cookie=id=1}");
        assertThat(List.of(new Operations(store).report("script", "k").toString(), log.toString()))
                .allSatisfy(shown -> assertThat(shown).contains("token=***").doesNotContain("abc&"));
    }
}
