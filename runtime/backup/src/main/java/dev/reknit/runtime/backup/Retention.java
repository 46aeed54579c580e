package dev.reknit.runtime.backup;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rules that choose the backups of a source to keep, such as {@code within 2d, 7 daily, 12 monthly}. Immutable.
 *
 * <p>{@code 7 daily} keeps the newest backup of each of the last seven days that have any; likewise {@code latest},
 * {@code hourly}, {@code weekly}, {@code monthly} and {@code yearly}. {@code within 2d} keeps all backups of the two
 * days before the newest, and the one before them, so that every moment of that window can be restored. One pause
 * or jump of the clock that is longer than the window does not count towards it.
 *
 * <p>The newest backup and named ones are always kept. The rules apply once more to the complete backups alone, so an
 * incomplete backup never displaces a complete one.
 */
public final class Retention {
    private static final Pattern RULE = Pattern.compile("(\\d{1,6}) +(\\w+)");

    /** Keeps only the newest backup and the named ones. */
    static final Retention NEWEST = new Retention("the newest", ZoneOffset.UTC);

    private static final Pattern WINDOW = Pattern.compile("within +([1-9]\\d{0,4}) *(h|hours?|d|days?)");

    private final String text;
    private Duration window = Duration.ZERO;
    private final ZoneId zone;
    private final List<Rule> rules = new ArrayList<>();

    /** Keeps one backup in each of a number of periods. The function maps a time to the identity of its period. */
    private record Rule(int count, Function<ZonedDateTime, Object> period) {}

    private Retention(String text, ZoneId zone) {
        this.text = text;
        this.zone = zone;
    }

    /**
     * Parses comma-separated rules, with the days of the system time zone.
     *
     * @throws IllegalArgumentException if it has another form
     */
    public static Retention of(String text) {
        return of(text, ZoneId.systemDefault());
    }

    /** Parses rules whose hours, days and months are those of the given zone. */
    public static Retention of(String text, ZoneId zone) {
        Retention retention = new Retention(text, zone);
        for (String each : text.replaceAll("\\h", " ").split(",", -1)) {
            Matcher within = WINDOW.matcher(each.strip());
            if (within.matches()) {
                Duration length = Duration.ofHours(
                        Long.parseLong(within.group(1)) * (within.group(2).startsWith("d") ? 24 : 1));
                retention.window = Collections.max(List.of(retention.window, length));
                continue;
            }
            Matcher rule = RULE.matcher(each.strip());
            if (!rule.matches() || Integer.parseInt(rule.group(1)) == 0) {
                throw refused(text);
            }
            retention.rules.add(new Rule(Integer.parseInt(rule.group(1)), period(rule.group(2), text)));
        }
        return retention;
    }

    private static Function<ZonedDateTime, Object> period(String word, String text) {
        return switch (word) {
            case "latest" -> time -> new Object(); // Each backup is a period of its own.
            case "hourly" -> time -> time.toLocalDate() + " " + time.getHour() + time.getOffset();
            case "daily" -> ZonedDateTime::toLocalDate;
            case "weekly" ->
                time -> time.get(IsoFields.WEEK_BASED_YEAR) + " " + time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "monthly" -> time -> time.getYear() + " " + time.getMonthValue();
            case "yearly" -> ZonedDateTime::getYear;
            default -> throw refused(text);
        };
    }

    private static IllegalArgumentException refused(String text) {
        return new IllegalArgumentException(
                "'" + text + "' is not a retention policy; allowed: rules such as 24 hourly, 7 daily, 12 monthly, also"
                        + " latest, weekly and yearly, or a window such as within 7d or within 12h");
    }

    /** Returns the backups of one source that are kept. */
    Set<Backup> kept(List<Backup> oldestFirst) {
        return kept(oldestFirst, (before, after) -> false);
    }

    /**
     * Returns the backups of one source that are kept. If there is a rule with a count, such as {@code 7 daily}, they
     * include the backup before the most recent loss of data.
     *
     * @param isRestore tests whether a store was deliberately set back between two backups, which is no loss
     */
    Set<Backup> kept(List<Backup> oldestFirst, BiPredicate<Backup, Backup> isRestore) {
        Set<Backup> kept = byRules(oldestFirst);
        kept.addAll(byRules(
                oldestFirst.stream().filter(each -> each.missed().isEmpty()).toList()));
        if (rules.isEmpty()) {
            return kept;
        }
        for (int i = oldestFirst.size() - 1; i > 0; i--) {
            if (isLoss(oldestFirst.get(i - 1), oldestFirst.get(i))
                    && !isRestore.test(oldestFirst.get(i - 1), oldestFirst.get(i))) {
                kept.add(oldestFirst.get(i - 1));
                break;
            }
        }
        return kept;
    }

    /**
     * Returns whether a store has gone back to an earlier position, or a folder has lost more than half of its bytes.
     * This covers backups that predate {@link SuddenLoss}, which names the backup before each loss.
     */
    private static boolean isLoss(Backup before, Backup after) {
        return before.isStore() ? after.position() < before.position() : after.bytes() < before.bytes() / 2;
    }

    private Set<Backup> byRules(List<Backup> oldestFirst) {
        Set<Backup> kept = new HashSet<>();
        for (Rule rule : rules) {
            Set<Object> periods = new HashSet<>();
            for (int i = oldestFirst.size() - 1; i >= 0 && periods.size() < rule.count(); i--) {
                Backup backup = oldestFirst.get(i);
                if (periods.add(rule.period().apply(backup.ended().atZone(zone)))) {
                    kept.add(backup);
                }
            }
        }
        kept.addAll(inWindow(oldestFirst));
        oldestFirst.stream().filter(each -> !each.name().isEmpty()).forEach(kept::add);
        if (!oldestFirst.isEmpty()) {
            kept.add(oldestFirst.getLast());
        }
        return kept;
    }

    /**
     * Returns the backups within the window, by adding up the gaps between backups, newest first. A gap longer than the
     * window may come from a clock that jumped ahead. So the first such gap is not counted, nor is the first such gap
     * before each point at which the clock was set back.
     */
    private List<Backup> inWindow(List<Backup> oldestFirst) {
        int first = oldestFirst.size() - 1;
        boolean skipsNextLongGap = true;
        for (Duration covered = Duration.ZERO; first > 0 && covered.compareTo(window) < 0; first--) {
            Duration gap = Duration.between(
                    oldestFirst.get(first - 1).ended(), oldestFirst.get(first).ended());
            boolean clockWasSetBack = gap.isNegative();
            if (clockWasSetBack) {
                skipsNextLongGap = true;
            } else if (skipsNextLongGap && gap.compareTo(window) > 0) {
                skipsNextLongGap = false;
            } else {
                covered = covered.plus(gap);
            }
        }
        return oldestFirst.subList(Math.max(0, first), oldestFirst.size());
    }

    @Override
    public String toString() {
        return text;
    }
}
