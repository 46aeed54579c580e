package dev.reknit.runtime.internal;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Text that is legal in a file name, but far more often a mistake. The first constant that matches is reported. */
enum PathMistake {
    CONTROL_CHARACTER(
            "\\p{Cntrl}",
            "it contains a control character or a single backslash, which is an escape in a properties file; "
                    + "separate folders with /"),
    JOINED_LINE(
            "reknit\\.(?:store|locks)\\.[\\w.-]+\\s*=",
            "it includes the next setting; remove the backslash at the end of the line"),
    VARIABLE(
            "[$#%]\\{[^}/]*}?|\\$\\([^)/]*\\)?|\\{\\{|(?<![\\p{L}\\d$~])\\$[A-Za-z_]"
                    + "|%(?!\\p{XDigit}{2}(?:%|[a-z]))[A-Za-z_][\\w()]*%(?!\\p{XDigit}{2})"
                    + "|(?<![^/\\\\])%[A-Za-z_]\\w*%(?![^/\\\\])"
                    + "|(?<![\\p{L}\\d])@[A-Za-z_][\\w.-]*@|<[\\w .-]+>",
            "it contains an unresolved variable or placeholder, and Reknit expands none; "
                    + "define it for the shell or framework that should replace it, or write the value itself"),
    MISSING_VALUE(
            "^(?:null|undefined)(?![^/\\\\])",
            "it begins with the text that an unset variable produces; set the variable"),
    MISTYPED_URL(
            "(?i):\\s*//|^(?:" + LocationParser.SCHEMES + "|file)[\\s;.]*//|/(?:" + LocationParser.SCHEMES + "):(?=/)",
            "it looks like a mistyped URL; write scheme://… where URLs are supported, or a local path"),
    WINDOWS_PATH(
            "^[A-Za-z]:|\\\\",
            "a drive letter or backslash belongs to a Windows path, and this is not Windows; "
                    + "write a path of this machine, with / between folders"),
    DRIVE_WITHOUT_ROOT(
            "^[A-Za-z]:(?![/\\\\])[^/\\\\]*",
            "no separator follows the drive letter, as when a properties file drops single backslashes; "
                    + "separate folders with /"),
    NETWORK_SHARE("^//[^/]+", "it looks like a network share; mount it, and name the mount point"),
    HOST(
            "^(?!" + LocationParser.TIMESTAMP + ")(?:\\[[\\p{XDigit}:]+]:|[\\w-]+(?:\\.[\\w-]+)+:|[\\w-]{2,}:(?!\\d))",
            "it looks like host:path; mount the remote folder, and name the mount point"),
    OTHER_HOME("^~[\\w.-]+", "only ~ and ~/ are expanded; write the full path"),
    COMMENT(
            "\\s(?:#(?!\\d)|//|[;!](?=\\s))|\\s\\s#|#(?=\\s)(?<!\\b[CF]#)",
            "it seems to end with a comment; put the comment on a line of its own"),
    QUOTE("^[\"'`“”„‘’]|[\"`”]$", "it has an unmatched quote; remove it"),
    PUNCTUATION("^[=:]|[,;]$|[,;]\\s*(?=/)", "it has a stray separator; name one path, with nothing around it");

    private final Pattern pattern;
    private final String reason;

    PathMistake(String pattern, String reason) {
        this.pattern = Pattern.compile(pattern);
        this.reason = reason;
    }

    Stream<MatchResult> in(String text) {
        return pattern.matcher(text).results();
    }

    boolean appliesOn(boolean windows) {
        return switch (this) {
            case WINDOWS_PATH, NETWORK_SHARE -> !windows;
            case DRIVE_WITHOUT_ROOT -> windows;
            default -> true;
        };
    }

    String reason() {
        return reason;
    }
}
