package dev.reknit.runtime.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Masks the secrets of the URLs within a text, such as the message of an exception, and keeps the rest. */
public final class UrlSecrets {
    private UrlSecrets() {}

    /** Holds the patterns, so that a text without a URL does not compile them. */
    private static final class Patterns {
        /**
         * Matches a parameter of a query, whatever its name is, since no name shows that a value is harmless. It needs
         * no scheme before it: a URL may be relative, or have a space. Punctuation after the value is not part of it.
         */
        static final Pattern PARAMETER = Pattern.compile(
                "([?&#][\\w.%\\[\\]$~-]{1,200}+=|\\b(?i:password|pwd|secret)=(?!\\*))[^\\s&\"<>]*[^\\s&\"<>\\])},.:;']");

        /** Matches a part of a path that is long enough to be a token, as in the URL of a webhook. */
        static final Pattern LONG_SEGMENT = Pattern.compile("(?<=[^/]/)[^/?#;]{16,}+");

        static final Pattern URL =
                Pattern.compile("(?:jdbc:|[a-zA-Z]{1,20}://)(?:\\[[\\w:.]*+])?[^\\s\\]\"'<>]{1,2000}+");
    }

    /** Masks the logins of URLs, the long segments of their paths, and the values of their parameters. */
    public static String mask(String text) {
        if (!text.contains("=") && !text.contains("@") && !text.contains("://")) {
            return text;
        }
        String masked = Patterns.URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement(maskUrl(url.group())));
        return Patterns.PARAMETER.matcher(masked).replaceAll("$1***");
    }

    /** Masks the login, the path, and secret parameters that follow a semicolon. Keeps trailing punctuation. */
    private static String maskUrl(String url) {
        int end = url.length();
        while (")},.:;".indexOf(url.charAt(end - 1)) >= 0) {
            end--;
        }
        String masked = Redaction.of(url.substring(0, end));
        boolean isOfWeb = masked.startsWith("http") || masked.startsWith("ws");
        return (isOfWeb ? Patterns.LONG_SEGMENT.matcher(masked).replaceAll("***") : masked) + url.substring(end);
    }
}
