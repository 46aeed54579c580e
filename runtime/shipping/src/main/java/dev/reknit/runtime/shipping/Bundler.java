package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.internal.Parallel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Packs the bytes of one shipment into objects of up to four megabytes, and uploads several at a time. */
final class Bundler {
    /** The size of a bundle. About 30 are on the heap while a store and its backups are shipped and verified. */
    static final int LARGEST = (int) Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 128);

    /** The size below which the last bundle is stored inside the tail instead of as a separate object. */
    private static final int INLINE = 16 << 10;

    private static final int UPLOADS = 4;

    private final ObjectName shipment;
    private final Writer writer;
    private final Map<Content, Extent> uploaded;

    /** The offset of each content in {@code open}, the bundle that is being filled. */
    private final Map<Content, Integer> offsets = new LinkedHashMap<>();

    private final ByteArrayOutputStream open = new ByteArrayOutputStream();
    private final List<Bundle> sealed = new ArrayList<>();
    private Map<Content, Extent> inline = Map.of();
    private int serial;

    /** Identifies the bytes of an extent, so that equal bytes are uploaded once. */
    record Content(int length, long hash) {}

    private record Bundle(String name, byte[] bytes, Map<Content, Extent> extents) {}

    @FunctionalInterface
    interface Writer {
        void write(String object, byte[] bytes) throws IOException;
    }

    /**
     * Begins a shipment.
     *
     * @param uploaded the contents uploaded so far, in a concurrent map that outlives a failed shipment, so that the
     *     next shipment need not upload them again
     */
    Bundler(ObjectName shipment, Map<Content, Extent> uploaded, Writer writer) {
        this.shipment = shipment;
        this.uploaded = uploaded;
        this.writer = writer;
    }

    /** Adds a part of a file, whose extent is known after {@link #finish}. */
    Supplier<Extent> add(byte[] bytes) throws IOException {
        Content content = new Content(bytes.length, Extent.hash(bytes));
        if (!uploaded.containsKey(content) && !offsets.containsKey(content)) {
            if (open.size() + bytes.length > LARGEST) {
                seal(UPLOADS);
            }
            offsets.put(content, open.size());
            open.writeBytes(bytes);
        }
        return () -> Objects.requireNonNull(inline.getOrDefault(content, uploaded.get(content)));
    }

    /** Uploads the rest, and returns the payload if the shipment is a tail. */
    byte[] finish() throws IOException {
        byte[] payload = {};
        if (shipment.isTail() && open.size() < INLINE) {
            Bundle last = take(shipment.toString());
            inline = last.extents;
            payload = last.bytes;
        }
        seal(/* batch= */ 1);
        return payload;
    }

    /** Ends the open bundle, and uploads the sealed ones if there are at least {@code batch}. */
    private void seal(int batch) throws IOException {
        if (open.size() > 0) {
            serial++;
            sealed.add(take(new ObjectName(
                            shipment.cargo(), shipment.token(), shipment.number(), serial + "." + ObjectName.DATA)
                    .toString()));
        }
        if (sealed.size() >= batch) {
            Parallel.map(sealed, UPLOADS, each -> {
                writer.write(each.name, each.bytes);
                uploaded.putAll(each.extents);
                return true;
            });
            sealed.clear();
        }
    }

    private Bundle take(String name) {
        Bundle bundle = new Bundle(name, open.toByteArray(), new HashMap<>());
        offsets.forEach((content, offset) ->
                bundle.extents.put(content, new Extent(name, offset, content.length, content.hash, open.size())));
        offsets.clear();
        open.reset();
        return bundle;
    }
}
