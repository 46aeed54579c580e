package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.state.Digest;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Hashes the class file of a class, and those of all classes that it names, transitively. The platform and Reknit's
 * runtime are left out. Loads no class, and reads the files once per class. Thread-safe.
 */
final class CodeHash {
    private static final List<String> OMITTED = List.of("java/", "jdk/", "sun/", "dev/reknit/runtime/");

    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;

    /** The length of a constant by its tag (JVMS 4.4); 0 for the others. */
    private static final int[] LENGTHS = {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static final ClassValue<Long> HASHES = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            return compute(type);
        }
    };

    private CodeHash() {}

    static long of(Class<?> type) {
        return HASHES.get(type);
    }

    private static long compute(Class<?> type) {
        ClassLoader loader = Objects.requireNonNullElse(type.getClassLoader(), ClassLoader.getSystemClassLoader());
        Deque<String> open = new ArrayDeque<>(List.of(type.getName().replace('.', '/')));
        Set<String> seen = new HashSet<>(open);
        long hash = 0;
        while (!open.isEmpty()) {
            String name = open.remove();
            hash = Digest.mix(hash, name.hashCode());
            try (InputStream from = loader.getResourceAsStream(name + ".class")) {
                if (from != null) {
                    byte[] file = from.readAllBytes();
                    CRC32C checksum = new CRC32C();
                    checksum.update(file);
                    hash = Digest.mix(hash, checksum.getValue());
                    namedClasses(file).stream()
                            .filter(each -> OMITTED.stream().noneMatch(each::startsWith) && seen.add(each))
                            .forEach(open::add);
                }
            } catch (IOException unreadable) {
                hash = Digest.mix(hash, System.nanoTime()); // Unknown code counts as different code.
            }
        }
        return hash;
    }

    private static List<String> namedClasses(byte[] file) throws IOException {
        DataInputStream from = new DataInputStream(new ByteArrayInputStream(file));
        from.skipNBytes(HEADER_BYTES);
        String[] texts = new String[from.readUnsignedShort()];
        List<Integer> classes = new ArrayList<>();
        for (int index = 1; index < texts.length; index++) {
            int tag = from.readUnsignedByte();
            if (tag == UTF8) {
                texts[index] = from.readUTF();
            } else if (tag == CLASS) {
                classes.add(from.readUnsignedShort());
            } else if (tag < LENGTHS.length && LENGTHS[tag] > 0) {
                from.skipNBytes(LENGTHS[tag]);
                index += tag == LONG || tag == DOUBLE ? 1 : 0;
            } else {
                throw new IOException("unknown constant of kind " + tag);
            }
        }
        return classes.stream()
                .map(each -> texts[each])
                .filter(each -> !each.startsWith("["))
                .toList();
    }
}
