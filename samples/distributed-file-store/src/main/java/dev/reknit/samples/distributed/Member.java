package dev.reknit.samples.distributed;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.Cluster;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;

/** One process: {@code PUT}, {@code GET} and {@code DELETE /files/NAME}, and {@code GET /leader}, on loopback. */
public final class Member {
    static final String FILES = "/files/";
    static final String LEADER = "/leader";
    private static final int MAX_BYTES = 1 << 20;

    private final SharedFiles files = new SharedFiles();

    /** An HTTP response. */
    record Reply(int status, byte[] body) {
        Reply(int status, String text) {
            this(status, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Member() {}

    /** Serves on the given port until standard input is closed. */
    public static void main(String[] arguments) throws IOException {
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])), 0);
        Member member = new Member();
        server.createContext(FILES, exchange -> send(member.file(exchange), exchange));
        server.createContext(LEADER, exchange -> send(leader(), exchange));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }

    private Reply file(HttpExchange exchange) throws IOException {
        String name = exchange.getRequestURI().getPath().substring(FILES.length());
        try {
            return switch (exchange.getRequestMethod()) {
                case "PUT" -> put(name, exchange.getRequestBody().readNBytes(MAX_BYTES + 1));
                case "GET" -> get(name);
                case "DELETE" -> new Reply(files.delete(name) ? 204 : 404, "");
                default -> new Reply(405, "allowed: GET, PUT, DELETE");
            };
        } catch (NoQuorumException nothingHappened) {
            return new Reply(503, "no majority; ask another member");
        } catch (OutcomeUnknownException mayHaveHappened) {
            return new Reply(504, "the outcome is unknown; verify it before you retry");
        }
    }

    private Reply put(String name, byte[] content) {
        if (content.length > MAX_BYTES) {
            return new Reply(413, "allowed: up to " + MAX_BYTES + " bytes");
        }
        files.put(name, content);
        return new Reply(201, "");
    }

    private Reply get(String name) {
        byte[] content = files.get(name);
        return content == null ? new Reply(404, "") : new Reply(200, content);
    }

    private static Reply leader() {
        return Cluster.of("default").getMembers().stream()
                .filter(each -> each.role() == MemberStatus.Role.LEADER)
                .map(each -> new Reply(200, each.name()))
                .findFirst()
                .orElse(new Reply(503, "nobody leads"));
    }

    private static void send(Reply reply, HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(reply.status, reply.body.length == 0 ? -1 : reply.body.length);
            if (reply.body.length > 0) {
                exchange.getResponseBody().write(reply.body);
            }
        }
    }
}
