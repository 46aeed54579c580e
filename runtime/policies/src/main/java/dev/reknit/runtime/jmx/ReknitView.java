package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.view.ProgramView;
import dev.reknit.runtime.view.StoreView;
import java.lang.module.ModuleDescriptor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The MXBean view of an environment. */
record ReknitView(Environment environment) implements ReknitMXBean {
    @Override
    public String getVersion() {
        // The version is in the manifest for a jar on the class path, and in the descriptor for a module.
        String version = Environment.class.getPackage().getImplementationVersion();
        ModuleDescriptor module = Environment.class.getModule().getDescriptor();
        if (version != null || module == null) {
            return version == null ? "unknown" : version;
        }
        return module.rawVersion().orElse("unknown");
    }

    @Override
    public int getMethods() {
        return environment.states().methods().size();
    }

    @Override
    public String getProgram() {
        return environment.view().toJson();
    }

    @Override
    public ProgramView view() {
        ProgramView all = environment.view();
        return new ProgramView(
                all.methods(),
                all.breakers(),
                all.bulkheads(),
                all.rateLimits(),
                all.pools(),
                all.atomics(),
                all.stores().stream().map(ReknitView::withoutObjects).toList());
    }

    private static StoreView withoutObjects(StoreView store) {
        return new StoreView(
                store.name(),
                store.where(),
                store.ended(),
                List.of(),
                store.unsaved(),
                store.checkpoints(),
                store.failedCheckpoints(),
                store.longestPauseNanos(),
                store.safePosition());
    }

    @Override
    public Map<String, Long> meterValues(String[] prefixes) {
        Map<String, Long> values = new LinkedHashMap<>();
        for (Meter each : environment.metrics().meters()) {
            if (Stream.of(prefixes).anyMatch(each.type().name()::startsWith)) {
                values.put(each.toString(), each.value());
            }
        }
        return values;
    }

    @Override
    public Map<String, long[]> getLifetimes() {
        return bySubject(Lifetimes.of(environment));
    }

    @Override
    public Map<String, long[]> lifetimesOfLast(long minutes) {
        return bySubject(Lifetimes.ofLast(Duration.ofMinutes(minutes), environment));
    }

    private static Map<String, long[]> bySubject(List<Lifetimes> seen) {
        Map<String, long[]> all = new LinkedHashMap<>();
        for (Lifetimes each : seen) {
            all.put(each.subject(), new long[] {
                each.failures(), each.upNanos(), each.repairs(), each.downNanos(), each.members(), each.needed()
            });
        }
        return all;
    }

    @Override
    public Map<String, String> rejectedSettings() {
        return environment.configuration().rejections();
    }

    @Override
    public boolean stopping() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // This thread is no hook.
            return false;
        } catch (IllegalStateException shutdownInProgress) {
            return true;
        }
    }

    @Override
    public int getMeters() {
        return environment.metrics().meters().size();
    }

    @Override
    public boolean isCountingSuccesses() {
        return environment.metrics().countsSuccesses();
    }

    @Override
    public void setCountingSuccesses(boolean on) {
        environment.metrics().countSuccesses(on);
    }

    @Override
    public String[] eventsAfter(long number) {
        return Stream.of(eventsWithMethodsAfter(number))
                .map(each -> each.substring(each.indexOf('\t') + 1))
                .toArray(String[]::new);
    }

    @Override
    public String[] eventsWithMethodsAfter(long number) {
        return LatestEvents.of(environment).after(number).toArray(String[]::new);
    }
}
