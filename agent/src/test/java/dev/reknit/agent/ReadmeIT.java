package dev.reknit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.agent.Program.Result;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's first example as a source file, with the agent as its only dependency. */
class ReadmeIT {
    @Test
    void firstExample_retriesUntilTheServerSucceeds(@TempDir Path folder) throws Exception {
        String example = Pattern.compile("(?s)```java\\n(.*?)```")
                .matcher(Files.readString(Path.of("..", "README.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Path source = Files.writeString(folder.resolve("Fetch.java"), example);
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(requests.incrementAndGet() < 3 ? 503 : 200, -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";

            Result result = Program.java()
                    .agent("log=debug")
                    .classPath(Jars.AGENT)
                    .argument(source, url)
                    .run()
                    .ok();

            assertThat(result.out()).contains("(GET " + url + ") 200");
            assertThat(result.errors()).contains("code=CALL_RECOVERED method=Fetch.send(HttpRequest) attempts=3");
        } finally {
            server.stop(0);
        }
    }
}
