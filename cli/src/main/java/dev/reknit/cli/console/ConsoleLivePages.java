package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.console.Endpoint;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.reliability.ReliabilityReport;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.view.BreakerView;
import dev.reknit.runtime.view.GuardedView;
import dev.reknit.runtime.view.PolicyView;
import dev.reknit.runtime.view.PoolView;
import dev.reknit.runtime.view.ProgramView;
import dev.reknit.workflow.internal.operator.Remedies;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The data of the pages about a running application. */
record ConsoleLivePages(ConsoleProgram program) {
    private static final int MAX_EVENTS = 100;
    private static final int MAX_BREAKERS = 1_000;

    Map<String, Endpoint> endpoints() {
        return Map.of(
                "rates", query -> program.rates().history(query.text("method")),
                "events", query -> events(query.text("method"), query.text("filter")),
                "methods", query -> methods(),
                "method", query -> method(query.text("id")),
                "pools", query -> pools(),
                "cluster", query -> clusters());
    }

    private List<String> events(String method, String filter) {
        List<String> words = List.of(filter.toLowerCase(Locale.ROOT).split(" "));
        return program.events()
                .filter(each -> method.isEmpty() || method.equals(each.method()))
                .map(ConsoleProgram.Event::line)
                .filter(line -> words.stream().allMatch(line.toLowerCase(Locale.ROOT)::contains))
                .limit(MAX_EVENTS)
                .toList();
    }

    private ConsoleJson methods() {
        ProgramView view = program.reading().view();
        List<ConsoleJson> breakers = view.breakers().stream()
                .sorted(Comparator.comparing(each -> each.state().equals("CLOSED")))
                .limit(MAX_BREAKERS)
                .map(each -> new ConsoleJson().with("view", each).verbatim("command", breakerCommand(program, each)))
                .toList();
        Function<GuardedView, String> names = names(view);
        return new ConsoleJson()
                .verbatim(
                        "methods",
                        view.methods().stream()
                                .map(each -> summary(each).with("name", names.apply(each)))
                                .toList())
                .verbatim("breakers", breakers)
                .with("omittedBreakers", view.breakers().size() - breakers.size())
                .with("bulkheads", view.bulkheads())
                .with("rateLimits", view.rateLimits())
                .with("atomics", view.atomics());
    }

    private ConsoleJson summary(GuardedView method) {
        return new ConsoleJson()
                .verbatim("id", ConsoleRates.id(method))
                .with("disabled", method.disabled())
                .with(
                        "policies",
                        method.policies().stream().map(PolicyView::name).toList())
                .with("rates", program.rates().recent(ConsoleRates.id(method)));
    }

    /** Returns the names of methods. A name includes the package if another class has the same simple name. */
    static Function<GuardedView, String> names(ProgramView view) {
        Map<String, Long> classes = view.methods().stream()
                .map(GuardedView::type)
                .distinct()
                .collect(Collectors.groupingBy(ConsoleLivePages::simpleName, Collectors.counting()));
        return method -> {
            String simple = simpleName(method.type());
            return (classes.getOrDefault(simple, 0L) > 1 ? method.type() : simple) + "." + method.method();
        };
    }

    private static String simpleName(String type) {
        return type.substring(type.lastIndexOf('.') + 1);
    }

    /**
     * Returns the command that opens a closed breaker, or resets a breaker in any other state. Returns null for a
     * per-key breaker.
     */
    static @Nullable String breakerCommand(ConsoleProgram program, BreakerView breaker) {
        return program.reading().operable().contains(breaker.name())
                ? "reknit breaker " + program.pid() + " " + Remedies.quoted(breaker.name())
                        + (breaker.state().equals("CLOSED") ? " open" : " reset")
                : null;
    }

    private ConsoleJson method(String id) {
        GuardedView method = program.reading().view().methods().stream()
                .filter(each -> ConsoleRates.id(each).equals(id))
                .findFirst()
                .orElseThrow(() -> new CannotException("There is no guarded method " + id + "."));
        // All overloads of a method share one set of observations, whose subject is the method tag of their meters.
        Predicate<String> isOwn = subject ->
                method.numbers().keySet().stream().anyMatch(each -> each.contains("{method=\"" + subject + "\""));
        return summary(method)
                .verbatim("site", method.declaringType() + "." + method.method())
                .with("view", method)
                .with("reliability", reliability(isOwn));
    }

    private ConsoleJson pools() {
        List<PoolView> pools =
                program.reading().view().pools().stream().distinct().toList();
        Set<String> fields = program.reading().lifetimes().stream()
                .filter(each -> each.members() > 0)
                .map(Lifetimes::subject)
                .collect(Collectors.toSet());
        return new ConsoleJson()
                .with("pools", pools)
                .with("reliability", reliability(subject -> fields.contains(subject.split("/", 2)[0])));
    }

    private Map<String, Object> reliability(Predicate<String> subjects) {
        List<Lifetimes> selected = program.reading().lifetimes().stream()
                .filter(each -> subjects.test(each.subject()))
                .toList();
        return new ReliabilityReport(selected, 0.9, 24).values();
    }

    private ConsoleJson clusters() {
        Map<String, List<MemberStatus>> members = program.clusters().value();
        return new ConsoleJson()
                .with("pid", program.pid())
                .with("clusters", members)
                .with("failure", program.clusters().failure());
    }
}
