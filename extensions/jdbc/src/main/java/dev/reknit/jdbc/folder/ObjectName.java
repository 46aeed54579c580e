package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;

/**
 * The name of an object of a shared store in the database, such as {@code default/com.acme.Cart/ann}. A slash in the
 * name of the store or class is encoded as {@code %2F}.
 *
 * @param store the name of the store
 */
public record ObjectName(String store, Member object) {
    public static final String PREFIX = "object ";

    /** The variant of UTF-8 whose bytes sort as Java's strings do. */
    private static final Charset CESU_8 = Charset.forName("CESU-8");

    public String text() {
        String named = escaped(store) + "/" + escaped(object.name());
        return object.key() == null ? named : named + "/" + object.key();
    }

    public String ofLease() {
        return PREFIX + text();
    }

    private static String escaped(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }

    private static String plain(String escaped) {
        return escaped.replace("%2F", "/").replace("%25", "%");
    }

    public static ObjectName parse(String text) {
        String[] parts = text.split("/", 3);
        return new ObjectName(plain(parts[0]), new Member(plain(parts[1]), parts.length < 3 ? null : parts[2]));
    }

    /** Returns the name in {@code reknit_object}. */
    public byte[] bytes() {
        return text().getBytes(CESU_8);
    }

    public static ObjectName of(byte[] bytes) {
        return parse(new String(bytes, CESU_8));
    }

    /** Returns the pattern for the rows of a store's objects in {@code reknit_lease}, with {@code !} as its escape. */
    public static String pattern(String store) {
        return (PREFIX + escaped(store) + "/").replaceAll("[!%_]", "!$0") + "%";
    }

    /**
     * Returns the saved objects of a shared store, whether or not they were migrated. The list is empty if the store is
     * not shared.
     */
    public static List<ObjectName> all(Database database, String store) throws IOException {
        // A join would take quadratic time while the server's statistics are outdated, as after a copy.
        return database.execute((connection, again) -> {
            List<Map.Entry<Long, String>> leases = Sql.list(
                    connection,
                    "select id, name from reknit_lease where name like ? escape '!' order by name",
                    row -> Map.entry(row.getLong(1), row.getString(2)),
                    pattern(store));
            LongSummaryStatistics ids =
                    leases.stream().mapToLong(Map.Entry::getKey).summaryStatistics();
            Set<Long> saved = new HashSet<>(Sql.list(
                    connection,
                    "select distinct folder from reknit_file where folder between ? and ?",
                    row -> row.getLong(1),
                    ids.getMin(),
                    ids.getMax()));
            return leases.stream()
                    .filter(each -> saved.contains(each.getKey()))
                    .map(each -> parse(each.getValue().substring(PREFIX.length())))
                    .toList();
        });
    }
}
