package dev.reknit.runtime.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects localized numbers: those with a decimal comma, or with a point, space or apostrophe between thousands.
 *
 * @hidden Internal; not part of the API.
 */
public final class Numerals {
    private static final Pattern THOUSANDS = Pattern.compile("([+-]?[1-9]\\d{0,2}(?:\\.\\d{3})+) ?(ns|us|µs|ms|)");
    private static final Pattern GROUPS = Pattern.compile("([+-]?[1-9]\\d{0,2}(?:[,'’ ]\\d{3})+)( ?\\p{L}*)");
    private static final Pattern DECIMAL_COMMA = Pattern.compile("([+-]?\\d+),(\\d+)( ?\\p{L}*)");

    private Numerals() {}

    /** Replaces no-break spaces with plain ones, and trims the text. */
    static String plain(String text) {
        return text.replace('\u00A0', ' ')
                .replace('\u202F', ' ')
                .replace('\u2009', ' ')
                .strip();
    }

    /**
     * Rejects an integer with a point before three digits, since the point may be a thousands separator.
     *
     * @throws DoubtfulValueException if the text is such a number
     */
    static void refuseThousands(String text) {
        Matcher thousands = THOUSANDS.matcher(text);
        if (thousands.matches()) {
            String number = thousands.group(1);
            String unit = thousands.group(2);
            String decimal = number.replaceAll("\\.?0+$", "");
            boolean possible =
                    number.indexOf('.') == number.lastIndexOf('.') && (!unit.isEmpty() || decimal.indexOf('.') < 0);
            String thousand = number.replace(".", "") + unit;
            throw new DoubtfulValueException(
                    "may mean " + thousand + "; write " + (possible ? decimal + unit + " or " : "") + thousand);
        }
    }

    /** Suggests how to write a localized number; empty if the text is not a localized number. */
    public static String meant(String text) {
        Matcher groups = GROUPS.matcher(text);
        if (groups.matches()) {
            return "; write " + groups.group(1).replaceAll("[,'’ ]", "") + groups.group(2);
        }
        Matcher decimals = DECIMAL_COMMA.matcher(text);
        return decimals.matches() ? "; write " + decimals.group(1) + "." + decimals.group(2) + decimals.group(3) : "";
    }
}
