package dev.reknit.cli;

import java.io.Console;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads arguments and writes output in UTF-8, regardless of the locale. In the C locale, as under cron, systemd and
 * many containers, Java would replace each non-ASCII character with a question mark.
 */
public final class Encoding {
    /** On Linux, the raw arguments of this process, each terminated by a zero byte. */
    private static final Path GIVEN = Path.of("/proc/self/cmdline");

    private Encoding() {}

    /** Returns a writer for text output. A Windows console keeps its own encoding. */
    static PrintWriter writer(OutputStream to) {
        Console console = System.console();
        boolean isOfWindows = System.getProperty("os.name", "").startsWith("Windows");
        Charset charset = isOfWindows && console != null ? console.charset() : StandardCharsets.UTF_8;
        return new PrintWriter(new OutputStreamWriter(to, charset), true);
    }

    /** Returns the arguments decoded as UTF-8, if the system exposes their raw bytes. */
    static String[] arguments(String... read) {
        if (Arrays.stream(read).allMatch(Encoding::isAscii) || !Files.isReadable(GIVEN)) {
            return read;
        }
        try {
            return restored(read, Files.readAllBytes(GIVEN));
        } catch (IOException e) {
            return read;
        }
    }

    /**
     * Returns whether an argument is certainly ASCII. A question mark may replace a character that the JVM could not
     * decode.
     */
    private static boolean isAscii(String argument) {
        return argument.chars().allMatch(each -> each < 0x80 && each != '?');
    }

    /**
     * Replaces the arguments that the JVM decoded with the last raw arguments of the process, if those are valid UTF-8.
     *
     * @param given the raw arguments, each terminated by a zero byte; the JVM's own options come first
     */
    public static String[] restored(String[] read, byte[] given) {
        List<String> all = new ArrayList<>();
        int begin = 0;
        for (int i = 0; i < given.length; i++) {
            if (given[i] == 0) {
                all.add(decoded(ByteBuffer.wrap(given, begin, i - begin)));
                begin = i + 1;
            }
        }
        if (all.size() <= read.length) {
            return read;
        }
        List<String> last = all.subList(all.size() - read.length, all.size());
        String[] restored = read.clone();
        for (int i = 0; i < read.length; i++) {
            if (ascii(last.get(i)).equals(ascii(read[i]))) {
                restored[i] = last.get(i);
            }
        }
        return restored;
    }

    /** Decodes UTF-8. Returns an empty string for invalid input. */
    private static String decoded(ByteBuffer text) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(text).toString();
        } catch (CharacterCodingException other) {
            return "";
        }
    }

    /**
     * Returns a text without its non-ASCII characters and question marks, which leaves the characters that every
     * decoding preserves.
     */
    private static String ascii(String text) {
        return text.replaceAll("[^\\x00-\\x7f]|\\?", "");
    }
}
