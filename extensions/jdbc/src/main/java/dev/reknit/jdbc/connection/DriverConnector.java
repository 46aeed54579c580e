package dev.reknit.jdbc.connection;

import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.runtime.internal.Redaction;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens connections with a JDBC driver, and keeps passwords out of its exceptions. */
public final class DriverConnector {
    private static final String MASK = "***";

    private final Driver driver;
    private final String url;
    private final Properties properties = new Properties();
    private final List<String> secrets = new ArrayList<>();

    /** Creates a connector. An empty user or password is not passed to the driver. */
    public DriverConnector(Driver driver, String url, String user, String password) {
        this.driver = driver;
        this.url = url;
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
        }
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
            secrets.add(password);
        }
        // The socket timeout frees the thread of an abandoned login. Statements get their own timeouts.
        if (url.startsWith("jdbc:postgresql:")) {
            properties.setProperty("socketTimeout", "30");
        } else if (url.startsWith("jdbc:mysql:")) {
            properties.setProperty("socketTimeout", "30000");
        }
        Matcher masked = Pattern.compile(Pattern.quote(Redaction.of(url)).replace(MASK, "\\E(.+)\\Q"))
                .matcher(url);
        for (int i = 1; masked.matches() && i <= masked.groupCount(); i++) {
            secrets.add(masked.group(i));
        }
    }

    public String place() {
        return DatabaseNames.of(url);
    }

    public Connection connect() throws SQLException {
        try {
            Connection connection = driver.connect(url, (Properties) properties.clone());
            if (connection == null) {
                throw new SQLException("the driver " + driver.getClass().getName() + " rejects this url", "08001");
            }
            return connection;
        } catch (SQLException e) {
            throw redacted(e, secrets);
        } catch (RuntimeException e) {
            throw redacted(new SQLException(e.toString(), e), secrets);
        }
    }

    /** Returns the failure, or a masked copy without causes if any of its messages contains a password. */
    static SQLException redacted(SQLException failure, List<String> secrets) {
        for (Throwable each : failure) {
            String line = String.valueOf(each.getMessage()).replaceAll("\\s", " ");
            if (!masked(line, secrets).equals(line)) {
                return new SQLException(
                        masked(String.valueOf(failure.getMessage()), secrets),
                        failure.getSQLState(),
                        failure.getErrorCode());
            }
        }
        return failure;
    }

    private static String masked(String message, List<String> secrets) {
        String masked = message;
        for (String each : secrets) {
            masked = masked.replace(each, MASK);
        }
        return Redaction.of(masked);
    }
}
