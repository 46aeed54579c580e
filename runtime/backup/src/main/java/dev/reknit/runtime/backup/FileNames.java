package dev.reknit.runtime.backup;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts between paths and strings, independently of the locale. A file name on Unix is a sequence of bytes, which
 * the JDK decodes with loss; only the URI of a path preserves the bytes. This class decodes them as UTF-8, and maps
 * each byte that is not valid UTF-8 to a lone surrogate from U+DC80 on.
 */
final class FileNames {
    private static final int ESCAPE = 0xDC00;
    private static final int ASCII = 0x80;
    /** Whether file names are sequences of bytes, as on Unix. */
    private static final boolean BYTES = File.separatorChar == '/';

    /** Nothing exists below this path, so {@link Path#toUri} appends no slash and touches no mount. */
    private static final String NOWHERE = "/dev/null/";

    private FileNames() {}

    static String text(Path path) {
        String text = path.toString();
        if (isExact(text)) {
            return text;
        }
        String raw = Path.of("/dev/null")
                .resolve(path.subpath(0, path.getNameCount()))
                .toUri()
                .getRawPath();
        String bytes =
                URLDecoder.decode(raw.substring(NOWHERE.length()).replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return (path.isAbsolute() ? "/" : "") + decode(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    static Path path(String text) {
        if (isExact(text)) {
            return Path.of(text);
        }
        Path path = text.startsWith("/") ? Path.of("/") : Path.of("");
        for (String name : text.split("/", -1)) {
            String escaped = HexFormat.of().withPrefix("%").formatHex(encode(name));
            path = name.isEmpty()
                    ? path
                    : path.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
        }
        return path;
    }

    /** Returns the path from a folder to a file in it, with slashes. */
    static String between(Path folder, Path file) {
        return text(folder.relativize(file)).replace(File.separatorChar, '/');
    }

    /** Returns whether the JDK's conversion of a name is certain to be lossless. A question mark may be a lost byte. */
    private static boolean isExact(String text) {
        for (int i = 0; BYTES && i < text.length(); i++) {
            if (text.charAt(i) >= ASCII || text.charAt(i) == '?') {
                return false;
            }
        }
        return true;
    }

    static byte[] encode(String text) {
        if (BYTES && isExact(text)) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.codePoints().forEach(each -> {
            if (each >= ESCAPE + ASCII && each <= ESCAPE + 0xFF) {
                bytes.write(each);
            } else {
                bytes.writeBytes(Character.toString(each).getBytes(StandardCharsets.UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    static String decode(byte[] bytes) {
        String lossy = new String(bytes, StandardCharsets.UTF_8);
        if (lossy.indexOf(0xFFFD) < 0) {
            return lossy;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE + Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    static String last(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    static String join(String folder, String name) {
        return folder.isEmpty() || name.isEmpty() ? folder + name : folder + "/" + name;
    }

    /** Returns whether a path is the given folder, or lies within it. */
    static boolean isWithin(String path, String folder) {
        return folder.isEmpty() || path.equals(folder) || path.startsWith(folder + "/");
    }

    /** Normalizes a path within a backup as a user wrote it. */
    static String normalized(String path) {
        return text(path(path).normalize()).replace(File.separatorChar, '/');
    }
}
