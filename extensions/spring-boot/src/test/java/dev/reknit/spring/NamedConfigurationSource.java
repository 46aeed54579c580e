package dev.reknit.spring;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.InUnit;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.StringUtils;

/** Generates the source of {@code NamedConfiguration} from the annotations and their javadoc. */
final class NamedConfigurationSource {
    static final List<Class<? extends Annotation>> POLICIES = List.of(
            Retry.class,
            Timeout.class,
            CircuitBreaker.class,
            Bulkhead.class,
            RateLimit.class,
            Fallback.class,
            Hedge.class,
            Redundant.class,
            Locked.class,
            LeaderOnly.class,
            Classify.class,
            Idempotent.class);
    static final String ATTEMPTS = "The maximum number of attempts, including the first; replaces max-retries.";

    /** The descriptions of the flags that are no attributes. */
    static final Map<String, String> FLAGS = Map.of(
            PolicyOptions.TRIALS_BY_RATIO,
            "Whether the ratios judge the trials of a half-open breaker, instead of its first failure.",
            PolicyOptions.IGNORE_SKIPPED,
            "Whether the exceptions in skip-on are not counted, instead of counting as successes.",
            PolicyOptions.AFTER_CONFLICT,
            "Whether a call is retried although a rollback within it has kept changes.",
            PolicyOptions.DISCARD_LATE_RESULT,
            "Whether a checkpointed method that returns after its timeout fails, although its changes stay.");

    private static final Path FILE = Path.of("src/main/java/dev/reknit/spring/internal/NamedConfiguration.java");
    private static final Pattern LINK = Pattern.compile("\\{@link\\w* (\\S+?)(?: ([^}]+))?}");
    private static final Pattern QUALIFIED = Pattern.compile("(?:[a-z]+\\.)+([A-Z]\\w*)");

    private final Set<String> imports = new TreeSet<>();

    private record Property(String type, String name, String description) {}

    private NamedConfigurationSource() {}

    static void write() throws IOException {
        NamedConfigurationSource source = new NamedConfigurationSource();
        List<Property> properties = new ArrayList<>(List.of(
                new Property("Boolean", "enabled", "Whether the policies are enabled."),
                new Property("String", "order", "All policies, outermost first.")));
        StringBuilder nested = new StringBuilder();
        for (Class<? extends Annotation> each : POLICIES) {
            String name = each.getSimpleName();
            String summary = "The attributes of {@code @" + name + "}.";
            properties.add(new Property(name + "Keys", StringUtils.uncapitalize(name), summary));
            nested.append(source.record(name + "Keys", summary, properties(each), "    "))
                    .append("}\n\n");
        }
        String type = source.record(
                "NamedConfiguration",
                "The keys of a named configuration, from which IDEs complete and describe them. Nothing is bound to"
                        + " this class. {@code MetadataTest} generates it.",
                properties,
                "");
        Files.writeString(
                FILE,
                source.imports.stream()
                                .filter(each -> !each.matches("java\\.lang\\.\\w+"))
                                .map(each -> "import " + each + ";\n")
                                .collect(Collectors.joining("", "package dev.reknit.spring.internal;\n\n", "\n"))
                        + type + "\n" + nested + "}\n");
    }

    private static List<Property> properties(Class<? extends Annotation> policy) {
        List<Property> properties = new ArrayList<>();
        properties.add(new Property("Boolean", "enabled", "Whether the policy is enabled."));
        if (policy == Retry.class) {
            properties.add(new Property("Integer", "maxAttempts", ATTEMPTS));
        }
        PolicyOptions.flags(policy.getSimpleName())
                .forEach(each -> properties.add(new Property("Boolean", each, FLAGS.get(each))));
        Stream.of(policy.getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .forEach(each -> properties.add(new Property(type(each), each.getName(), description(each))));
        return properties;
    }

    private static String type(Method attribute) {
        if (attribute.isAnnotationPresent(InUnit.class)) {
            return "java.time.Duration";
        }
        String type = attribute.getReturnType().isPrimitive()
                ? MethodType.methodType(attribute.getReturnType())
                        .wrap()
                        .returnType()
                        .getName()
                : attribute.getGenericReturnType().getTypeName();
        return type.endsWith("[]") ? "java.util.List<" + type.replace("[]", "") + ">" : type;
    }

    /** Returns a record up to its opening brace. */
    private String record(String name, String summary, List<Property> properties, String indent) {
        StringBuilder text = new StringBuilder(indent + "/**\n" + wrapped(summary, indent, "") + indent + " *\n");
        for (Property each : properties) {
            String description = each.description().replace("<", "&lt;").replace(">", "&gt;");
            text.append(wrapped("@param " + each.name() + " " + description, indent, "    "));
        }
        String components =
                properties.stream().map(each -> each.type() + " " + each.name()).collect(Collectors.joining(", "));
        return text + indent + " */\n" + indent + "public record " + name + "("
                + QUALIFIED.matcher(components).replaceAll(found -> {
                    imports.add(found.group());
                    return found.group(1);
                })
                + ") {";
    }

    private static String wrapped(String text, String indent, String continued) {
        StringBuilder lines = new StringBuilder();
        StringBuilder line = new StringBuilder(indent + " *");
        for (String word : text.split(" ")) {
            if (line.length() + word.length() >= 120) {
                lines.append(line).append('\n');
                line = new StringBuilder(indent + " *" + continued);
            }
            line.append(' ').append(word);
        }
        return lines.append(line).append('\n').toString();
    }

    /** Returns the first sentence of an attribute's javadoc as plain text, with attributes named as Spring does. */
    static String description(Method attribute) {
        String source;
        try {
            source = Files.readString(Path.of(
                    "../../annotations/src/main/java",
                    attribute.getDeclaringClass().getName().replace('.', '/') + ".java"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        Matcher declaration = Pattern.compile("(?m)^    [^ /*].* " + attribute.getName() + "\\(\\)( default |;)")
                .matcher(source);
        if (!declaration.find()) {
            throw new AssertionError("no declaration of " + attribute);
        }
        int start = source.lastIndexOf("/**", declaration.start()) + "/**".length();
        String javadoc = source.substring(start, source.indexOf("*/", start))
                .replaceAll("\\s*\\n\\s*\\*?\\s*", " ")
                // A duration in Spring's settings has its own unit.
                .replaceAll(",? in \\{@link #\\w*[uU]nit\\(\\)}", "")
                .replaceAll("\\{@code ([^}]*)}", "$1")
                .replaceAll("</?\\w+>", "");
        return LINK.matcher(javadoc)
                .replaceAll(
                        link -> Matcher.quoteReplacement(link.group(2) != null ? link.group(2) : name(link.group(1))))
                .strip()
                .replaceFirst("\\. .*", ".");
    }

    private static String name(String reference) {
        String member = reference.substring(Math.max(reference.lastIndexOf('#'), reference.lastIndexOf('.')) + 1);
        return member.endsWith("()") ? RuntimeKeys.kebab(member.replace("()", "")) : member;
    }
}
