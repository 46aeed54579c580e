package dev.reknit.scenarios.policies;

import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Redundant fields, one for each strategy, that share the same pool members. */
public final class Pooled {
    /** The interface of the pool's members. */
    public interface Node {
        int find(String words);

        CompletableFuture<Integer> findLater(@Key String words);
    }

    private final List<Node> nodes;

    @Redundant(from = "nodes", strategy = Strategy.LEAST_LOADED, weight = "weight")
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    @Idempotent
    private Node leastLoaded;

    @Redundant(from = "nodes", strategy = Strategy.FASTEST, delay = 20)
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    @Idempotent
    private Node fastest;

    @Redundant(from = "nodes", strategy = Strategy.VOTE, agree = "isSame")
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    private Node votes;

    @Redundant(from = "nodes", accept = "isFound", timeout = 1_000)
    @SuppressWarnings("NullAway.Init") // filled by Reknit
    @Idempotent
    private Node tested;

    public Pooled(List<Node> nodes) {
        this.nodes = nodes;
    }

    private double weight(Node node) {
        return 1;
    }

    private boolean isSame(Integer one, Integer other) {
        return one.equals(other);
    }

    private boolean isFound(int result) {
        return result >= 0;
    }

    /** Returns the pool that uses the given strategy. The pool for {@link Strategy#FAILOVER} also tests results. */
    public Node node(Strategy strategy) {
        return switch (strategy) {
            case LEAST_LOADED -> leastLoaded;
            case FASTEST -> fastest;
            case VOTE -> votes;
            case FAILOVER, ROUND_ROBIN -> tested;
        };
    }
}
