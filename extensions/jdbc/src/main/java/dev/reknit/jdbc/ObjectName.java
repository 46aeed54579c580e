package dev.reknit.jdbc;

import dev.reknit.runtime.store.SharedStore.Member;
import java.io.IOException;
import java.util.List;

/**
 * An object of a shared store as the database knows it: {@code default/com.acme.Cart/ann}. What is a slash in the name of the store or the class is {@code %2F}.
 *
 * @param store its name
 */
record ObjectName(String store, Member object) {
    static final String PREFIX = "object ";

    String text() {
        String named = escaped(store) + "/" + escaped(object.name());
        return object.key() == null ? named : named + "/" + object.key();
    }

    String ofLease() {
        return PREFIX + text();
    }

    private static String escaped(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    private static String plain(String escaped) {
        return escaped.replace("%2F", "/").replace("%25", "%");
    }

    private static ObjectName parse(String text) {
        String[] parts = text.split("/", 3);
        return new ObjectName(plain(parts[0]), new Member(plain(parts[1]), parts.length < 3 ? null : parts[2]));
    }

    /** The objects of a shared store; none if it is not one. */
    static List<ObjectName> all(Database database, String store) throws IOException {
        String prefix = PREFIX + escaped(store) + "/";
        return database.execute((connection, again) -> Sql.list(
                connection,
                "select name from reknit_lease where name like ? escape '!' order by name",
                row -> parse(row.getString(1).substring(PREFIX.length())),
                prefix.replaceAll("[!%_]", "!$0") + "%"));
    }

    /** Whether a store has all of its objects in one folder. */
    static boolean isOneFolder(Database database, String store) throws IOException {
        return database.transact((connection, again) -> Sql.number(
                        connection,
                        "select count(*) from reknit_file where folder in (select id from reknit_lease where name = ?)",
                        JdbcFolder.prefixed(store))
                > 0);
    }
}
