package dev.reknit.runtime.backup;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which backups of a folder are kept: {@code 24 hourly, 7 daily, 12 monthly} are the newest of each of the last 24 hours in which there were any, and so
 * on. A backup that one rule keeps is kept. So are the newest of all, and those with names.
 *
 * <p>A bad backup does not push out a good one: the rules hold once more for those that have missed no file, and the last one before a loss is kept.
 */
public final class Retention {
    private static final Pattern RULE = Pattern.compile("(\\d{1,6}) +(\\w+)");

    /** Nothing but the newest, and those with names. */
    static final Retention NEWEST = new Retention("the newest", ZoneOffset.UTC);

    private final String text;
    private final ZoneId zone;
    private final List<Rule> rules = new ArrayList<>();

    /** A number of periods, each of which has a name of its own. */
    private record Rule(int count, Function<ZonedDateTime, Object> period) {}

    private Retention(String text, ZoneId zone) {
        this.text = text;
        this.zone = zone;
    }

    /**
     * Reads rules with commas between them.
     *
     * @throws IllegalArgumentException if it has another form
     */
    public static Retention of(String text) {
        return of(text, ZoneId.systemDefault());
    }

    /** The same with hours, days and the like of another zone. */
    public static Retention of(String text, ZoneId zone) {
        Retention retention = new Retention(text, zone);
        for (String each : text.split(",", -1)) {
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
            case "latest" -> time -> new Object();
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
        return new IllegalArgumentException("'" + text
                + "' does not say which backups are kept; allowed: such as 24 hourly, 7 daily, 12 monthly, also latest, weekly"
                + " and yearly");
    }

    /** Those that are kept of the backups of one folder. */
    Set<Backup> kept(List<Backup> oldestFirst) {
        Set<Backup> kept = byRules(oldestFirst);
        kept.addAll(byRules(
                oldestFirst.stream().filter(each -> each.missed().isEmpty()).toList()));
        for (int i = oldestFirst.size() - 1; i > 0 && !rules.isEmpty(); i--) {
            if (isLoss(oldestFirst.get(i - 1), oldestFirst.get(i))) {
                kept.add(oldestFirst.get(i - 1));
                break;
            }
        }
        return kept;
    }

    /** The log of a store has gone back, or more than half of a folder is gone. */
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
        oldestFirst.stream().filter(each -> !each.name().isEmpty()).forEach(kept::add);
        if (!oldestFirst.isEmpty()) {
            kept.add(oldestFirst.get(oldestFirst.size() - 1));
        }
        return kept;
    }

    @Override
    public String toString() {
        return text;
    }
}
