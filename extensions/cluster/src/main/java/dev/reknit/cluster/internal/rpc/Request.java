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
    /** Returns the member's {@code LogEnd}. */
    END,
    /**
     * Asks the leader to append a {@code Command}, and to propose the outcomes of its calls. Returns a {@code Committed}
     * and an {@code Answer}.
     */
    SUBMIT,
    /** Returns the member's {@code Committed}. */
    COMMITTED,
    /** Asks the leader to admit a voting member. */
    ADMIT,
    /** Asks the leader to admit a non-voting member. */
    LISTEN,
    /** Asks the leader to remove a voting member. */
    REMOVE,
    /** Asks the leader to transfer its leadership. */
    LEAD,
    /** Returns the hashes of the member's objects at an entry. */
    HASHES,
    /** Returns the states of several objects. */
    STATES,
    /** Returns the member's time of day. */
    CLOCK,
    /** Returns the fingerprint of the member's {@code FormerStore}. */
    FORMER,
    /** Asks the member to finish the last erasure. */
    ERASE,
    /** Asks the member to copy the states that it cannot compute, because the sender is about to stop. */
    COPY,
    /** Succeeds only if the member may decide a call that the sender cannot read completely. */
    DECIDES,
    /** Succeeds only if the member has the call of an entry, and has not applied that call. */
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
