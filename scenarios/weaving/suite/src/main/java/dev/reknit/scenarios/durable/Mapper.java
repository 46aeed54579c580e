package dev.reknit.scenarios.durable;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes fields by reflection, as a mapping library does. This class is not woven, and the weaver cannot see that it
 * uses reflection.
 */
final class Mapper {
    static final BiConsumer<Object, String> BY_FIELD = (target, name) -> set(target, "name", name);
    static final BiConsumer<Object, String> BY_HANDLE = Mapper::setByHandle;
    static final BiConsumer<Object, String> BY_PATH = (target, path) -> set(target, path, "mapped");
    static final BiConsumer<Object, String> BY_JACKSON = Mapper::update;
    static final Consumer<Object> RENAME = target -> set(target, "name", "renamed");
    static final Consumer<Stream<?>> RENAME_ALL = all -> all.forEach(RENAME);

    private static final ObjectMapper JSON = new ObjectMapper()
            .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
            .setDefaultMergeable(true);

    private Mapper() {}

    /** Follows a path of field names and list indexes. */
    private static void set(Object target, String path, Object value) {
        String[] steps = path.split("/", 2);
        if (target instanceof List<?> list) {
            set(list.get(Integer.parseInt(steps[0])), steps[1], value);
            return;
        }
        try {
            Field field = (target instanceof Club ? Club.class : target.getClass()).getDeclaredField(steps[0]);
            field.setAccessible(true);
            if (steps.length == 1) {
                field.set(target, value);
            } else {
                set(field.get(target), steps[1], value);
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(path, failure);
        }
    }

    private static void setByHandle(Object target, String name) {
        try {
            MethodHandles.privateLookupIn(target.getClass(), MethodHandles.lookup())
                    .findVarHandle(target.getClass(), "name", String.class)
                    .set(target, name);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(failure);
        }
    }

    private static void update(Object target, String json) {
        try {
            JSON.readerForUpdating(target).readValue(json);
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(json, failure);
        }
    }
}
