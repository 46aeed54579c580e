package dev.reknit.runtime.event;

import java.util.Locale;

/** The code of an {@link ExtensionEvent} that declares none. */
record DerivedCode(String name, String topic, Severity severity, String message) implements EventCode {
    private static final ClassValue<String> NAMES = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return type.isAnonymousClass()
                    ? Kind.EXTENSION.name()
                    : type.getSimpleName()
                            .replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_")
                            .toUpperCase(Locale.ROOT);
        }
    };

    static EventCode of(ExtensionEvent event) {
        return new DerivedCode(NAMES.get(event.getClass()), event.topic(), event.severity(), event.message());
    }

    @Override
    public String toString() {
        return name;
    }
}
