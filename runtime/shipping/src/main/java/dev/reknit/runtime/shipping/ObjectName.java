package dev.reknit.runtime.shipping;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The name of something that was shipped, such as {@code store-3-17.tail}. None is used twice.
 *
 * @param cargo {@link #STORE} or {@link #BACKUPS}
 * @param token of the term in which it was shipped
 * @param number rises within a term
 * @param kind {@link #INDEX} for a manifest, {@link #TAIL} for what goes on from the number before, {@link #DATA} for a
 *     part of a file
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
            Pattern.compile("(\\w+)-([1-9]\\d{0,17})-([1-9]\\d{0,17})\\.(index|tail|data|.*\\.tmp)");

    /** Those of a cargo at a site, oldest first. */
    static List<ObjectName> list(Site site, String cargo) throws IOException {
        return site.list().stream()
                .map(FORM::matcher)
                .filter(each -> each.matches() && each.group(1).equals(cargo))
                .map(each -> new ObjectName(
                        cargo, Long.parseLong(each.group(2)), Long.parseLong(each.group(3)), each.group(4)))
                .sorted(ORDER)
                .toList();
    }

    ObjectName next(String otherKind) {
        return new ObjectName(cargo, token, number + 1, otherKind);
    }

    @Override
    public String toString() {
        return cargo + "-" + token + "-" + number + "." + kind;
    }
}
