package dev.reknit.cli.inspect;

import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.store.Snapshot;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;

/** One stored checkpoint of an object. */
public record Checkpoint(Snapshot snapshot, CheckpointHeader header) {
    private static final DateTimeFormatter WRITTEN =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    public long number() {
        return snapshot.number();
    }

    public long position() {
        return snapshot.position();
    }

    /** Returns the time of writing, in a fixed-width format with milliseconds that {@code --at} accepts. */
    public String written() {
        return text(snapshot.created());
    }

    /** Formats a time like {@link #written}. */
    public static String text(Instant time) {
        return WRITTEN.format(time);
    }

    public String kind() {
        return header.base() == 0 ? "full" : "on " + header.base();
    }

    public Map<String, Object> asMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("number", number());
        map.put("written", written());
        map.put("position", position());
        map.put("bytes", snapshot().bytes());
        map.put("base", header().base());
        return map;
    }
}
