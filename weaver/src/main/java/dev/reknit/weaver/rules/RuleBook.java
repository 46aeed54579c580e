package dev.reknit.weaver.rules;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.select.Rules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.aspectj.weaver.patterns.Pointcut;

/** The rules of several files, in order of precedence: earlier files first, then earlier lines. Immutable. */
public final class RuleBook {
    /** No rules. */
    public static final RuleBook EMPTY = new RuleBook(List.of());

    private final List<PointcutRule> rules;
    /** The quick test of each rule, at the same index as in {@link #rules}. */
    private final List<NameTest> tests = new ArrayList<>();

    /** The descriptor suffixes of the annotations that the rules also look for on superclasses. */
    private final List<byte[]> inheritedAnnotations;

    /** Whether the supertypes of JDK classes must be read too, because a rule may select a method by one of them. */
    private boolean supertypesOfPlatform;

    private RuleBook(List<PointcutRule> rules) {
        this.rules = rules;
        NameTests nameTests = new NameTests();
        this.inheritedAnnotations = nameTests.inheritedAnnotations(); // A live list, which the loop fills.
        for (PointcutRule each : rules) {
            Pointcut parsed = each.pointcut().parse();
            tests.add(nameTests.of(parsed));
            supertypesOfPlatform |= PlatformNames.inSupertypes(parsed);
        }
    }

    /** Creates the rules for JDK classes, all of whose supertypes are JDK classes too. */
    private RuleBook(List<PointcutRule> rules, List<NameTest> tests, List<byte[]> inheritedAnnotations) {
        this.rules = rules;
        this.inheritedAnnotations = inheritedAnnotations;
        this.tests.addAll(tests);
        this.supertypesOfPlatform = true;
    }

    /** Collects the rules of several files. A file with errors contributes none. */
    public static RuleBook of(Collection<RuleFile> files) {
        List<PointcutRule> rules =
                files.stream().flatMap(each -> each.rules().stream()).toList();
        return rules.isEmpty() ? EMPTY : new RuleBook(rules);
    }

    /** Whether there are no rules. */
    public boolean isEmpty() {
        return rules.isEmpty();
    }

    /** Returns these rules bound to an index, which is used to look up classes. */
    public Rules in(ClassIndex index) {
        return isEmpty()
                ? Rules.NONE
                : new BoundRules(
                        rules, tests, index, new Supertypes(index, supertypesOfPlatform, inheritedAnnotations));
    }

    /**
     * A warning for each rule that selected no method.
     *
     * @param matched the locations of the rules that selected a method
     */
    public List<Problem> unmatched(Collection<String> matched) {
        return rules.stream()
                .filter(each -> !matched.contains(each.place()))
                .map(each -> Problem.at(
                        each.place(),
                        Problem.Severity.WARNING,
                        "\"" + each.pointcut()
                                + "\" selects no method; look for a misspelled name, or remove the rule"))
                .toList();
    }

    /** The rules. */
    List<PointcutRule> rules() {
        return rules;
    }

    /**
     * Returns the rules that apply to JDK classes. A rule must opt in with a {@code within} pattern that starts with a
     * literal JDK package, and applies only to the classes that match this pattern.
     */
    public RuleBook ofPlatform() {
        List<PointcutRule> explicit = new ArrayList<>();
        List<NameTest> explicitTests = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            List<TypeNamePattern> packages =
                    PlatformNames.within(rules.get(i).pointcut().parse());
            if (!packages.isEmpty()) {
                explicit.add(rules.get(i));
                explicitTests.add(NameTest.both(names -> names.isInAny(packages), tests.get(i)));
            }
        }
        return explicit.isEmpty() ? EMPTY : new RuleBook(explicit, explicitTests, inheritedAnnotations);
    }
}
