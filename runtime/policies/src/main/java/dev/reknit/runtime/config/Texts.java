package dev.reknit.runtime.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes hand-written files: as UTF-8, or as UTF-16 if they have a byte order mark. Where the caller accepts a guess,
 * any other file is read as ISO 8859-1, like Java's own property files.
 *
 * @hidden Internal; not part of the API.
 */
public final class Texts {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private Texts() {}

    /**
     * A decoded text, without a byte order mark.
     *
     * @param guessed whether the file is neither UTF-8 nor UTF-16, so that characters beyond ASCII may be wrong
     */
    public record Text(String text, boolean guessed) {
        /** Returns whether a part of the text may have been misread. */
        public boolean isDoubtful(String part) {
            return guessed && part.chars().anyMatch(each -> each > 127);
        }
    }

    /**
     * Decodes a file without guessing.
     *
     * @throws IOException if it is neither UTF-8 nor UTF-16 with a byte order mark
     */
    public static String decoded(byte[] content) throws IOException {
        Text read = read(content);
        if (read.guessed()) {
            throw new IOException("not UTF-8; save it in that encoding");
        }
        return read.text();
    }

    /**
     * Decodes a file, guessing if necessary.
     *
     * @throws IOException if it has NUL characters, as UTF-16 without a byte order mark does
     */
    public static Text read(byte[] content) throws IOException {
        Text read = decode(content);
        if (read.text().indexOf(0) >= 0) {
            throw new IOException("not UTF-8, since it contains NUL characters; save it in that encoding");
        }
        return read;
    }

    private static Text decode(byte[] content) {
        try {
            String text = encoding(content)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
            return new Text(!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text, false);
        } catch (CharacterCodingException malformed) {
            return new Text(new String(content, StandardCharsets.ISO_8859_1), true);
        }
    }

    private static Charset encoding(byte[] content) {
        int first = content.length < 2 ? 0 : (content[0] & 0xff) << 8 | content[1] & 0xff;
        return switch (first) {
            case 0xfeff -> StandardCharsets.UTF_16BE;
            case 0xfffe -> StandardCharsets.UTF_16LE;
            default -> StandardCharsets.UTF_8;
        };
    }

    /** Trims a text, including the no-break spaces and byte order marks that {@link String#strip} leaves. */
    static String trimmed(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isInvisible(text.charAt(from))) {
            from++;
        }
        while (from < to && isInvisible(text.charAt(to - 1))) {
            to--;
        }
        String inner = text.substring(from, to);
        return inner.length() == text.length() ? text : trimmed(inner.strip());
    }

    /** Returns the number of ASCII digits with which a text begins, up to the nine that always fit into an int. */
    static int digits(String text) {
        int count = 0;
        while (count < Math.min(text.length(), 9) && text.charAt(count) >= '0' && text.charAt(count) <= '9') {
            count++;
        }
        return count;
    }

    private static boolean isInvisible(char letter) {
        return letter > ' ' && (Character.isSpaceChar(letter) || letter == BYTE_ORDER_MARK || letter == '\u200B');
    }
}
