package dev.reknit.cli.render;

import dev.reknit.cli.inspect.LogEvent;
import dev.reknit.cli.state.StateJson;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts journal events to maps for {@link Json}. */
public final class LogJson {
    private LogJson() {}

    public static Map<String, @Nullable Object> of(LogEvent event) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("position", event.position());
        if (event instanceof LogEvent.Run run) {
            map.put("type", run.began() ? "began" : "ended");
            map.put("failures", run.failures());
            map.put("runMillis", run.millis());
            return map;
        }
        if (event instanceof LogEvent.Transaction transaction) {
            map.put("type", "atomic");
            map.put(
                    "time",
                    Instant.ofEpochMilli(transaction.transaction().millis()).toString());
            map.put("method", transaction.transaction().method());
            map.put("state", transaction.transaction().kind().name().toLowerCase(Locale.ROOT));
            map.put("stores", transaction.transaction().stores());
            map.put(
                    "objects",
                    transaction.objects().stream().map(LogJson::object).toList());
            return map;
        }
        if (event instanceof LogEvent.Commit commit) {
            map.put("type", "commit");
            map.put("time", commit.time().toString());
            map.put("method", commit.method());
            if (commit.arguments() != null) {
                map.put("arguments", StateJson.parts(commit.arguments()));
            }
            map.put("objects", commit.objects().stream().map(LogJson::object).toList());
            return map;
        }
        map.put(
                "type",
                event instanceof LogEvent.Call ? "call" : event instanceof LogEvent.Removal ? "removal" : "mark");
        map.put("name", event.object() == null ? null : event.object().name());
        map.put("key", event.object() == null ? null : event.object().key());
        if (event instanceof LogEvent.Abort abort) {
            map.put("call", abort.call());
        } else if (event instanceof LogEvent.Call call) {
            add(call, map);
        }
        return map;
    }

    private static Map<String, @Nullable Object> object(LogEvent.Changed object) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("name", object.identity().name());
        map.put("key", object.identity().key());
        if (object.changes() != null) {
            map.put("changes", object.changes().stream().map(LogJson::change).toList());
        } else if (!object.unreadable().isEmpty()) {
            map.put("unreadable", object.unreadable());
        }
        return map;
    }

    private static Map<String, @Nullable Object> change(LogEvent.Change change) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        map.put("op", change.operation().name().toLowerCase(Locale.ROOT));
        map.put("path", change.path());
        if (change.value() != null) {
            map.put("value", StateJson.of(change.value()));
        }
        return map;
    }

    private static void add(LogEvent.Call call, Map<String, @Nullable Object> map) {
        map.put("time", call.time().toString());
        map.put("method", call.method());
        map.put("version", call.version());
        map.put("happened", call.mark() == null);
        if (call.arguments() == null) {
            map.put("unreadable", call.unreadable());
        } else {
            map.put("arguments", StateJson.parts(call.arguments()));
        }
    }
}
