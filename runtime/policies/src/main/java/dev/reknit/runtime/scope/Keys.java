package dev.reknit.runtime.scope;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ScalarTypes;
import java.io.File;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.temporal.TemporalAccessor;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Classifies the values of {@link dev.reknit.Key} parameters, and converts them to text for other processes. */
public final class Keys {
    /** The types that {@link #text} accepts, for messages. */
    public static final String ALLOWED =
            "strings, numbers, booleans, enums, UUIDs, URIs, paths, dates of java.time, and records or lists of these";

    private static final int MAX_LENGTH = 80;
    private static final Pattern ESCAPE = Pattern.compile("%..");
    private static final Set<Class<?>> VALUES = ScalarTypes.with(URI.class);

    private static final ClassValue<Boolean> IMMUTABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, new HashSet<>());
        }
    };

    private Keys() {}

    /** Returns whether a key is known to be immutable, so that the call cannot change it. */
    public static boolean isImmutable(Object key) {
        return key instanceof String || IMMUTABLE.get(key.getClass());
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> seen) {
        return type.isRecord()
                ? !seen.add(type)
                        || Stream.of(type.getRecordComponents()).allMatch(each -> isImmutable(each.getType(), seen))
                : isValue(type);
    }

    private static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || VALUES.contains(type)
                || Enum.class.isAssignableFrom(type)
                || Path.class.isAssignableFrom(type)
                || type == File.class
                || (TemporalAccessor.class.isAssignableFrom(type)
                        && type.getPackageName().equals("java.time"));
    }

    /**
     * Returns a short ASCII text that is the same for the same value in every process and version. It never calls an
     * application's {@code toString}, which may differ between equal keys.
     *
     * @throws IllegalArgumentException if the key is not one of {@link #ALLOWED}
     */
    public static String text(@Nullable Object key) {
        String text = fullText(key);
        if (text.length() <= MAX_LENGTH && text.chars().allMatch(each -> each >= ' ' && each <= '~')) {
            return text;
        }
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static String fullText(@Nullable Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        if (key instanceof URI uri) {
            return canonical(uri);
        }
        if (key == null || isValue(key.getClass())) {
            return String.valueOf(key);
        }
        if (key instanceof List<?> parts) {
            return parts.stream()
                    .map(each -> fullText(each).replace("\\", "\\\\").replace(",", "\\,"))
                    .collect(Collectors.joining(","));
        }
        if (key instanceof Record) {
            return fullText(Stream.of(key.getClass().getRecordComponents())
                    .map(each -> component(key, each.getAccessor()))
                    .toList());
        }
        throw new IllegalArgumentException("a key of type " + key.getClass().getTypeName()
                + " cannot be identified in other processes. Pass an id as the key; allowed: " + ALLOWED);
    }

    /**
     * Returns a canonical form of a URI. Equal URIs may differ in the case of their scheme, host and escapes, and in
     * the spelling of their port.
     */
    private static String canonical(URI uri) {
        String scheme = uri.isAbsolute() ? uri.getScheme().toLowerCase(Locale.ROOT) + ":" : "";
        String authority = uri.getHost() == null
                ? uri.getRawAuthority()
                : part("", uri.getRawUserInfo(), "@")
                        + uri.getHost().toLowerCase(Locale.ROOT)
                        + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
        String rest = uri.isOpaque()
                ? uri.getRawSchemeSpecificPart()
                : part("//", authority, "") + uri.getRawPath() + part("?", uri.getRawQuery(), "");
        return ESCAPE.matcher(scheme + rest + part("#", uri.getRawFragment(), ""))
                .replaceAll(each -> each.group().toUpperCase(Locale.ROOT));
    }

    private static String part(String prefix, @Nullable String value, String suffix) {
        return value == null ? "" : prefix + value + suffix;
    }

    private static @Nullable Object component(Object key, Method accessor) {
        OpenPackages.share(key.getClass());
        try {
            boolean _ = accessor.trySetAccessible();
            return accessor.invoke(key);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot read " + accessor + " of the key; " + OpenPackages.cure(key.getClass()), e);
        }
    }
}
