package dev.reknit.cluster.internal.rpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/** What members ask each other beside Raft. Each is a method of a service of gRPC, on the port of Ratis, from bytes to bytes. */
public enum Request {
    /** How a member stands: a {@code Report}. */
    REPORT,
    /** How far its log goes: a {@code LogEnd}. */
    END,
    /** The leader is to append a {@code Command}: an {@code Answer}. */
    APPEND,
    /** The leader is to admit a member. */
    ADMIT,
    /** Asks the leader to admit a non-voting member. */
    LISTEN,
    /** The leader is to take one out. */
    REMOVE,
    /** The leader is to let another one lead. */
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
    /** It is to finish the last {@code Erasure}. */
    ERASE,
    /** It is to copy the states that it cannot compute, because the sender is about to stop. */
    COPY,
    /** Refused unless it has the call of an entry, and has not made it. */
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
