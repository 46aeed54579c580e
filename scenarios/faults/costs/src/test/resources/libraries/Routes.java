package com.acme;

import dev.reknit.*;
import java.util.function.IntConsumer;
import org.jgrapht.Graph;
import org.jgrapht.graph.*;

/** Replaces one edge in a graph of JGraphT, whose vertices are entities. */
public class Routes {
    private final Graph<Stop, DefaultEdge> graph = new SimpleDirectedGraph<>(DefaultEdge.class);

    static class Stop {
        private int number;

        Stop(int number) { this.number = number; }

        @Override public boolean equals(Object other) { return other instanceof Stop stop && stop.number == number; }

        @Override public int hashCode() { return number; }
    }

    @Checkpointed
    void replace(int from, int to) {
        graph.removeEdge(new Stop(from), new Stop(to));
        graph.addEdge(new Stop(from), new Stop(to));
    }

    public static IntConsumer workload(int size) {
        Routes routes = new Routes();
        for (int i = 0; i < size; i++) routes.graph.addVertex(new Stop(i));
        for (int i = 0; i < size; i++) routes.graph.addEdge(new Stop(i), new Stop((i + 1) % size));
        return step -> routes.replace(step % size, (step + 1) % size);
    }
}
