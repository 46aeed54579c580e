package dev.reknit.runtime.internal;

import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.regex.Pattern;

/**
 * Masks the secrets in a value so that it can appear in a message. Rejected URLs are often malformed, so this class
 * matches patterns instead of parsing them. Group 1 of each pattern is the text before the secret, which is kept.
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
    private static final Pattern PASSWORD = Pattern.compile(
            // The end of the scheme, which may be mistyped with one slash or with backslashes, and the user.
            "(?s)((?:[:/]/|:\\\\+)[^/:?\\[]*:)"
                    // Not a port that parameters follow.
                    + "(?!\\d+(?:[/,][^@]*)?[?;][^@]*=)"
                    + ".*@");

    /** {@code user:password@host} without a scheme, Oracle's {@code user/password@}, and {@code https://token@}. */
    private static final Pattern OTHER_LOGIN = Pattern.compile(
            // A user needs two characters, which excludes a drive letter.
            "(?i)(^(?!\\W*jdbc:)[^/:@]{2,}:(?![/\\\\])"
                    + "|:(?:thin|oci):[^/@]+/"
                    + "|https?:/+(?=[^/:]+@))"
                    + "[^?]*@");

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 20;

    /** A message may quote a whole response. */
    private static final int MAX_FAILURE_LENGTH = 1_000;

    private Redaction() {}

    /** Returns the class and message of a failure and its {@link #rootCause}, masked, shortened and on one line. */
    public static String describe(Throwable failure) {
        return UrlSecrets.mask(text(failure)) + rootCause(failure);
    }

    /**
     * Returns the root cause, to append to the text of a failure; empty if that text already contains it. Only a network
     * failure has its message. Any other may quote a secret that the application has left out of its own exception.
     */
    public static String rootCause(Throwable failure) {
        Throwable root = failure;
        Throwable next = failure.getCause();
        for (int depth = 0; next != null && depth < MAX_CAUSES; depth++) {
            root = next;
            next = root.getCause();
        }
        boolean isNetworkFailure = root instanceof SocketException
                || root instanceof SocketTimeoutException
                || root instanceof UnknownHostException
                || root instanceof CertificateException;
        String text = isNetworkFailure ? text(root) : root.getClass().getName();
        return failure.getCause() == null || text(failure).contains(text) ? "" : "; caused by " + UrlSecrets.mask(text);
    }

    private static String text(Throwable failure) {
        try {
            String line = failure.toString().replace('\n', ' ').replace('\r', ' ');
            // Cuts between words, because the password in a part of a URL would not be recognized.
            return line.length() <= MAX_FAILURE_LENGTH
                    ? line
                    : line.substring(0, line.lastIndexOf(' ', MAX_FAILURE_LENGTH) + 1) + "...";
        } catch (RuntimeException unreadable) {
            return failure.getClass().getName();
        }
    }

    /** Masks passwords, tokens and keys of a URL, and shows control characters as the escapes that produce them. */
    public static String of(String value) {
        // The patterns are slow, and most messages of failures lack the characters that they need.
        String masked = value.contains("@") ? PASSWORD.matcher(value).replaceAll("$1***@") : value;
        masked = masked.contains("=") ? PARAMETER.matcher(masked).replaceAll("$1***") : masked;
        masked = masked.contains("@") ? OTHER_LOGIN.matcher(masked).replaceAll("$1***@") : masked;
        // Restore the backslashes that a properties file has consumed, and for which it has left a marker. If the
        // backslash became a control character, as in data\temp, the escapes below restore it instead.
        return masked.replaceAll(LocationKeys.LOST_BACKSLASH + "(?=\\s)", "")
                .replace(LocationKeys.LOST_BACKSLASH, "\\")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\f", "\\f")
                .replace("\0", "\\0");
    }
}
