package com.acme;

import java.util.*;
import org.jgrapht.Graph;
import org.jgrapht.graph.*;

class Network {
    static org.jgrapht.Graph<Integer, org.jgrapht.graph.DefaultWeightedEdge> create() {
        return new DirectedWeightedPseudograph<>(DefaultWeightedEdge.class);
    }

    static void edit(Graph<Integer, DefaultWeightedEdge> graph, Random random) {
        int from = random.nextInt(25);
        int to = random.nextInt(25);
        switch (random.nextInt(6)) {
            case 0 -> graph.removeVertex(from);
            case 1 -> graph.removeEdge(from, to);
            case 2 -> graph.edgeSet().stream().skip(from).findFirst().ifPresent(each -> graph.setEdgeWeight(each, to));
            default -> {
                graph.addVertex(from);
                graph.addVertex(to);
                graph.setEdgeWeight(graph.addEdge(from, to), random.nextInt(9));
            }
        }
    }

    static String show(Graph<Integer, DefaultWeightedEdge> graph) {
        StringBuilder all = new StringBuilder();
        graph.edgeSet().forEach(each -> all.append(each).append(graph.getEdgeWeight(each)));
        for (int each : graph.vertexSet()) {
            all.append(each).append(graph.outgoingEdgesOf(each)).append(graph.incomingEdgesOf(each));
            all.append(graph.getAllEdges(each, 1));
        }
        return all.toString();
    }
}
