package dev.reknit.runtime.event;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import jdk.jfr.AnnotationElement;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.EventFactory;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import jdk.jfr.ValueDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Maps an event record to a flight recorder type, with a field for each component. A duration loses the suffix
 * {@code Nanos}, since the recorder knows its unit; a failure becomes its text and its class; other unsupported types
 * become text. Created on first use.
 */
final class JfrType {
    private static final String PREFIX = "dev.reknit.";
    private static final String NANOS = "Nanos";

    private static final ClassValue<JfrType> BY_RECORD = new ClassValue<>() {
        @Override
        protected JfrType computeValue(Class<?> type) {
            return new JfrType(type);
        }
    };

    private final List<Field> fields = new ArrayList<>();
    private final EventFactory factory;

    /** A field, and the source of its value. */
    private record Field(ValueDescriptor descriptor, Method component, Reading reading) {}

    /** Converts a component to a type that the recorder supports. */
    private interface Reading {
        @Nullable
        Object of(@Nullable Object component);
    }

    private JfrType(Class<?> type) {
        for (RecordComponent each : type.getRecordComponents()) {
            addFields(each);
        }
        // Every type ends with two further fields, the call and the code, which write() sets by their indexes.
        List<ValueDescriptor> descriptors =
                new ArrayList<>(fields.stream().map(Field::descriptor).toList());
        descriptors.add(new ValueDescriptor(
                long.class,
                "call",
                List.of(
                        new AnnotationElement(Label.class, "Call"),
                        new AnnotationElement(Description.class, "The same for all events of a call; 0 for none"))));
        descriptors.add(new ValueDescriptor(
                String.class, codeField(), List.of(new AnnotationElement(Label.class, "Event code"))));
        factory = EventFactory.create(describe(type), descriptors);
    }

    /** Returns whether a recording has enabled the events of a record type. */
    static boolean isRecorded(Class<? extends Event> type) {
        return type.isRecord() && of(type).isEnabled();
    }

    static JfrType of(Class<? extends Event> type) {
        return BY_RECORD.get(type);
    }

    private boolean isEnabled() {
        return factory.getEventType().isEnabled();
    }

    /** Writes an event. */
    void write(Event event, long call) {
        jdk.jfr.Event written = factory.newEvent();
        if (!written.shouldCommit()) {
            return;
        }
        for (int i = 0; i < fields.size(); i++) {
            written.set(i, value(fields.get(i), event));
        }
        written.set(fields.size(), call);
        written.set(fields.size() + 1, event.eventCode().name());
        written.commit();
    }

    private static @Nullable Object value(Field field, Event event) {
        try {
            return field.reading.of(field.component.invoke(event));
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(
                    event.getClass().getName() + " cannot be recorded: make it public in an exported package, or open"
                            + " its package to the module dev.reknit.policies",
                    impossible);
        }
    }

    // ---- defining the type

    /** Returns the annotations of the recorder's type. */
    private static List<AnnotationElement> describe(Class<?> type) {
        Optional<Kind> kind = kind(type);
        String label = label(name(type));
        String typeName = ExtensionEvent.class.isAssignableFrom(type) ? type.getName() : PREFIX + name(type);
        // The messages of these two kinds fit only the events that have no more specific code.
        String description = kind.filter(each -> each != Kind.STORE_NOTICED && each != Kind.ANNOTATION_DOUBTFUL)
                .map(Kind::message)
                .orElse(label);
        String[] category =
                kind.map(each -> new String[] {"Reknit", label(each.topic())}).orElse(new String[] {"Reknit"});
        return List.of(
                new AnnotationElement(Name.class, typeName),
                new AnnotationElement(Label.class, label),
                new AnnotationElement(Description.class, description),
                new AnnotationElement(Category.class, category),
                new AnnotationElement(StackTrace.class, false));
    }

    /** Returns the event name of a record, such as {@code FailedOver} or {@code ConfigurationChanged}. */
    static String name(Class<?> type) {
        Class<?> within = type.getDeclaringClass();
        String group = within == null || within == Event.class
                ? ""
                : within.getSimpleName().replaceFirst("Event$", "");
        return group + type.getSimpleName();
    }

    /**
     * Returns the kind that has the same name as the record, or an empty result if the record maps to several
     * differently named kinds.
     */
    static Optional<Kind> kind(Class<?> type) {
        String name = name(type).replaceAll("(?<=.)([A-Z])", "_$1").toUpperCase(Locale.ROOT);
        return Arrays.stream(Kind.values())
                .filter(each -> each.name().equals(name))
                .findFirst();
    }

    /** Converts a field name to a label, such as {@code maxAttempts} to {@code Max attempts}. */
    private static String label(String name) {
        String words = name.replaceAll("(?<=[a-z])([A-Z])", " $1").toLowerCase(Locale.ROOT);
        return Character.toUpperCase(words.charAt(0)) + words.substring(1);
    }

    /**
     * Returns the name of the field that holds the event code. Field names must be unique, and an application's record
     * may already have a component named {@code code}.
     */
    private String codeField() {
        return fields.stream().anyMatch(each -> each.descriptor().getName().equals("code")) ? "eventCode" : "code";
    }

    private void addFields(RecordComponent component) {
        if (component.getName().equals("eventCode")) {
            return; // Written for every event.
        }
        String name = component.getName();
        Class<?> type = component.getType();
        if (type == Site.class) {
            add(name, String.class, component, JfrType::text);
            add(
                    name.equals("site") ? "owner" : name + "Owner",
                    Class.class,
                    component,
                    site -> site == null ? null : ((Site) site).owner());
        } else if (Throwable.class.isAssignableFrom(type)) {
            add(
                    name,
                    String.class,
                    component,
                    failure -> failure == null ? null : LogFormat.failure((Throwable) failure));
            add(name + "Class", Class.class, component, failure -> failure == null ? null : failure.getClass());
        } else if (type == long.class && name.endsWith(NANOS)) {
            String plain = name.substring(0, name.length() - NANOS.length());
            add(plain, type, component, nanos -> nanos, new AnnotationElement(Timespan.class, Timespan.NANOSECONDS));
        } else if (type.isPrimitive() || type == String.class || type == Class.class) {
            add(name, type, component, value -> value);
        } else if (type != ClassLoader.class) {
            add(name, String.class, component, JfrType::text);
        }
    }

    private static @Nullable String text(@Nullable Object value) {
        return value == null ? null : value.toString();
    }

    private void add(
            String name, Class<?> type, RecordComponent component, Reading reading, AnnotationElement... more) {
        List<AnnotationElement> annotations = new ArrayList<>(List.of(more));
        annotations.add(new AnnotationElement(Label.class, label(name)));
        Method accessor = component.getAccessor();
        accessor.trySetAccessible(); // The accessor must be made accessible, because the record need not be public.
        fields.add(new Field(new ValueDescriptor(type, name, annotations), accessor, reading));
    }
}
