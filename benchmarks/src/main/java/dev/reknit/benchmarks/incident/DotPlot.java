package dev.reknit.benchmarks.incident;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Draws the percentage of answered calls as SVG, with a row for each incident and a panel for each library. The picture
 * has its own background, since it cannot know that of the page.
 */
final class DotPlot {
    private static final int LEFT = 300;
    private static final int TOP = 112;
    private static final int PANEL = 150;
    private static final int ROW = 22;
    private static final String INK = "#24292f";

    private record Library(String name, String colour, Contender byDefault, Contender tuned) {}

    private static final List<Library> LIBRARIES = List.of(
            new Library("Reknit", "#0072b2", Contender.RETRY_BREAKER, Contender.RESILIENT),
            new Library("Resilience4j", INK, Contender.RESILIENCE4J, Contender.RESILIENCE4J_TUNED),
            new Library("Failsafe", INK, Contender.FAILSAFE, Contender.FAILSAFE_TUNED),
            new Library("Netflix's limits", INK, Contender.NETFLIX, Contender.NETFLIX_TUNED));

    private final StringBuilder svg = new StringBuilder();

    private DotPlot() {}

    /** Each row has the outcomes of all contenders, by title. */
    static String of(Map<Incident, Map<String, Outcomes>> rows) {
        DotPlot plot = new DotPlot();
        plot.legend();
        int y = TOP;
        for (var each : rows.entrySet()) {
            plot.row(y, each.getKey().name(), each.getValue());
            y += ROW;
        }
        return """
                <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %s %s' font-family='Helvetica, Arial, sans-serif' \
                font-size='13'>
                <rect width='100%%' height='100%%' rx='6' fill='white'/>
                %s</svg>
                """.formatted(LEFT + LIBRARIES.size() * PANEL, y, plot.svg);
    }

    private void legend() {
        text(16, 22, "font-weight='bold' font-size='15'", "Calls answered, in percent");
        bar(16, 44, 24);
        text(48, 44, "", "no guard");
        dot(LEFT, 22, INK, "white");
        text(LEFT + 12, 22, "", "default settings; for Reknit, @Retry @CircuitBreaker");
        dot(LEFT, 44, INK, INK);
        text(LEFT + 12, 44, "", "tuned on these incidents, with its figure; for Reknit, the preset @Resilient");
        int x = LEFT;
        for (Library each : LIBRARIES) {
            text(x + 50, TOP - 38, "text-anchor='middle' font-weight='bold'", each.name());
            for (int percent = 0; percent <= 100; percent += 50) {
                text(x + percent, TOP - 20, "text-anchor='middle' font-size='11'", Integer.toString(percent));
            }
            x += PANEL;
        }
    }

    private void row(int y, String incident, Map<String, Outcomes> outcomes) {
        text(LEFT - 14, y, "text-anchor='end'", incident);
        int x = LEFT;
        for (Library each : LIBRARIES) {
            int tuned = answered(outcomes, each.tuned());
            svg.append("<path d='M%s %sh100' stroke='#d0d7de'/>\n".formatted(x, y));
            bar(x, y, answered(outcomes, Contender.NONE));
            dot(x + answered(outcomes, each.byDefault()), y, each.colour(), "white");
            dot(x + tuned, y, each.colour(), each.colour());
            text(x + 132, y, "text-anchor='end'", Integer.toString(tuned));
            x += PANEL;
        }
    }

    private static int answered(Map<String, Outcomes> outcomes, Contender contender) {
        return (int)
                Math.round(Objects.requireNonNull(outcomes.get(contender.title)).answered());
    }

    private void bar(int x, int y, int width) {
        svg.append("<path d='M%s %sh%s' stroke='#d0d7de' stroke-width='12'/>\n".formatted(x, y, width));
    }

    /** A filled dot fits into a hollow one, so that both remain visible if they coincide. */
    private void dot(int x, int y, String stroke, String fill) {
        svg.append("<circle cx='%s' cy='%s' r='%s' stroke='%s' fill='%s'/>\n"
                .formatted(x, y, fill.equals(stroke) ? 3.5 : 6, stroke, fill));
    }

    private void text(int x, int y, String attributes, String text) {
        svg.append("<text x='%s' y='%s' fill='%s' %s>%s</text>\n".formatted(x, y + 4, INK, attributes, text));
    }
}
