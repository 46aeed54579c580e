package dev.reknit.cli.inspect;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.store.Snapshot;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;

/** One checkpoint of an object, as its store has it. */
public record Checkpoint(Snapshot snapshot, CheckpointHeader header) {
    private static final DateTimeFormatter WRITTEN =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    public long number() {
        return snapshot.number();
    }

    public long position() {
        return snapshot.position();
    }

    /** When it was written: always as long, to the millisecond, so that {@code --at} takes it back. */
    public String written() {
        return text(snapshot.created());
    }

    /** A time in that form. */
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
