package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.values.FailureReport;
import dev.reknit.workflow.internal.values.Failures;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Gives tests access to the encoding of exceptions. */
public final class FailureCodec {
    private FailureCodec() {}

    /** Records an exception with the classes of one deployment, and restores it with those of another. */
    public static Throwable copy(Throwable failure, ClassLoader writer, ClassLoader reader) {
        byte[] payload = Failures.encode(failure, new Values(writer, Stream.empty()));
        return Failures.decode(payload, 0, new Values(reader, Stream.empty()), null);
    }

    /** Returns all that the record of a step's failure holds, as text. */
    public static String inflated(StoredRecord failure) {
        FailureReport report = FailureReport.in(failure);
        byte[] tree = FailureReport.tree(Values.PLAIN.decodeArray(failure.payload(), Fingerprint.BYTES));
        return report + new String(tree, StandardCharsets.ISO_8859_1);
    }
}
