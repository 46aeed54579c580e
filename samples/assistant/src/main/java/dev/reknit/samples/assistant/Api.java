package dev.reknit.samples.assistant;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import dev.reknit.RefusedCallException;
import dev.reknit.workflow.RunProgress;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** The requests that README.md lists. A real service takes the tenant from a login, and not from the path. */
final class Api {

    private static final Pattern PATH = Pattern.compile("/([\\w-]{1,50})/(\\w+)(?:/([\\w-]{1,50}))?");
    private static final int MAX_BODY_BYTES = 500_000;

    private final Assistant assistant;

    private record Status(
            RunState state,
            @Nullable String question,
            @Nullable Object result) {}

    Api(Assistant assistant) {
        this.assistant = assistant;
    }

    void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
            byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
            int status = 200;
            Object answer;
            try {
                if (!path.matches() || body.length > MAX_BODY_BYTES) {
                    throw new IllegalArgumentException(
                            "Send at most 500 kB to /TENANT/RESOURCE or /TENANT/RESOURCE/ID");
                }
                String request =
                        exchange.getRequestMethod() + " " + path.group(2) + (path.group(3) == null ? "" : "/ID");
                // All tenants share the keys of a workflow.
                String key = path.group(1) + "/" + path.group(3);
                answer = ScopedValue.where(Tenants.CURRENT, path.group(1))
                        .call(() -> answer(request, key, new String(body, UTF_8).strip()));
            } catch (IllegalArgumentException | RefusedCallException wrong) {
                status = 400;
                answer = Map.of("error", String.valueOf(wrong.getMessage()));
            }
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write((JsonMapper.shared().writeValueAsString(answer) + "\n").getBytes(UTF_8));
        }
    }

    private Object answer(String request, String key, String body) {
        return switch (request) {
            case "GET account" -> Tenants.account().statement();
            case "POST account" -> deposit(Integer.parseInt(body));
            case "PUT summaries/ID" -> {
                List<String> documents =
                        body.lines().filter(each -> !each.isBlank()).toList();
                yield status(Workflows.start(() -> assistant.summarize(key, documents)));
            }
            case "PUT requests/ID" -> status(Workflows.start(() -> assistant.answer(key, body)));
            case "GET summaries/ID" -> status(find("summaries", key));
            case "GET requests/ID" -> status(find("requests", key));
            case "POST approvals/ID" -> approve(find("requests", key), body);
            default -> throw new IllegalArgumentException("There is no request " + request + "; see README.md");
        };
    }

    private static Account.Statement deposit(int tokens) {
        if (tokens <= 0) {
            throw new IllegalArgumentException("Deposit a positive number of tokens");
        }
        Tenants.account().deposit(tokens);
        return Tenants.account().statement();
    }

    private static Object approve(WorkflowRun run, String decision) {
        RunProgress progress = run.progress();
        if (!Set.of("yes", "no").contains(decision) || progress.activity() != RunProgress.Activity.RECEIVING) {
            throw new IllegalArgumentException("Send yes or no, while the request has a question");
        }
        // The id keeps a repeated request from approving a later refund.
        String id = String.valueOf(progress.completedSteps().size());
        return Workflows.send("requests", run.key(), OrderTools.APPROVAL, decision.equals("yes"), id);
    }

    private static WorkflowRun find(String workflow, String key) {
        return Workflows.find(workflow, key).orElseThrow(() -> new IllegalArgumentException("There is no " + key));
    }

    private static Status status(WorkflowRun run) {
        RunState state = run.state();
        return new Status(
                state,
                run.progress().activity() == RunProgress.Activity.RECEIVING
                        ? run.published(String.class).orElse(null)
                        : null,
                state == RunState.DONE ? run.await(Duration.ZERO) : run.reason());
    }
}
