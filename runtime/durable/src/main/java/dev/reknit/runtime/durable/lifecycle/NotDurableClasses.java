package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.CheckpointEvent;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports, once for each class and environment, an object that is not durable although its superclass is. */
public final class NotDurableClasses {
    private final ClassValue<AtomicBoolean> reported = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private NotDurableClasses() {}

    public static void report(Environment environment, Class<?> type, String reason) {
        NotDurableClasses classes = environment.part(NotDurableClasses.class, _ -> new NotDurableClasses());
        if (!classes.reported.get(type).getAndSet(true)) {
            environment.publish(new CheckpointEvent.Impossible(type, reason));
        }
    }
}
