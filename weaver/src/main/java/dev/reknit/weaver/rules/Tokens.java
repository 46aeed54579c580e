package dev.reknit.weaver.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tokenizer for the right side of a rule. Not thread-safe. */
final class Tokens {
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(\"(?:[^\"\\\\]|\\\\.)*\"|[\\w.$+-]+|[@(){},=]|\\S)", Pattern.DOTALL);

    private final String text;
    private final List<String> tokens = new ArrayList<>();
    private int next;

    Tokens(String text) {
        this.text = text;
        Matcher token = TOKEN.matcher(text);
        while (token.lookingAt()) {
            tokens.add(token.group(1));
            token.region(token.end(), text.length());
        }
    }

    /** Consumes the next token if it equals {@code wanted}. */
    boolean takeIf(String wanted) {
        boolean found = isNext(wanted);
        if (found) {
            next++;
        }
        return found;
    }

    /** Whether the next token equals {@code wanted}. */
    boolean isNext(String wanted) {
        return next < tokens.size() && tokens.get(next).equals(wanted);
    }

    /** Whether the next token matches a pattern. */
    boolean isNext(Pattern form) {
        return next < tokens.size() && form.matcher(tokens.get(next)).matches();
    }

    /** Whether the token after the next equals {@code wanted}. */
    boolean isBefore(String wanted) {
        return next + 1 < tokens.size() && tokens.get(next + 1).equals(wanted);
    }

    /** Consumes and returns the next token, which must not be punctuation. */
    String take(String what) {
        if (next == tokens.size() || isPunctuation(tokens.get(next))) {
            throw expected(what);
        }
        return tokens.get(next++);
    }

    private static boolean isPunctuation(String token) {
        char first = token.charAt(0);
        return token.length() == 1 && !Character.isLetterOrDigit(first) && first != '_';
    }

    void expect(String wanted) {
        if (!takeIf(wanted)) {
            throw expected(wanted);
        }
    }

    void expectEnd(String alternative) {
        if (next < tokens.size()) {
            throw expected(alternative);
        }
    }

    private RuleException expected(String what) {
        String found = next == tokens.size() ? "the end" : tokens.get(next);
        return new RuleException("expected " + what + ", found " + found + " in \"" + text + "\"");
    }
}
