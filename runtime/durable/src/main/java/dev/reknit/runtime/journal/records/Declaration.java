package dev.reknit.runtime.journal.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@link RecordType#DECLARATION}: an object's identity, and the methods that its later commands refer to by
 * index. The descriptors of the argument classes follow it.
 *
 * @param object the object's id in the journal; 0 in its first declaration, whose position becomes that id
 * @param isAnew whether the descriptors replace those of earlier declarations; otherwise they are added to them
 * @param name the name of the object's class in the store
 * @param key the object's key; null if it is the only one of its name
 * @param methods in the order of those indexes
 * @param localeDefaults the time zone and locales of the following calls; null if they were not recorded
 * @param restoresTransients whether their failed nested calls have restored transient fields; false up to 0.1.0-M11
 */
public record Declaration(
        long object,
        boolean isAnew,
        String name,
        @Nullable String key,
        List<DeclaredMethod> methods,
        @Nullable LocaleDefaults localeDefaults,
        boolean restoresTransients) {
    private static final int HAS_KEY = 1;
    private static final int ANEW = 2;
    private static final int HAS_REGION = 4;
    private static final int RESTORES_TRANSIENTS = 8;

    /**
     * The declaration of a method that the following commands call.
     *
     * @param signature its {@link #descriptor}, followed by the generic types of its parameters
     * @param parameters the names of its parameters
     */
    public record DeclaredMethod(String name, int version, String signature, List<String> parameters) {
        /** Returns the method descriptor, with {@code void} as the return type. */
        public String descriptor() {
            return signature.substring(0, signature.indexOf(')') + 2);
        }

        /**
         * Returns the generic parameter types, in the format of
         * {@link dev.reknit.runtime.encoding.types.ParameterTypes#text}.
         */
        public String generic() {
            return signature.substring(descriptor().length());
        }
    }

    public static Declaration of(
            long object,
            boolean isAnew,
            String name,
            @Nullable String key,
            JournaledMethods methods,
            @Nullable LocaleDefaults localeDefaults) {
        List<DeclaredMethod> declared = new ArrayList<>();
        for (JournaledMethod each : methods.all()) {
            List<String> parameters = new ArrayList<>();
            for (var parameter : each.method().getParameters()) {
                parameters.add(parameter.getName());
            }
            declared.add(new DeclaredMethod(each.name(), each.version(), each.signature(), parameters));
        }
        return new Declaration(object, isAnew, name, key, declared, localeDefaults, /* restoresTransients= */ true);
    }

    /** Returns the id of the object, given the position of this declaration. */
    public long objectAt(long position) {
        return object == 0 ? position : object;
    }

    public void write(ByteBuffer to) {
        to.putLong(object);
        int flags = (key == null ? 0 : HAS_KEY) | (isAnew ? ANEW : 0) | (localeDefaults == null ? 0 : HAS_REGION);
        to.put((byte) (restoresTransients ? flags | RESTORES_TRANSIENTS : flags));
        putText(to, name);
        if (key != null) {
            putText(to, key);
        }
        to.putInt(methods.size());
        for (DeclaredMethod each : methods) {
            putText(to, each.name);
            to.putInt(each.version);
            putText(to, each.signature);
            to.putInt(each.parameters.size());
            each.parameters.forEach(parameter -> putText(to, parameter));
        }
        if (localeDefaults != null) {
            putText(to, localeDefaults.zone());
            putText(to, localeDefaults.locale().toLanguageTag());
            putText(to, localeDefaults.format().toLanguageTag());
        }
    }

    /** Reads a declaration; the class descriptors remain in the buffer. */
    public static Declaration read(ByteBuffer from) {
        long object = from.getLong();
        int flags = from.get();
        String name = text(from);
        String key = (flags & HAS_KEY) == 0 ? null : text(from);
        List<DeclaredMethod> methods = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            String method = text(from);
            int version = from.getInt();
            String signature = text(from);
            List<String> parameters = new ArrayList<>();
            for (int more = from.getInt(); more > 0; more--) {
                parameters.add(text(from));
            }
            methods.add(new DeclaredMethod(method, version, signature, parameters));
        }
        LocaleDefaults localeDefaults = (flags & HAS_REGION) == 0
                ? null
                : new LocaleDefaults(text(from), Locale.forLanguageTag(text(from)), Locale.forLanguageTag(text(from)));
        return new Declaration(
                object, (flags & ANEW) != 0, name, key, methods, localeDefaults, (flags & RESTORES_TRANSIENTS) != 0);
    }

    static void putText(ByteBuffer to, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.putInt(bytes.length);
        to.put(bytes);
    }

    static String text(ByteBuffer from) {
        byte[] bytes = new byte[from.getInt()];
        from.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
