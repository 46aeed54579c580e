package dev.reknit.runtime.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Reads the texts that people write for the runtime, as their editors save them: in UTF-8, or in UTF-16 where the file says so by its
 * mark. What is neither is taken for ISO 8859-1, as Java does with its own property files, if the reader can live with a guess.
 *
 * @hidden Internal; not part of the API.
 */
public final class Texts {
    private static final char MARK = '\uFEFF';

    private Texts() {}

    /**
     * A text, without a byte order mark.
     *
     * @param guessed whether the file is neither UTF-8 nor UTF-16, so that all but ASCII may be something else
     */
    public record Text(String text, boolean guessed) {
        /** Whether part of it may be something else. */
        public boolean isDoubtful(String part) {
            return guessed && part.chars().anyMatch(each -> each > 127);
        }
    }

    /**
     * The text of a file in which each character counts.
     *
     * @throws IOException if it is neither UTF-8 nor marked UTF-16
     */
    public static String decoded(byte[] content) throws IOException {
        Text read = read(content);
        if (read.guessed()) {
            throw new IOException("not UTF-8; save it in that encoding");
        }
        return read.text();
    }

    /**
     * The text of a file.
     *
     * @throws IOException if it has characters of code 0, as UTF-16 without a mark has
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
            return new Text(!text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text, false);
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

    /** Without the blanks at both ends that nobody sees and {@link String#strip} leaves: no-break spaces, as of web pages, and marks. */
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

    private static boolean isInvisible(char letter) {
        return letter > ' ' && (Character.isSpaceChar(letter) || letter == MARK || letter == '\u200B');
    }
}
