package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A point in the history of a store: a journal position, or a time. A time spans its precision: a date is the whole
 * day, and {@code 21:00} the whole minute.
 *
 * @param begin the first instant of the time; {@link Instant#MAX} for a position
 * @param end the last instant of the time
 * @param position the position; {@link Long#MAX_VALUE} for a time
 * @param text the text for messages, with the zone
 * @param isLocal whether the user gave no zone, so that the local one was assumed
 */
public record PointInTime(Instant begin, Instant end, long position, String text, boolean isLocal) {
    /** Later than every record. */
    public static final PointInTime NEWEST =
            new PointInTime(Instant.MAX, Instant.MAX, Long.MAX_VALUE, "the end", false);

    public static PointInTime of(long position) {
        return new PointInTime(Instant.MAX, Instant.MAX, position, "position " + position, false);
    }

    private boolean isTime() {
        return position == Long.MAX_VALUE;
    }

    /** Returns the first instant of the time. A restore to 21:00 must not include what happened at 21:00:30. */
    public PointInTime instant() {
        return new PointInTime(begin, begin, position, text, isLocal);
    }

    public boolean isAtOrAfter(Snapshot snapshot) {
        return isAtOrAfter(snapshot.created(), snapshot.position());
    }

    public boolean isAtOrAfter(Instant otherTime, long otherPosition) {
        return !otherTime.isAfter(end) && otherPosition <= position;
    }

    /**
     * Returns whether this point is not after an event. Compares the time or the position, whichever this point has.
     */
    boolean isAtOrBefore(Instant otherTime, long otherPosition) {
        return isTime() ? !otherTime.isBefore(begin) : otherPosition >= position;
    }

    /** Rejects a position beyond the end of the store, such as a year that was meant as a date. */
    void check(Store store) {
        long last =
                store.snapshots().stream().mapToLong(Snapshot::position).max().orElse(0);
        last = Math.max(last, store.durable());
        if (!isTime() && position > last) {
            throw new CannotException("There is no position " + position + " yet: the journal ends at " + last
                    + ". A time is written as 2026-11-21T21:00, a date as 2026-11-21.");
        }
    }

    @Override
    public String toString() {
        return text;
    }

    /**
     * Reads {@code 1204}, {@code 2026-11-21}, {@code 2026-11-21 21:00} and {@code 2026-11-21T21:00:00.000Z}; without an
     * offset, a time is local.
     */
    public static final class Converter implements ITypeConverter<PointInTime> {
        private static final Pattern TIME = Pattern.compile("(\\d{4}-\\d{2}-\\d{2})"
                + "(?:[T ](\\d{2}:\\d{2})(?:(:\\d{2})(?:[.,](\\d{1,9}))?)? ?(Z|[+-]\\d{2}(?::?\\d{2})?)?)?");

        private final ZoneId local;

        /** Called by picocli. */
        public Converter() {
            this(ZoneId.systemDefault());
        }

        public Converter(ZoneId local) {
            this.local = local;
        }

        @Override
        public PointInTime convert(String text) {
            if (text.matches("\\d{1,18}")) {
                return of(Long.parseLong(text));
            }
            Matcher time = TIME.matcher(text.strip());
            try {
                if (time.matches()) {
                    return time(time);
                }
            } catch (DateTimeException noSuchTime) {
                throw new TypeConversionException("'" + text + "' is not a valid time: " + noSuchTime.getMessage());
            }
            throw new TypeConversionException(
                    "'" + text
                            + "' is neither a position nor a time such as 2026-11-21T21:00:00.000Z, 2026-11-21 21:00 or 2026-11-21");
        }

        private PointInTime time(Matcher parts) {
            ZoneId zone = parts.group(5) == null ? local : ZoneOffset.of(parts.group(5));
            LocalDate date = LocalDate.parse(parts.group(1));
            if (parts.group(2) == null) {
                ZonedDateTime begin = date.atStartOfDay(zone);
                return moment(begin, date.plusDays(1).atStartOfDay(zone).toInstant(), DateTimeFormatter.ISO_LOCAL_DATE);
            }
            String fraction = parts.group(4);
            String seconds = parts.group(3) == null ? ":00" : parts.group(3);
            LocalTime clock = LocalTime.parse(parts.group(2) + seconds + (fraction == null ? "" : "." + fraction));
            ZonedDateTime begin = LocalDateTime.of(date, clock).atZone(zone);
            long nanos = parts.group(3) == null ? 60_000_000_000L : 1_000_000_000L;
            for (int i = 0; fraction != null && i < fraction.length(); i++) {
                nanos /= 10;
            }
            return moment(begin, begin.toInstant().plusNanos(nanos), DateTimeFormatter.ISO_OFFSET_DATE_TIME);
        }

        private static PointInTime moment(ZonedDateTime begin, Instant behind, DateTimeFormatter form) {
            boolean isLocal = !(begin.getZone() instanceof ZoneOffset);
            String zone = isLocal ? " (" + begin.getZone() + ")" : "";
            return new PointInTime(
                    begin.toInstant(), behind.minusNanos(1), Long.MAX_VALUE, form.format(begin) + zone, isLocal);
        }
    }
}
