package dev.reknit.benchmarks.incident;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.benchmarks.incident.Incident.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Five servers, of which the first suffers the incident. */
@SuppressWarnings("NullAway.Init") // Reknit assigns the pools.
final class Pools {
    private static final int SIZE = 5;

    private final List<Endpoint> members = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);

    @Idempotent
    @Redundant(from = "members")
    private Endpoint failover;

    @Idempotent
    @Redundant(from = "members", strategy = Strategy.ROUND_ROBIN)
    private Endpoint roundRobin;

    @Idempotent
    @Redundant(from = "members", strategy = Strategy.LEAST_LOADED)
    private Endpoint leastLoaded;

    private Pools(Client first, Incident.Traffic traffic) {
        Incident none = new Incident("healthy", Kind.SLOWER, 1, 0, 0, traffic);
        members.add(first);
        while (members.size() < SIZE) {
            members.add(new Server(none, first.loop(), random.split()));
        }
    }

    static List<Incident> incidents(Incident.Traffic traffic) {
        long all = traffic.countedNanos();
        return List.of(
                new Incident("one is six times slower", Kind.SLOWER, 6, all / 8, all, traffic),
                new Incident("one fails a third", Kind.FAILURES, 1 / 3.0, all / 8, all, traffic),
                new Incident("one is down", Kind.FAILURES, 1, all / 8, all, traffic),
                new Incident("one hangs", Kind.HANGS, 1, all / 8, all, traffic));
    }

    static Map<String, Function<Client, Endpoint>> guards(Incident.Traffic traffic) {
        Map<String, Function<Client, Endpoint>> guards = new LinkedHashMap<>();
        guards.put("random member", client -> new Pools(client, traffic).anyMember());
        guards.put("FAILOVER", client -> new Pools(client, traffic).failover);
        guards.put("ROUND_ROBIN", client -> new Pools(client, traffic).roundRobin);
        guards.put("LEAST_LOADED", client -> new Pools(client, traffic).leastLoaded);
        return guards;
    }

    private Endpoint anyMember() {
        return () -> members.get(random.nextInt(SIZE)).send();
    }
}
