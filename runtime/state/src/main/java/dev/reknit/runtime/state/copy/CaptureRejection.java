package dev.reknit.runtime.state.copy;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.lang.reflect.Field;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the objects that keep a call from starting, one for each field that leads to such objects. */
final class CaptureRejection {
    private static final String ANNOTATE = ". Annotate the field with @Ephemeral if it is not part of the state";

    private final Map<ObjectPath, Object> objects = new IdentityHashMap<>();
    private final CaptureLayouts layouts;

    CaptureRejection(List<SavedContents<?, ?>> saved, CaptureLayouts layouts) {
        this.layouts = layouts;
        for (SavedContents<?, ?> each : saved) {
            objects.put(each.place(), each.object());
        }
    }

    /** Creates the exception. Its paths begin at {@code receiver}, if that is given and leads to the objects. */
    StateCaptureException of(List<Unsaved> obstacles, @Nullable Object receiver) {
        Map<@Nullable Field, Unsaved> byField = new LinkedHashMap<>();
        obstacles.forEach(each -> byField.putIfAbsent(lastField(each.place()), each));
        String message = byField.entrySet().stream()
                .map(each -> describe(each.getValue(), each.getKey(), receiver))
                .collect(Collectors.joining("\n"));
        return new StateCaptureException(message, obstacles.get(0).cause());
    }

    private String describe(Unsaved part, @Nullable Field field, @Nullable Object receiver) {
        ObjectPath path = receiver == null ? null : PathSearch.find(receiver, part.object());
        String remedy = field == null || layouts.isOfApplication(field.getDeclaringClass())
                ? ANNOTATE
                : "; " + EphemeralSetting.advice(field.getDeclaringClass().getName(), field.getName());
        return (path == null ? part.place() : path) + " cannot be captured: " + part.reason() + remedy;
    }

    /** Returns the last field of a path outside the JDK and records, whose exclusion loses the least. */
    private @Nullable Field lastField(ObjectPath path) {
        for (ObjectPath at = path; at != null; at = at.owner()) {
            Object holder = objects.get(at.owner());
            Class<?> type = holder == null || holder instanceof Record ? Object.class : holder.getClass();
            if (at.step() instanceof String name
                    && TypeRules.fieldsOutsideJdk(type).named(name) instanceof Field field) {
                return field;
            }
        }
        return null;
    }
}
