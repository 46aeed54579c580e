package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Fields;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A test's own environment, with a manual clock and recorded events. It is bound to the thread until it is closed. */
final class World implements AutoCloseable {
    final ManualTime time = new ManualTime();
    final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final Environment.Binding binding;

    World() {
        Environment environment = new Environment(time, time, null);
        environment.add(event -> {
            synchronized (events) {
                events.add(event);
                events.notifyAll();
            }
        });
        binding = environment.bind();
    }

    /** Returns the code and values of each event, and forgets the events. */
    List<String> log() {
        List<String> lines = events.stream().map(World::line).toList();
        events.clear();
        return lines;
    }

    private static String line(Event event) {
        StringJoiner line = new StringJoiner(" ");
        Fields fields = (name, value) -> line.add(name + "=" + value);
        Events.fields(event, fields);
        return line.toString();
    }

    <T extends Event> List<T> events(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Waits until there is such an event. */
    void await(Class<? extends Event> type) throws InterruptedException {
        long end = System.nanoTime() + 10_000_000_000L;
        synchronized (events) {
            while (events(type).isEmpty()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    throw new AssertionError("no " + type.getSimpleName() + " in " + events);
                }
                events.wait(1 + left / 1_000_000);
            }
        }
    }

    @Override
    public void close() {
        binding.close();
    }
}
