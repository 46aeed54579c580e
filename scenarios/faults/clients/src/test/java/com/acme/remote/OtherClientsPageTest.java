package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Verdict;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/** The classes of the page on Redis and JDBC, with Jedis, HikariCP and PostgreSQL. */
@ReknitTest
@Tag("integration")
class OtherClientsPageTest {
    static class RedisFailures implements Classifier {
        @Override
        public Verdict classify(Throwable failure) {
            if (failure instanceof JedisConnectionException) {
                boolean refused = Arrays.stream(failure.getSuppressed()).anyMatch(ConnectException.class::isInstance);
                return refused ? Verdict.NOT_EXECUTED : Verdict.TRANSIENT;
            }
            if (failure instanceof JedisDataException) {
                boolean unavailable = failure.getMessage().matches("(LOADING|BUSY|READONLY|OOM) .*");
                return unavailable ? Verdict.NOT_EXECUTED : Verdict.ANSWER;
            }
            return null;
        }
    }

    record Visits(RedisClient redis) {
        @Retry(maxRetries = 2, abortOn = CircuitBreakerOpenException.class)
        @CircuitBreaker
        @Classify(value = RedisFailures.class, connectsOnce = true)
        @Idempotent(false)
        long count(String page) {
            return redis.incr(page);
        }
    }

    static class Orders {
        final HikariDataSource pool = new HikariDataSource();

        Orders(String url, int seconds) {
            pool.setJdbcUrl(url);
            pool.setConnectionTimeout(seconds * 1000L);
            pool.addDataSourceProperty("socketTimeout", "" + seconds); // PostgreSQL's name
        }

        @Retry(maxRetries = 2, abortOn = CircuitBreakerOpenException.class)
        @CircuitBreaker
        @Classify(value = SqlFailures.class, connectsOnce = true)
        @Idempotent(false)
        void place(String item) throws SQLException {
            try (var connection = pool.getConnection();
                    var insert = connection.prepareStatement("insert into orders values (?)")) {
                insert.setString(1, item);
                insert.executeUpdate();
            }
        }
    }

    @Test
    void page_showsTheseClasses() throws IOException {
        String source = Files.readString(Path.of("src/test/java/com/acme/remote/OtherClientsPageTest.java"));
        String page = Files.readString(Path.of("../../../docs/calls/other-clients.md"));
        assertThat(Pattern.compile("(?s)```java \\w+(.*?)```").matcher(page).results())
                .hasSize(2)
                .allSatisfy(each -> assertThat(source).containsIgnoringWhitespaces(each.group(1)));
    }

    @ParameterizedTest
    @CsvSource({"refused,2,3", "lost,0,1", "-LOADING the data set,2,3", "-WRONGTYPE of the key,0,0"})
    void increment_isRetriedOnlyIfItWasNotExecuted(String reply, int retries, long failures, RecordedEvents events)
            throws IOException {
        ServerSocket database = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        if (reply.equals("refused")) {
            database.close();
        } else {
            var unused = Eventually.call(() -> serve(database, reply));
        }
        try (database;
                RedisClient redis = RedisClient.create("127.0.0.1", database.getLocalPort())) {
            assertThatThrownBy(() -> new Visits(redis).count("home"))
                    .isInstanceOf(reply.startsWith("-") ? JedisDataException.class : JedisConnectionException.class);
        }
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(retries);
        assertThat(Environment.current().view().breakers().get(0).failures()).isEqualTo(failures);
    }

    /** Plays a Redis server that knows only INCR, until its socket is closed. */
    private static Void serve(ServerSocket database, String reply) throws IOException {
        while (true) {
            try (Socket socket = database.accept()) {
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
                for (String header = in.readLine(); header != null; header = in.readLine()) {
                    List<String> words = in.lines()
                            .limit(2 * Long.parseLong(header.substring(1)))
                            .toList();
                    String answer = words.contains("INCR") ? reply : "-ERR unknown command '" + words.get(1) + "'";
                    if (answer.equals("lost")) {
                        break;
                    }
                    socket.getOutputStream().write((answer + "\r\n").getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void insertThatTimesOutBehindALock_isNotRetried_andStillCommits(RecordedEvents events) throws Exception {
        try (PostgresDatabase database = new PostgresDatabase();
                Connection other = database.connect();
                Statement statement = other.createStatement()) {
            statement.execute("create table orders (item text)");
            Orders orders = new Orders(database.url(), 3);
            try (orders.pool) {
                orders.place("tea");
                int retries = events.of(Event.AttemptFailed.class).size();
                statement.execute("begin; lock table orders");
                assertThatThrownBy(() -> orders.place("cake"))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                lost -> assertThat(lost.getSQLState()).isEqualTo("08006"));
                assertThat(events.of(Event.AttemptFailed.class)).hasSize(retries);
            }
            // The second lock queues behind the insert.
            statement.execute("commit; begin; lock table orders");
            assertThat(statement.executeUpdate("delete from orders where item = 'cake'"))
                    .isEqualTo(1);
        }
    }
}
