package dev.reknit.benchmarks.incident;

import dev.reknit.runtime.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/** One guard in one incident. With the same seed, all guards get the same calls. */
final class Trial {
    private static final int BURSTS = 4;

    private final Incident incident;
    private final EventLoop loop;
    private final SplittableRandom random;
    private final Server server;
    private final Outcomes outcomes;
    private final List<Endpoint> clients = new ArrayList<>();
    private long arrivalNanos;
    private int running;

    private Trial(Incident incident, boolean real, long seed) {
        this.incident = incident;
        loop = new EventLoop(real);
        random = new SplittableRandom(seed);
        server = new Server(incident, loop, random.split());
        outcomes = new Outcomes(incident, server);
    }

    static Outcomes inVirtualTime(Incident incident, Function<Client, Endpoint> guard, long seed) {
        Trial trial = new Trial(incident, false, seed);
        return trial.run(trial.server, guard);
    }

    static Outcomes overHttp(Incident incident, Function<Client, Endpoint> guard, long seed) {
        Trial trial = new Trial(incident, true, seed);
        try (HttpTransport http = new HttpTransport(trial.server, trial.loop)) {
            return trial.run(http, guard);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Outcomes run(Endpoint target, Function<Client, Endpoint> guard) {
        Environment.Binding binding = new Environment(loop, loop, random.split()).bind();
        try (binding) {
            for (int i = 0; i < incident.traffic().clients(); i++) {
                clients.add(guard.apply(
                        new Client("client" + i, target, incident.traffic().timeoutNanos(), loop)));
            }
            for (int i = 0; incident.kind() == Incident.Kind.BURSTS && i < BURSTS; i++) {
                loop.schedule(incident.startNanos() + i * incident.durationNanos() / BURSTS, this::burst);
            }
            arrivalNanos = loop.nanoTime();
            arrive();
            loop.runUntil(() -> arrivalNanos >= incident.trafficEndNanos() && running == 0);
        }
        return outcomes;
    }

    private void arrive() {
        call();
        arrivalNanos += (long) (random.nextExponential()
                * EventLoop.SECOND
                / incident.traffic().rate());
        if (arrivalNanos < incident.trafficEndNanos()) {
            loop.schedule(arrivalNanos - loop.nanoTime(), this::arrive);
        }
    }

    private void burst() {
        for (int i = 0; i < incident.severity(); i++) {
            call();
        }
    }

    private void call() {
        long start = loop.nanoTime();
        running++;
        var unused = clients.get(random.nextInt(clients.size())).send().whenComplete((value, failure) -> {
            running--;
            outcomes.add(start, loop.nanoTime(), failure == null);
        });
    }
}
