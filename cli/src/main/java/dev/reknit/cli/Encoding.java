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
 * Texts on their way in and out, in UTF-8 whatever the locale says: where it is C, as in cron, systemd and many containers, Java writes and reads
 * a question mark for each letter beyond ASCII.
 */
public final class Encoding {
    /** On Linux, the arguments of this process as they were given, each with a 0 behind it. */
    private static final Path GIVEN = Path.of("/proc/self/cmdline");

    private Encoding() {}

    /** Writes texts. A console of Windows has an encoding of its own. */
    static PrintWriter writer(OutputStream to) {
        Console console = System.console();
        boolean isOfWindows = System.getProperty("os.name", "").startsWith("Windows");
        Charset charset = isOfWindows && console != null ? console.charset() : StandardCharsets.UTF_8;
        return new PrintWriter(new OutputStreamWriter(to, charset), true);
    }

    /** The arguments of this program as they were meant, as far as the system tells. */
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

    /** A question mark may stand for a letter that was lost. */
    private static boolean isAscii(String argument) {
        return argument.chars().allMatch(each -> each < 0x80 && each != '?');
    }

    /**
     * Puts the last of the arguments that a process was given in the place of those that its JVM read, if they are in UTF-8.
     *
     * @param given each with a 0 behind it; those of the JVM come first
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

    /** Empty if it is not UTF-8. */
    private static String decoded(ByteBuffer text) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(text).toString();
        } catch (CharacterCodingException other) {
            return "";
        }
    }

    /** What is the same however it was read. */
    private static String ascii(String text) {
        return text.replaceAll("[^\\x00-\\x7f]|\\?", "");
    }
}
