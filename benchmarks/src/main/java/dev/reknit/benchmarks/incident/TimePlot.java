package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import java.util.List;
import java.util.Map;

/** Draws the answers of each second of an incident as SVG. */
final class TimePlot {
    private static final List<String> COLOURS = List.of("#777777", "#0072b2", "#d55e00", "#009e73", "#cc79a7");
    private static final int LEFT = 50;
    private static final int TOP = 40;
    private static final int WIDTH = 540;
    private static final int HEIGHT = 240;

    private final StringBuilder svg = new StringBuilder();
    private final Incident incident;

    private TimePlot(Incident incident) {
        this.incident = incident;
    }

    static String of(Incident incident, Map<String, Outcomes> row) {
        TimePlot plot = new TimePlot(incident);
        plot.axes();
        int index = 0;
        for (Map.Entry<String, Outcomes> each : row.entrySet()) {
            plot.series(index++, each.getKey(), each.getValue().answersBySecond());
        }
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 780 310' font-family='sans-serif' font-size='13'>\n"
                + "<rect width='780' height='310' fill='white'/>\n" + plot.svg + "</svg>\n";
    }

    private void axes() {
        long start = x(incident.startNanos());
        svg.append("<rect x='%s' y='%s' width='%s' height='%s' fill='#f3f0e8'/>\n"
                .formatted(start, TOP, x(incident.endNanos()) - start, HEIGHT));
        text(LEFT, TOP - 16, "black", "Answers a second: " + incident.name() + " (shaded)");
        for (int halves = 0; halves <= 3; halves++) {
            int answers = halves * incident.traffic().rate() / 2;
            svg.append("<path d='M%s %sh%s' stroke='#ddd'/>\n".formatted(LEFT, y(answers), WIDTH));
            text(LEFT - 35, y(answers) + 4L, "black", Integer.toString(answers));
        }
        for (long time = 0;
                time <= incident.trafficEndNanos();
                time += incident.traffic().countedNanos() / 4) {
            text(x(time) - 8, TOP + HEIGHT + 20, "black", time / SECOND + " s");
        }
    }

    private void series(int index, String title, int[] answers) {
        String colour = COLOURS.get(index % COLOURS.size());
        svg.append("<polyline fill='none' stroke-width='2' stroke='")
                .append(colour)
                .append("' points='");
        for (int second = 0; second < answers.length; second++) {
            svg.append(x(second * SECOND + SECOND / 2))
                    .append(',')
                    .append(y(answers[second]))
                    .append(' ');
        }
        svg.append("'/>\n");
        text(LEFT + WIDTH + 12, TOP + 20L * (index + 1), colour, title);
    }

    private void text(long x, long y, String colour, String text) {
        svg.append("<text x='%s' y='%s' fill='%s'>%s</text>\n".formatted(x, y, colour, text));
    }

    private long x(long nanos) {
        return LEFT + WIDTH * nanos / incident.trafficEndNanos();
    }

    private int y(int answers) {
        return TOP + HEIGHT - 2 * HEIGHT * answers / (3 * incident.traffic().rate());
    }
}
