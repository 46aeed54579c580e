package dev.reknit.runtime.journal;

import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournaledMethod;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments in a {@link CommitRecord}. They can be read without any other record.
 *
 * @param classes the descriptions of their classes
 * @param values the arguments in their order, then the objects that they refer to
 * @hidden Internal; not part of the API.
 */
public record StoredArguments(DeclaredMethod method, ByteBuffer classes, ByteBuffer values) {
    /** Returns the arguments stored in a record; null if it has none. */
    public static @Nullable StoredArguments of(CommitRecord record) {
        ByteBuffer from = record.arguments().duplicate();
        if (!from.hasRemaining()) {
            return null;
        }
        // The first line is the signature; each further line is the name of a parameter.
        List<String> lines = StandardCharsets.UTF_8
                .decode(CommitRecord.block(from))
                .toString()
                .lines()
                .toList();
        DeclaredMethod method =
                new DeclaredMethod(record.method(), /* version= */ 0, lines.get(0), lines.subList(1, lines.size()));
        return new StoredArguments(method, CommitRecord.block(from), from);
    }

    /** Encodes the arguments that were put into {@code values}. */
    public static byte[] encode(JournaledMethod method, ClassTable classes, CallEncoding values) {
        int length = values.end((object, number) -> false); // Writes every object in full, even a part of the state.
        StringBuilder lines = new StringBuilder(method.signature());
        for (var each : method.method().getParameters()) {
            lines.append('\n').append(each.getName());
        }
        byte[] shape = lines.toString().getBytes(StandardCharsets.UTF_8);
        byte[] described = classes.describe(0);
        ByteBuffer to = ByteBuffer.allocate(2 * CommitRecord.NUMBER_BYTES + shape.length + described.length + length);
        for (byte[] each : List.of(shape, described)) {
            CommitRecord.putNumber(to, each.length);
            to.put(each);
        }
        to.put(values.bytes(), 0, length);
        return Arrays.copyOf(to.array(), to.position());
    }
}
