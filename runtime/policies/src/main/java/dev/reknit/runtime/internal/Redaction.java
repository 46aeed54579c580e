package dev.reknit.runtime.internal;

import java.util.regex.Pattern;

/**
 * Masks the secrets in a value so that it can appear in a message. Rejected URLs are often malformed, so this class
 * matches patterns instead of parsing them.
 */
public final class Redaction {
    /**
     * Matches a secret URL parameter. Its value extends to the next parameter, because users often do not encode an
     * {@code &} in a password.
     */
    private static final Pattern PARAMETER = Pattern.compile(
            "(?is)([?&;:(, ][\\w.-]*(?:pass|pwd|secret|token|sig|key|credential|auth)[\\w.-]*=).*?(?=[&;][\\w.-]+=|$)");

    /**
     * Matches the password in {@code //user:password@}, but does not match
     * {@code //host:5432/shop?user=ann@example.com}.
     */
    private static final Pattern PASSWORD =
            Pattern.compile("(?s)((?:[:/]/|:\\\\+)[^/:?\\[]*:)(?!\\d+(?:[/,][^@]*)?[?;][^@]*=).*@");

    /** {@code user:password@host} without a scheme, Oracle's {@code user/password@}, and {@code https://token@}. */
    private static final Pattern OTHER_LOGIN = Pattern.compile(
            "(?i)(^(?!\\W*jdbc:)[^/:@]{2,}:(?![/\\\\])|:(?:thin|oci):[^/@]+/|https?:/+(?=[^/:]+@))[^?]*@");

    private Redaction() {}

    /** Masks passwords, tokens and keys of a URL, and shows control characters as the escapes that produce them. */
    public static String of(String value) {
        String masked =
                PARAMETER.matcher(PASSWORD.matcher(value).replaceAll("$1***@")).replaceAll("$1***");
        return OTHER_LOGIN
                .matcher(masked)
                .replaceAll("$1***@")
                .replaceAll(LocationKeys.LOST_BACKSLASH + "(?=\\s)", "")
                .replace(LocationKeys.LOST_BACKSLASH, "\\")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\f", "\\f")
                .replace("\0", "\\0");
    }
}
