package dev.reknit.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;
import org.postgresql.util.ServerErrorMessage;

/** Whether PostgreSQL has kept a session does not depend on the language of its messages. */
class RejectedStatementsTest {
    private static SQLException report(String severity) {
        return new PSQLException(new ServerErrorMessage("S" + severity + "\0C08P01\0Mtext\0"));
    }

    @Test
    void translatedErrorInAWorkingSession_isRejected() {
        assertThat(SqlAdvice.isRejectedStatement(report("FEHLER"))).isTrue();
    }

    /** A connection pooler may close the connection after an error of any severity. */
    @Test
    void errorBeforeTheEndOfTheSession_isNotRejected() {
        SQLException failure = report("ERROR");
        failure.setNextException(new PSQLException("I/O error", PSQLState.CONNECTION_FAILURE, new EOFException()));

        assertThat(SqlAdvice.isRejectedStatement(failure)).isFalse();
    }

    @Test
    void closedConnection_isNotRejected() {
        assertThat(SqlAdvice.isRejectedStatement(new PSQLException("closed", PSQLState.CONNECTION_DOES_NOT_EXIST)))
                .isFalse();
    }
}
