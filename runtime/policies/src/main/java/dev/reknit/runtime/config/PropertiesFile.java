package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the format of {@link java.util.Properties#load(java.io.Reader)}, and unlike that method keeps the line of each
 * key. {@link Texts} detects the encoding.
 *
 * <p>As in that format, a <i>natural line</i> ends at a line break, and a <i>logical line</i> joins the natural lines
 * that a trailing backslash continues. Each logical line is split into key and value, and only then are escapes
 * resolved.
 *
 * @hidden Internal; not part of the API.
 */
public final class PropertiesFile {
    private final String name;
    private final Texts.Text decoded;
    private final String text;
    private final List<Setting> settings = new ArrayList<>();

    /** The settings that may have been misread; see {@link #doubt}. */
    private final List<String> doubts = new ArrayList<>();

    private int position;
    private int line = 1;

    private PropertiesFile(String name, Texts.Text decoded) {
        this.name = name;
        this.decoded = decoded;
        this.text = decoded.text();
    }

    /**
     * Parses a file.
     *
     * @throws IOException if its encoding is unknown, or an escape is malformed; the message then names the line
     */
    public static PropertiesFile read(String name, byte[] content) throws IOException {
        PropertiesFile file = new PropertiesFile(name, Texts.read(content));
        while (file.position < file.text.length()) {
            file.readLogicalLine();
        }
        return file;
    }

    /** Returns the settings in file order, each with {@code name:line} as its origin. */
    public List<Setting> settings() {
        return settings;
    }

    /** Returns the settings of a file on the class path, without its declarations for the weaver. */
    public List<Setting> withoutDeclarations() {
        List<Setting> others = new ArrayList<>();
        for (Setting each : settings) {
            if (!SourceProbe.isDeclaration(each.key())) {
                others.add(each);
            }
        }
        return others;
    }

    /** Describes the text that may have been misread because the encoding was guessed; empty if there is none. */
    public String doubt() {
        return doubts.isEmpty()
                ? ""
                : "not UTF-8, and read as ISO 8859-1: " + String.join(", ", doubts) + "; save it in UTF-8";
    }

    private void readLogicalLine() throws IOException {
        int firstLine = line;
        StringBuilder logical = new StringBuilder();
        boolean continues = true;
        while (continues) {
            skipBlanks();
            if (logical.isEmpty()) {
                firstLine = line;
                skipComment();
            }
            continues = readNaturalLine(logical);
            skipLineBreak();
        }
        if (!Texts.trimmed(logical.toString()).isEmpty()) {
            Setting setting = setting(logical, firstLine);
            settings.add(setting);
            if (decoded.isDoubtful(logical.toString())) {
                doubts.add(setting.toString());
            }
        }
    }

    private void skipComment() {
        if (!isAtEnd() && (peek() == '#' || peek() == '!')) {
            while (!isAtEnd() && !isLineEnd()) {
                position++;
            }
        }
    }

    /** Reads to the end of the line, and returns whether the next one continues it. */
    private boolean readNaturalLine(StringBuilder into) {
        while (!isAtEnd() && !isLineEnd()) {
            char next = text.charAt(position++);
            if (next == '\\' && (isAtEnd() || isLineEnd())) {
                return !isAtEnd();
            }
            into.append(next);
            if (next == '\\') {
                into.append(text.charAt(position++));
            }
        }
        return false;
    }

    private void skipLineBreak() {
        if (!isAtEnd()) {
            position += text.startsWith("\r\n", position) ? 2 : 1;
            line++;
        }
    }

    private void skipBlanks() {
        while (!isAtEnd() && isBlank(peek())) {
            position++;
        }
    }

    private boolean isAtEnd() {
        return position >= text.length();
    }

    private char peek() {
        return text.charAt(position);
    }

    private boolean isLineEnd() {
        return peek() == '\n' || peek() == '\r';
    }

    private static boolean isBlank(char letter) {
        return letter == ' ' || letter == '\t' || letter == '\f';
    }

    private static boolean isSeparator(char letter) {
        return letter == '=' || letter == ':';
    }

    private Setting setting(CharSequence logical, int firstLine) throws IOException {
        int length = logical.length();
        int end = 0;
        while (end < length && !isBlank(logical.charAt(end)) && !isSeparator(logical.charAt(end))) {
            end += logical.charAt(end) == '\\' ? 2 : 1;
        }
        int value = afterBlanks(logical, end);
        if (value < length && isSeparator(logical.charAt(value))) {
            value = afterBlanks(logical, value + 1);
        }
        String key = unescaped(logical.subSequence(0, end), firstLine);
        String escaped = logical.subSequence(value, length).toString();
        boolean hasEscapedPath = escaped.indexOf('\\') >= 0 && LocationKeys.hasPath(Texts.trimmed(key));
        return new Setting(
                key,
                unescaped(hasEscapedPath ? markLostBackslashes(escaped) : escaped, firstLine),
                name + ":" + firstLine);
    }

    /**
     * Inserts a marker at each backslash that is not a valid escape, and so was probably meant as a path separator. The
     * path is then rejected instead of misread.
     */
    private static String markLostBackslashes(String path) {
        // Group 1 matches only after a backslash that is not expected in a path. A "u" without four digits loses its
        // backslash, because it would fail as a malformed escape.
        return Pattern.compile("\\\\(?:[\\\\/ :=#!\"']|u\\p{XDigit}{4}|(.))")
                .matcher(path)
                .replaceAll(escape -> escape.group(1) == null
                        ? "$0"
                        : LocationKeys.LOST_BACKSLASH + (escape.group(1).equals("u") ? "u" : "$0"));
    }

    private static int afterBlanks(CharSequence logical, int from) {
        int next = from;
        while (next < logical.length() && isBlank(logical.charAt(next))) {
            next++;
        }
        return next;
    }

    private static String unescaped(CharSequence escaped, int line) throws IOException {
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < escaped.length(); i++) {
            char letter = escaped.charAt(i);
            if (letter == '\\') {
                i++;
                letter = escaped.charAt(i);
                if (letter == 'u') {
                    plain.append(unicode(escaped, i + 1, line));
                    i += 4;
                    continue;
                }
                letter = control(letter);
            }
            plain.append(letter);
        }
        return plain.toString();
    }

    private static char control(char escape) {
        return switch (escape) {
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 'f' -> '\f';
            default -> escape;
        };
    }

    private static char unicode(CharSequence escaped, int from, int line) throws IOException {
        String digits =
                escaped.subSequence(from, Math.min(from + 4, escaped.length())).toString();
        if (!digits.matches("[0-9a-fA-F]{4}")) {
            throw new IOException("line " + line + ": malformed escape \\u" + digits
                    + "; allowed: four hexadecimal digits after \\u");
        }
        return (char) Integer.parseInt(digits, 16);
    }
}
