package dev.reknit.samples.assistant;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.samples.assistant.standin.StandIn;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts the service on the loopback interface, with a stand-in for each provider that has no URL. */
public final class Application {

    private Application() {}

    public static void main(String[] arguments) throws IOException {
        Assistant assistant = new Assistant(Models.of(access(Protocol.OPENAI), access(Protocol.ANTHROPIC)));
        var _ = Workflows.serve(assistant);
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.getInteger("port", 8080)), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", new Api(assistant)::handle);
        server.start();
        System.out.println(
                "Listening on http://localhost:" + server.getAddress().getPort());
    }

    static Models.Access access(Protocol provider) throws IOException {
        String url = System.getenv(provider + "_BASE_URL");
        if (url != null) {
            return new Models.Access(url, required(provider + "_API_KEY"), required(provider + "_MODEL"));
        }
        AtomicInteger requests = new AtomicInteger();
        StandIn standIn = new StandIn(
                provider,
                request -> provider == Protocol.OPENAI && requests.incrementAndGet() % 3 == 0
                        ? new Reply.Failure(429, "rate_limit_error", "1")
                        : StandIn.asAssistant(request));
        return new Models.Access(standIn.url(), "no-key", "stand-in");
    }

    private static String required(String variable) {
        return Objects.requireNonNull(System.getenv(variable), "Set the environment variable " + variable);
    }
}
