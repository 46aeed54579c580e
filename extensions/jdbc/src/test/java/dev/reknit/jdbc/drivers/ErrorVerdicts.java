package dev.reknit.jdbc.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.connection.Connections;
import dev.reknit.runtime.classify.SqlFailures;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The verdicts of {@link SqlFailures} for errors that a real server and its driver raise. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ErrorVerdicts {
    static final Verdict IN_DOUBT = Verdict.TRANSIENT.with(Repeat.IF_DECLARED_IDEMPOTENT);
    static final String UPDATE = "update item set amount = 2 where id = 1";

    interface Provocation {
        void run() throws Exception;
    }

    /** @param error the SQL state and the vendor's code, which show that the intended error has occurred */
    record Case(String name, String error, Verdict verdict, Provocation provocation) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final List<Connection> connections = new ArrayList<>();
    String url;

    abstract Server server();

    abstract List<Case> cases();

    @BeforeAll
    void createTables() throws SQLException {
        url = server().newUrl().get() + server().options();
        run(
                "create table item (id int primary key, amount int not null check (amount > 0), name varchar(3))",
                "create table line (item int, foreign key (item) references item (id))",
                "create view small as select * from item where amount < 10 with check option",
                "insert into item values (1, 1, 'a'), (2, 1, 'b')");
    }

    @AfterEach
    void closeConnections() {
        connections.forEach(Connections::drop);
        connections.clear();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void error_hasItsVerdict(Case each) {
        SQLException failure = catchThrowableOfType(SQLException.class, each.provocation()::run);
        assertThat((Throwable) failure).isNotNull();
        assertThat(failure.getSQLState() + " " + failure.getErrorCode())
                .as("%s", failure)
                .isEqualTo(each.error());
        // An exception that no classifier recognizes is transient.
        assertThat(Objects.requireNonNullElse(new SqlFailures().classify(failure), Verdict.TRANSIENT))
                .isEqualTo(each.verdict());
    }

    Case of(String name, String error, Verdict verdict, String... statements) {
        return new Case(name, error, verdict, () -> run(statements));
    }

    Connection connect(String to) throws SQLException {
        Connection connection = DriverManager.getConnection(to);
        connections.add(connection);
        return connection;
    }

    /** Runs statements on a new connection, which stays open until the end of the test. */
    Connection run(String... statements) throws SQLException {
        Connection connection = connect(url);
        for (String each : statements) {
            Program.run(connection, each);
        }
        return connection;
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    void updateLockedRow(String setting) throws SQLException {
        run("begin", UPDATE);
        run(setting, UPDATE);
    }

    /** Throws the exception of whichever transaction the server chooses as the victim. */
    void deadlock() throws SQLException {
        String second = UPDATE.replace("id = 1", "id = 2");
        Connection one = run("begin", UPDATE);
        Connection other = run("begin", second);
        CompletableFuture<SQLException> ofOne = CompletableFuture.supplyAsync(
                () -> catchThrowableOfType(SQLException.class, () -> Program.run(one, second)),
                task -> new Thread(task).start());
        SQLException ofOther = catchThrowableOfType(SQLException.class, () -> Program.run(other, UPDATE));
        throw Stream.of(ofOne.join(), ofOther)
                .filter(Objects::nonNull)
                .findAny()
                .orElseThrow();
    }
}
