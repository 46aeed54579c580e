package dev.reknit.weaver.rules;

import dev.reknit.runtime.config.Texts;
import dev.reknit.weaver.check.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of rules. Its form is in {@code docs/calls/rules.md}; in short
 *
 * <pre>{@code
 * # remote calls
 * pointcut clients(): execution(* com.acme.billing..*Client.*(..))
 *
 * clients() && !@annotation(com.acme.NoRetry)
 *     => Retry(maxRetries = 2, retryOn = java.io.IOException), Timeout(800)
 * }</pre>
 *
 * <p>Parsing checks everything that the text alone determines: the syntax, the pointcuts, and the names, types and
 * ranges of attributes. Immutable.
 *
 * @param name the file, as messages show it
 * @param rules in their order; empty if there is an error
 * @param errors the errors, each with file, line, cause and fix
 * @param warnings the warnings about text that may have been misread, in the same form
 */
public record RuleFile(String name, List<PointcutRule> rules, List<Problem> errors, List<Problem> warnings) {
    /** The conventional name of a rule file. */
    public static final String NAME = "reknit.rules";

    /** Common substitutes for {@code =>}, such as the arrows that word processors insert. */
    private static final Pattern ARROW = Pattern.compile("[⇒→➔➡⟹]|->");

    private static final Pattern NAMED =
            Pattern.compile("pointcut\\s+([\\p{Alpha}_]\\w*)\\s*\\(\\s*\\)\\s*:(.*)", Pattern.DOTALL);

    /** Makes defensive copies of the lists. */
    public RuleFile {
        rules = List.copyOf(rules);
        errors = List.copyOf(errors);
        warnings = List.copyOf(warnings);
    }

    /**
     * Parses a file in UTF-8, or in UTF-16 with a byte order mark. Errors are returned in {@link #errors}, not thrown.
     *
     * @param name the file, as messages are to show it
     */
    public static RuleFile parse(String name, byte[] content) {
        Texts.Text read;
        try {
            read = Texts.read(content);
        } catch (IOException unknown) {
            Problem problem = Problem.at(name, Problem.Severity.ERROR, String.valueOf(unknown.getMessage()));
            return new RuleFile(name, List.of(), List.of(problem), List.of());
        }
        List<Problem> warnings = new ArrayList<>();
        for (Statement each : Statement.of(read.text())) {
            if (read.isDoubtful(each.text())) {
                warnings.add(Problem.at(
                        name + ":" + each.line(),
                        Problem.Severity.WARNING,
                        "not UTF-8, and read as ISO 8859-1: " + each.text() + "; save the file in UTF-8"));
            }
        }
        RuleFile file = parse(name, read.text());
        return new RuleFile(name, file.rules(), file.errors(), warnings);
    }

    /**
     * Parses a string. Errors are returned in {@link #errors}, not thrown.
     *
     * @param name the file, as messages are to show it
     */
    public static RuleFile parse(String name, String text) {
        List<PointcutRule> rules = new ArrayList<>();
        List<Problem> errors = new ArrayList<>();
        Map<String, Expression> named = new LinkedHashMap<>();
        for (Statement each : Statement.of(text)) {
            try {
                PointcutRule rule = read(name, each, named);
                if (rule != null) {
                    rules.add(rule);
                }
            } catch (RuleException wrong) {
                errors.add(Problem.at(
                        name + ":" + each.line(), Problem.Severity.ERROR, String.valueOf(wrong.getMessage())));
            }
        }
        return new RuleFile(name, errors.isEmpty() ? rules : List.of(), errors, List.of());
    }

    private static @Nullable PointcutRule read(String file, Statement statement, Map<String, Expression> named) {
        String text = statement.text();
        if (text.startsWith("pointcut") && !text.contains("=>")) {
            define(text, named);
            return null;
        }
        int arrow = text.indexOf("=>");
        if (arrow < 0) {
            throw new RuleException("there is no => in \"" + text + '"'
                    + (ARROW.matcher(text).find() ? ", was => meant?" : "")
                    + "; allowed: POINTCUT => POLICY, POLICY… or pointcut NAME(): POINTCUT; a line that"
                    + " continues the one before begins with a blank");
        }
        Expression pointcut = Expression.parse(text.substring(0, arrow).trim(), named);
        return new PointcutRule(
                file,
                statement.line(),
                pointcut,
                PolicyText.parse(text.substring(arrow + 2).trim()));
    }

    private static void define(String text, Map<String, Expression> named) {
        Matcher form = NAMED.matcher(text);
        if (!form.matches()) {
            throw new RuleException("\"" + text + "\" is not the form of a named pointcut; allowed: pointcut NAME():"
                    + " POINTCUT, without parameters");
        }
        String name = form.group(1);
        if (named.containsKey(name)) {
            throw new RuleException("there is a pointcut " + name + "() already; give this one another name");
        }
        named.put(name, Expression.parse(form.group(2).trim(), named));
    }
}
