package dev.reknit.weaver.rules;

import dev.reknit.InUnit;
import dev.reknit.runtime.config.Durations;
import dev.reknit.runtime.config.Numerals;
import dev.reknit.runtime.config.Spelling;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationModel.EnumValue;
import dev.reknit.weaver.select.PolicyAnnotation;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the right side of a rule: annotations in Java syntax, without the {@code @}. Classes are given by their binary
 * names, with or without {@code .class}, and enum constants by their simple names.
 */
final class PolicyText {
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"");

    /** Detects a comma used as a decimal or thousands separator. No valid rule has two numbers in a row. */
    private static final Pattern NUMBER_WITH_COMMA = Pattern.compile("(?<![\\w.])\\d+,\\d+(?![\\w.])");

    private static final Pattern NUMBER = Pattern.compile("[+-]?[\\d_]+[lL]?");

    private final Tokens tokens;

    private PolicyText(String text) {
        this.tokens = new Tokens(text);
    }

    /** Parses one or more policies. */
    static List<AnnotationModel> parse(String text) {
        if (text.isEmpty()) {
            throw new RuleException("there is no policy after =>; allowed: " + names());
        }
        Matcher comma = NUMBER_WITH_COMMA.matcher(QUOTED.matcher(text).replaceAll("\"\""));
        if (comma.find()) {
            throw new RuleException(comma.group() + " has a comma" + Numerals.meant(comma.group()));
        }
        PolicyText reader = new PolicyText(text);
        List<AnnotationModel> policies = new ArrayList<>();
        do {
            AnnotationModel policy = reader.parsePolicy();
            if (AnnotationModel.find(policies, policy.descriptor()).isPresent()) {
                throw new RuleException("names a policy twice: " + text + "; give its attributes together");
            }
            policies.add(policy);
        } while (reader.tokens.takeIf(","));
        reader.tokens.expectEnd("a comma and another policy");
        policies.forEach(ValueRanges::check);
        return policies;
    }

    private AnnotationModel parsePolicy() {
        tokens.takeIf("@");
        PolicyAnnotation guard = findPolicy(tokens.take("the name of a policy"));
        Map<String, Object> values = new LinkedHashMap<>();
        if (tokens.takeIf("(") && !tokens.takeIf(")")) {
            do {
                parseAttribute(guard, values);
            } while (tokens.takeIf(","));
            tokens.expect(")");
        }
        values.replaceAll((name, value) -> value instanceof DurationText duration ? duration.inUnits(values) : value);
        return new AnnotationModel(guard.descriptor(), values);
    }

    /** Parses {@code name = value}, or a value alone for the attribute {@code value}. */
    private void parseAttribute(PolicyAnnotation guard, Map<String, Object> values) {
        String name = tokens.isBefore("=") ? tokens.take("an attribute") : "value";
        if (!name.equals("value") || tokens.isNext("=")) {
            tokens.expect("=");
        }
        Method attribute = findAttribute(guard.annotation(), name);
        if (values.containsKey(name)) {
            throw new RuleException(guard.annotation().getSimpleName() + " has " + name + " twice");
        }
        String display = guard.annotation().getSimpleName() + "." + name;
        if (attribute.isAnnotationPresent(InUnit.class) && !tokens.isNext(NUMBER)) {
            values.put(name, new DurationText(display, attribute, unquoted(tokens.take("a value"))));
        } else {
            values.put(name, parseValue(display, attribute.getReturnType()));
        }
    }

    private static String unquoted(String word) {
        return word.length() > 1 && word.startsWith("\"") ? word.substring(1, word.length() - 1) : word;
    }

    private Object parseValue(String attribute, Class<?> type) {
        if (!type.isArray()) {
            return RuleValue.of(attribute, type, tokens.take("a value"));
        }
        List<Object> elements = new ArrayList<>();
        if (!tokens.takeIf("{")) {
            elements.add(RuleValue.of(attribute, type.getComponentType(), tokens.take("a value")));
        } else if (!tokens.takeIf("}")) {
            do {
                elements.add(RuleValue.of(attribute, type.getComponentType(), tokens.take("a value")));
            } while (tokens.takeIf(","));
            tokens.expect("}");
        }
        return elements;
    }

    /** A duration such as {@code 800ms}, kept as text until the annotation's unit is known. */
    private record DurationText(String display, Method attribute, String word) {
        Object inUnits(Map<String, Object> values) {
            String unitName = Objects.requireNonNull(attribute.getAnnotation(InUnit.class))
                    .value();
            Object unit = values.get(unitName);
            try {
                ChronoUnit written = unit instanceof EnumValue constant
                        ? ChronoUnit.valueOf(constant.name())
                        : (ChronoUnit) findAttribute(attribute.getDeclaringClass(), unitName)
                                .getDefaultValue();
                return Durations.parse(word, written, display.substring(0, display.indexOf('.') + 1) + unitName);
            } catch (IllegalArgumentException refused) {
                throw new RuleException(display + " = " + word + ": " + refused.getMessage());
            }
        }
    }

    private static PolicyAnnotation findPolicy(String name) {
        String simple = name.startsWith("dev.reknit.") ? name.substring("dev.reknit.".length()) : name;
        for (PolicyAnnotation each : PolicyAnnotation.values()) {
            if (each.isConfigurable() && each.annotation().getSimpleName().equals(simple)) {
                return each;
            }
        }
        throw new RuleException("there is no policy " + name
                + suggestion(
                        name,
                        Stream.of(PolicyAnnotation.values())
                                .filter(PolicyAnnotation::isConfigurable)
                                .map(each -> each.annotation().getSimpleName()))
                + "; allowed: " + names());
    }

    private static Method findAttribute(Class<?> annotation, String name) {
        for (Method each : annotation.getDeclaredMethods()) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        List<String> known = Stream.of(annotation.getDeclaredMethods())
                .map(Method::getName)
                .sorted()
                .toList();
        throw new RuleException(annotation.getSimpleName() + " has no attribute " + name
                + suggestion(name, known.stream()) + "; allowed: " + String.join(", ", known));
    }

    private static String names() {
        return Stream.of(PolicyAnnotation.values())
                .filter(PolicyAnnotation::isConfigurable)
                .map(each -> each.annotation().getSimpleName())
                .collect(Collectors.joining(", "));
    }

    private static String suggestion(String name, Stream<String> known) {
        return Spelling.nearest(name, known)
                .map(each -> ", was " + each + " meant?")
                .orElse("");
    }
}
