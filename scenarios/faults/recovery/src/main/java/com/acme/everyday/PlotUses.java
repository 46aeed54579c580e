package com.acme.everyday;

/** The operations on a plot. */
final class PlotUses extends Uses<Plot> {
    PlotUses() {
        super("Plot plot = new Plot();", Plot::new);
        journaled("plot.grow(30);", (plot, a, b) -> plot.grow(30));
        journaled("plot.save();", (plot, a, b) -> plot.save());
        other(
                "for (Plot.Row each : plot.rows()) each.cells[%a % 3]++;",
                (plot, a, b) -> {
                    for (Plot.Row each : plot.rows()) {
                        each.cells[a % 3]++;
                    }
                });
    }
}
