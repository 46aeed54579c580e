package dev.reknit.weaver.model;

import dev.reknit.preset.Resilient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The parts of {@link Resilient}, as written on its declaration. */
final class Presets {
    private static final List<AnnotationModel> PARTS = read();

    private Presets() {}

    /**
     * Returns a part with the values that are written in the whole.
     *
     * @param attributes maps the attributes of the whole to those of the part
     */
    static AnnotationModel part(AnnotationModel whole, String descriptor, Map<String, String> attributes) {
        Map<String, Object> presets =
                AnnotationModel.find(PARTS, descriptor).orElseThrow().values();
        Map<String, Object> chosen = new TreeMap<>();
        for (Map.Entry<String, String> each : attributes.entrySet()) {
            Object value = whole.values().get(each.getKey());
            if (value != null) {
                chosen.put(each.getValue(), value);
            }
        }
        return new AnnotationModel(descriptor, presets, presets.keySet()).with(chosen);
    }

    /** Reads the weaver's own copy of the annotation, because the application's index may not contain it. */
    private static List<AnnotationModel> read() {
        try (InputStream in = Objects.requireNonNull(Resilient.class.getResourceAsStream("Resilient.class"))) {
            return ClassModelReader.outline(in.readAllBytes()).annotations();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the class file of @Resilient", e);
        }
    }
}
