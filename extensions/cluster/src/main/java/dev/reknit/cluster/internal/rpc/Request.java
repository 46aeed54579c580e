package dev.reknit.cluster.internal.rpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * The requests between members that are not part of Raft. Each is a gRPC method from bytes to bytes on the port of
 * Ratis. The names of the constants are transmitted, and must not change.
 */
public enum Request {
    /** Returns the member's {@code Report}. */
    REPORT,
    /** Returns its {@code LogEnd}. */
    END,
    /** Asks the leader to append a {@code Command}, and returns an {@code Answer}. */
    APPEND,
    /** Asks the leader to admit a voting member. */
    ADMIT,
    /** Asks the leader to admit a non-voting member. */
    LISTEN,
    /** Asks the leader to remove a voting member. */
    REMOVE,
    /** Asks the leader to transfer its leadership. */
    LEAD,
    /** The hashes of its objects at an entry. */
    HASHES,
    /** The state of one object; older releases know no {@link #STATES}. */
    OBJECT,
    /** The states of several objects. */
    STATES,
    /** Its time of day. */
    CLOCK,
    /** The fingerprint of its {@code FormerStore}. */
    FORMER,
    /** Asks it to finish the last erasure. */
    ERASE,
    /** Asks it to copy the states that it cannot compute, because the sender is about to stop. */
    COPY,
    /** Succeeds only if it has the call of an entry, and has not applied it. */
    UNMADE;

    static final String SERVICE = "reknit.Member";

    private final MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name()))
            .build();

    MethodDescriptor<byte[], byte[]> method() {
        return method;
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream instanceof KnownLength ? stream.readNBytes(stream.available()) : stream.readAllBytes();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
