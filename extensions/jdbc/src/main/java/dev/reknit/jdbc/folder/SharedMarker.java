package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** Distinguishes a shared store from a store of one process, so that neither is opened as the other. */
public record SharedMarker(Database database, String store) {
    /**
     * The name of the marker file, which is in the folder that the store would use if it were not shared. The file's
     * number is the time of the last listing.
     */
    public static final String MARKER = "shared by row locks";

    /** The name of the marker file in earlier versions, which do not open a store that lacks this file. */
    public static final String FORMER_MARKER = "shared";

    /** With {@code in} instead of {@code =}, outdated statistics make PostgreSQL scan the leases for each file. */
    public static final String OF_STORE = " where folder = (select id from reknit_lease where name = ?)";

    /** Returns whether the store is shared, in any layout. */
    public boolean isShared() throws IOException {
        return database.has(Table.FILE)
                && database.<Boolean>execute((connection, again) ->
                        files(connection).stream().anyMatch(Set.of(MARKER, FORMER_MARKER)::contains)
                                || Sql.number(
                                                connection,
                                                "select 1 from reknit_lease where name like ? escape '!' limit 1",
                                                ObjectName.pattern(store))
                                        > 0);
    }

    public List<String> files(Connection connection) throws SQLException {
        return Sql.run(connection, "select name from reknit_file" + OF_STORE + " limit 2", JdbcFolder.prefixed(store));
    }
}
