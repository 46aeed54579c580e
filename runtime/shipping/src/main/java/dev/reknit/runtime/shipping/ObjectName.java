package dev.reknit.runtime.shipping;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name of a shipped object, such as {@code store-3-17.tail}. Names are never reused.
 *
 * @param cargo what is shipped: {@link #STORE}, or a name that begins with {@link #BACKUPS}
 * @param token the token of the term in which it was shipped
 * @param number increases within a term
 * @param kind {@link #INDEX} for a manifest, {@link #TAIL} for an increment to the previous number, or a serial number
 *     and {@link #DATA} for file contents that were uploaded ahead of the index or tail with this number
 */
record ObjectName(String cargo, long token, long number, String kind) {
    static final String STORE = "store";
    static final String BACKUPS = "backups";
    static final String INDEX = "index";
    static final String TAIL = "tail";
    static final String DATA = "data";
    static final Comparator<ObjectName> ORDER =
            Comparator.comparingLong(ObjectName::token).thenComparingLong(ObjectName::number);

    private static final Pattern FORM =
            Pattern.compile("(\\w+)-([1-9]\\d{0,17})-([1-9]\\d{0,17})\\.(index|tail|(?:\\d+\\.)?data|.*\\.tmp)");

    /** Returns the objects of a cargo at a site, oldest first. */
    static List<ObjectName> list(Site site, String cargo) throws IOException {
        return parse(site.list()).filter(each -> each.cargo.equals(cargo)).toList();
    }

    static Stream<ObjectName> parse(List<String> names) {
        return names.stream()
                .map(FORM::matcher)
                .filter(Matcher::matches)
                .map(each -> new ObjectName(
                        each.group(1), Long.parseLong(each.group(2)), Long.parseLong(each.group(3)), each.group(4)))
                .sorted(ORDER);
    }

    boolean isIndex() {
        return kind.equals(INDEX);
    }

    boolean isTail() {
        return kind.equals(TAIL);
    }

    /** Returns the name by which users choose the state that ends with this object. */
    String generation() {
        return token + "-" + number;
    }

    ObjectName next(String otherKind) {
        return new ObjectName(cargo, token, number + 1, otherKind);
    }

    @Override
    public String toString() {
        return cargo + "-" + token + "-" + number + "." + kind;
    }
}
