package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.CallEncoding;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Stores a trace context with the encoded arguments of a run, or with the value of a message. The context is a
 * {@linkplain CallEncoding#note note} of that value. So it is encrypted, copied and deleted with the value, and a
 * process that does not trace, or runs an earlier release, reads the value as usual.
 */
public final class TraceContexts {
    // The beginnings of the last line of a note, if the starter or sender has a tenant.
    private static final String TENANT = "\ntenant: ";
    private static final String TENANT_CLASS = "\ntenant-class: ";

    private TraceContexts() {}

    /** Like {@link #add}, for the arguments of a run. Also notes the class that declares the current tenant. */
    public static byte[] addToStart(byte[] arguments, String context) {
        return add(
                arguments, Contexts.tenant().isEmpty() ? context : context + TENANT_CLASS + Tenants.declaringClass());
    }

    /** Like {@link #add}, for the value of a message. Also notes the current tenant. */
    public static byte[] addToMessage(byte[] value, String context) {
        String tenant = Contexts.tenant();
        return add(value, tenant.isEmpty() ? context : context + TENANT + tenant);
    }

    /** Returns the tenant that has sent a message; empty for none. */
    public static String senderIn(byte[] payload, int from) {
        String[] parts = note(payload, from).split(TENANT, -1);
        return parts.length > 1 ? parts[1] : "";
    }

    /** Returns the class that has declared the tenant of a run; empty if the run has none. */
    public static String tenantClassIn(byte[] start) {
        String[] parts = note(start, 0).split(TENANT_CLASS, -1);
        return parts.length > 1 ? parts[1] : "";
    }

    /** Returns an encoded value, which is not null, with a context. An empty context leaves the bytes as they are. */
    public static byte[] add(byte[] value, String context) {
        if (context.isEmpty()) {
            return value;
        }
        byte[] note = CallEncoding.note(context);
        return ByteBuffer.allocate(value.length + note.length)
                .put(value)
                .put(note)
                .array();
    }

    /** Returns the context of the value that begins at an offset of a payload; empty if it has none. */
    public static String in(byte[] payload, int from) {
        return note(payload, from).split(TENANT + "|" + TENANT_CLASS, -1)[0];
    }

    private static String note(byte[] payload, int from) {
        try {
            int valueOffset = from + Integer.BYTES + ByteBuffer.wrap(payload).getInt(from);
            CallDecoding decoding = new CallDecoding(StateTypes.of(null, List.of()));
            decoding.classes(Arrays.copyOfRange(payload, from + Integer.BYTES, valueOffset));
            return decoding.note(payload, valueOffset, Values.VALUE);
        } catch (RuntimeException nullOrUnreadable) {
            return ""; // The code that needs the value reports a failure.
        }
    }
}
