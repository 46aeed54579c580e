package dev.reknit.cli.text;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.view.Json;
import java.lang.Character.UnicodeScript;
import java.util.EnumSet;
import java.util.Set;

/** Formats text for a terminal. The text may be untrusted, so control characters are escaped. */
public final class Texts {
    private static final Set<UnicodeScript> WIDE =
            EnumSet.of(UnicodeScript.HAN, UnicodeScript.HANGUL, UnicodeScript.HIRAGANA, UnicodeScript.KATAKANA);
    private static final int FIRST_PICTURE = 0x1F300;
    private static final int LAST_PICTURE = 0x1FAFF;

    private Texts() {}

    /** Returns text as a quoted JSON string. */
    public static String quoted(String text) {
        return Json.of(text);
    }

    /** Returns the label of an object, such as {@code OrderBook "main"}. */
    public static String object(Identity identity) {
        String key = identity.key();
        return plain(identity.name()) + (key == null ? "" : " " + quoted(key));
    }

    /** Replaces control characters with Unicode escapes. */
    public static String plain(String text) {
        if (text.chars().noneMatch(Character::isISOControl)) {
            return text;
        }
        StringBuilder plain = new StringBuilder();
        text.chars().forEach(each -> {
            if (Character.isISOControl(each)) {
                plain.append("\\u%04x".formatted(each));
            } else {
                plain.append((char) each);
            }
        });
        return plain.toString();
    }

    /** Quotes text as a shell argument, if necessary. */
    public static String argument(String text) {
        return OperatingSystem.shellArgument(plain(text));
    }

    /** Truncates text to a number of terminal columns, and appends an ellipsis if it was longer. */
    public static String cut(String text, int columns) {
        if (columns(text) <= columns) {
            return text;
        }
        StringBuilder cut = new StringBuilder();
        text.codePoints()
                .takeWhile(each -> columns(cut.toString()) + columns(each) < columns)
                .forEach(cut::appendCodePoint);
        return cut.append('…').toString();
    }

    /** Returns the width of text in terminal columns. */
    public static int columns(String text) {
        return text.codePoints().map(Texts::columns).sum();
    }

    private static int columns(int letter) {
        int type = Character.getType(letter);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK || type == Character.FORMAT) {
            return 0;
        }
        boolean isWide = WIDE.contains(UnicodeScript.of(letter)) || letter >= FIRST_PICTURE && letter <= LAST_PICTURE;
        return isWide ? 2 : 1;
    }

    /** Formats a size in B, KiB or MiB, rounded down. */
    public static String size(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " B";
        }
        return bytes < 1 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }
}
