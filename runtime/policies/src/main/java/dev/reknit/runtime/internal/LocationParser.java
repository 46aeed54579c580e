package dev.reknit.runtime.internal;

import java.io.File;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules behind {@link Locations}.
 *
 * <p>Almost any text is a legal file name, so the file system decides doubtful cases. A {@link PathMistake}, such as an
 * unresolved variable, is accepted in a name that exists. A value that is rewritten (quotes, {@code ~}, {@code file:})
 * keeps its literal meaning while data exists there, because earlier releases took every value literally. A remote
 * address is never a path, even if such a folder exists: its owner believes that the data is on another machine.
 *
 * <p>Throughout, {@code value} is the input as written, for messages; {@code text} is that without padding and quotes;
 * and {@code literal} is the path that the input names if nothing in it is interpreted. A value contains
 * {@link LocationKeys#LOST_BACKSLASH} where a properties file has consumed a backslash, as in {@code data\store}.
 *
 * @param base the folder that relative paths start from
 * @param home the replacement of {@code ~}
 */
record LocationParser(Path base, String home, boolean windows) {
    /** Schemes that are recognized even without the slashes that should follow them. */
    static final String SCHEMES = "s3[an]?|s?ftps?|ssh|scp|rsync|https?|gs|gcs|azure|b2|rclone|hdfs|smb|cifs|nfs"
            + "|jdbc|postgres(?:ql)?|classpath\\*?|arn";

    /** Matches a first path element whose colon belongs to a time of day, such as {@code daily@03:30}. */
    static final String TIMESTAMP = "(?:[^/:]*(?:[-_@ ]|\\dT))?\\d\\d?:\\d\\d(?!\\d)";

    private static final String FILE = "file:";

    /**
     * Matches the start of a remote URL: a known scheme, or any other of two or more characters followed by a slash.
     */
    private static final Pattern REMOTE_URL =
            Pattern.compile("(?i)(?!file:)(?:(?:" + SCHEMES + "):|[a-z][a-z\\d+.-]+:[/\\\\])");

    /** Matches text that may be either a URL scheme provided by an extension or a file name that contains a colon. */
    private static final Pattern POSSIBLE_URL = Pattern.compile("(?i)(?!file:|" + TIMESTAMP + ")[a-z][a-z\\d+]+:");

    /** Matches the start of {@code user@host:path}. */
    private static final Pattern SCP = Pattern.compile("(?!" + TIMESTAMP + ")[\\w.-]+@[\\w.\\[-]+:");

    /** Matches leading and trailing white space, including invisible characters that come with pasted text. */
    private static final Pattern PADDING = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'|`[^`]*`|[“„][^“”]*[“”]|‘[^’]*’");

    /** Finds what was probably meant to be interpreted: a leading {@code ~}, a scheme, or a variable. */
    private static final Pattern SUSPECT_ARGUMENT = Pattern.compile(
            "(?i)^(?:~(?:/|$)|[^/]+:)|\\$\\{|\\{\\{|(?:^|/)(?:\\$\\w+|%\\w+%|(?:" + SCHEMES + "):)(?:/|$)");

    Location parse(String value) {
        String text = unquoted(value);
        if (text.isEmpty()) {
            throw new LocationException(
                    value, "it is empty; name a file or folder, or write . if the data is in the working directory");
        }
        if (SCP.matcher(text).lookingAt()) {
            throw new LocationException(
                    value,
                    "user@host:path is a remote address; write sftp://user@host/path to ship a store, "
                            + "or name a mounted folder" + localDataHint(value));
        }
        if (REMOTE_URL.matcher(text).lookingAt() || hasUnknownScheme(text)) {
            return remote(value, text);
        }
        return new Location.Local(local(value, text, literal(value)));
    }

    /** Returns whether text such as {@code vault:data} is a URL, because its first element names no existing file. */
    private boolean hasUnknownScheme(String text) {
        return POSSIBLE_URL.matcher(text).lookingAt() && !existsUpTo(text, /* offset= */ 1);
    }

    /** Parses a value that must be a local path. */
    Path path(String value) {
        Location location = parse(value);
        if (location instanceof Location.Remote url) {
            throw new LocationException(
                    value,
                    "a local path is required, not a URL or remote address; " + remedy(url) + localDataHint(value));
        }
        return ((Location.Local) location).path();
    }

    /** Parses {@code file:<path>}; returns null for a value of any other form. */
    @Nullable
    Path fileReference(String value) {
        String text = unquoted(value);
        return isFileUrl(text) ? local(value, text, literal(text.substring(FILE.length()))) : null;
    }

    static boolean isRemote(String text) {
        return REMOTE_URL.matcher(text).lookingAt() || SCP.matcher(text).lookingAt();
    }

    /** Returns whether a path may have been created from a URL or an unresolved setting. */
    static boolean isSuspectArgument(Path path) {
        // Drop the root except for its separator, since a drive letter would look like a scheme.
        String names = path.toString()
                .substring(path.isAbsolute() ? path.getRoot().toString().length() - 1 : 0);
        return SUSPECT_ARGUMENT.matcher(names.replace(File.separatorChar, '/')).find();
    }

    /** Removes padding and enclosing quotes, repeatedly. */
    static String unquoted(String value) {
        String text = PADDING.matcher(value).replaceAll("");
        return QUOTED.matcher(text).matches() ? unquoted(text.substring(1, text.length() - 1)) : text;
    }

    /**
     * Validates a remote URL. Passwords and the object key after {@code #} may contain anything, so they are not
     * checked.
     */
    private static Location remote(String value, String text) {
        String withoutKey = Redaction.of(text).replaceFirst("(?s)(?<!\\s)#.*", "");
        // Allow $user, which PostgreSQL itself resolves in a search path.
        String checked = withoutKey.replaceAll("([=,])\\$user\\b", "$1");
        for (PathMistake each : List.of(PathMistake.VARIABLE, PathMistake.COMMENT)) {
            if (each.in(checked).findAny().isPresent()) {
                throw new LocationException(value, each.reason());
            }
        }
        if (text.contains(LocationKeys.LOST_BACKSLASH)) {
            throw new LocationException(value, PathMistake.CONTROL_CHARACTER.reason());
        }
        // Convert the scheme to lower case, and also the second scheme in PostgreSQL's JDBC URL.
        int colon = text.indexOf(':');
        String url = text.substring(0, colon).toLowerCase(Locale.ROOT) + text.substring(colon);
        return new Location.Remote(url.replaceFirst("(?i)^jdbc:postgresql:", "jdbc:postgresql:"));
    }

    private static String remedy(Location.Remote url) {
        return switch (url.scheme()) {
            case "s3", "sftp" ->
                "name a local or mounted one. To copy a store off site, set reknit.store.<name>.ship.to or backup.to";
            case "jdbc", "postgres", "postgresql" ->
                "name a local one. To keep a store or locks in a database, set type = jdbc and url = jdbc:…";
            case "classpath", "classpath*" -> "name a file or folder outside the class path";
            default -> "name a local or mounted one, with ./ in front if the colon is part of its name";
        };
    }

    /**
     * Returns a hint for the error message if data was written to a local folder that is named like the remote address.
     */
    private String localDataHint(String value) {
        return hasData(literal(value))
                ? ". A local folder of this name in " + base.toAbsolutePath()
                        + " contains data: move it, or put ./ in front of the value to use it"
                : "";
    }

    /**
     * Chooses between the interpreted and the literal meaning of a value. The literal one wins if only it has data; the
     * value is rejected if they are different places that both have data.
     */
    private Path local(String value, String text, String literal) {
        Path intended;
        try {
            intended = interpreted(value, text);
        } catch (LocationException rejected) {
            if (hasData(literal)) {
                return Path.of(literal);
            }
            throw rejected;
        }
        // Avoid I/O for an ordinary path, because the path may be on a mount that hangs.
        if (intended.toString().equals(new File(literal).getPath()) || !hasData(literal)) {
            return intended;
        }
        if (hasData(intended.toString()) && !isSameFile(intended, Path.of(literal))) {
            throw new LocationException(
                    value,
                    "it is ambiguous, because both " + base.resolve(intended).toUri() + " and "
                            + base.resolve(literal).toUri() + " contain data; write one of these instead");
        }
        return Path.of(literal);
    }

    /**
     * Returns the path with {@code file:} and {@code ~} resolved. Throws for a {@link PathMistake} in a name that does
     * not exist.
     */
    private Path interpreted(String value, String text) {
        String path = withHome(value, isFileUrl(text) ? ofFileUrl(value, text) : text);
        for (PathMistake each : PathMistake.values()) {
            if (each.appliesOn(windows) && each.in(path).anyMatch(found -> !existsUpTo(path, found.end()))) {
                throw new LocationException(
                        value, each.reason() + ". If the name is meant literally, create the file or folder first");
            }
        }
        try {
            return Path.of(path);
        } catch (InvalidPathException e) {
            throw new LocationException(
                    value,
                    "not a path: " + e.getReason()
                            + "; correct it, or for a name that is not ASCII set a locale such as LC_ALL=C.UTF-8");
        }
    }

    private static boolean isFileUrl(String text) {
        return text.regionMatches(true, 0, FILE, 0, FILE.length());
    }

    /**
     * Converts a file URL to a path. Accepts more than {@link java.net.URI} does, because users leave spaces unencoded,
     * and write {@code file:data} as Spring allows.
     */
    private String ofFileUrl(String value, String url) {
        // Drop the slashes of an empty or local host, and the slash before a drive letter.
        String path = unquoted(url.substring(FILE.length()))
                .replaceFirst("(?i)^//(?:localhost)?(?=/)|^//(?=[.~]+/|[a-z]:)", "")
                .replaceFirst("^/(?=[A-Za-z]:)", "");
        if (path.isEmpty() || (path.startsWith("//") && !windows)) {
            throw new LocationException(
                    value, "a file URL needs a path and no host; write file:///path, with three slashes");
        }
        // Protect "+" and a "%" that starts no escape from the decoder. A variable such as %NAME% stays undecoded, so
        // that the caller finds it.
        String encoded = path.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25");
        boolean hasVariable = PathMistake.VARIABLE.in(path).findAny().isPresent();
        return hasVariable ? path : URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    }

    private String withHome(String value, String path) {
        if (!path.equals("~") && !path.startsWith("~/") && !path.startsWith("~\\")) {
            return path;
        }
        // The JVM reports "?" for a user without an entry in /etc/passwd, which is common in containers.
        if (!new File(home).isAbsolute()) {
            throw new LocationException(value, "this user has no home directory for ~; write the full path");
        }
        return new File(home, path.substring(1)).getPath();
    }

    /** Returns the path that a value names if nothing in it is interpreted. */
    private static String literal(String value) {
        return value.contains(LocationKeys.LOST_BACKSLASH)
                ? value.replace(LocationKeys.LOST_BACKSLASH, "").strip()
                : value;
    }

    /** Returns whether the path exists up to and including the path element that contains the given offset. */
    private boolean existsUpTo(String path, int offset) {
        Matcher separator = Pattern.compile(windows ? "[/\\\\]" : "/").matcher(path);
        return exists(separator.find(offset) ? path.substring(0, separator.start()) : path);
    }

    /** Returns whether there may be data at a path. A folder that cannot be listed is assumed to contain data. */
    private boolean hasData(String path) {
        if (path.isEmpty() || !exists(path)) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(base.resolve(path))) {
            return entries.iterator().hasNext();
        } catch (IOException fileOrUnreadable) {
            return true;
        }
    }

    private boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(base.resolve(one), base.resolve(other));
        } catch (IOException unknown) {
            return false;
        }
    }

    private boolean exists(String path) {
        try {
            return Files.exists(base.resolve(path), LinkOption.NOFOLLOW_LINKS);
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
