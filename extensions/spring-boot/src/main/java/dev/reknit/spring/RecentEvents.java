package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.OccurrenceListener;
import dev.reknit.runtime.event.Severity;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;

/** Buffers the latest events, except those that serve only for debugging. Thread-safe. */
final class RecentEvents implements OccurrenceListener, InitializingBean, DisposableBean {
    private final int size;
    private final Deque<Occurrence> latest = new ArrayDeque<>();

    RecentEvents(int size) {
        this.size = size;
    }

    @Override
    public void afterPropertiesSet() {
        Environment.system().add(this);
    }

    @Override
    public void on(Occurrence occurrence) {
        if (occurrence.event().severity() != Severity.DEBUG) {
            synchronized (latest) {
                latest.addLast(occurrence);
                if (latest.size() > size) {
                    latest.removeFirst();
                }
            }
        }
    }

    /** Returns the buffered events, oldest first. */
    List<Occurrence> all() {
        synchronized (latest) {
            return List.copyOf(latest);
        }
    }

    @Override
    public void destroy() {
        Environment.system().remove(this);
    }
}
