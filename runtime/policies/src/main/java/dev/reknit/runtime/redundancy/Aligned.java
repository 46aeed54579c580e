package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.event.Site;

/**
 * A state transfer: an instance or a replica has received the state of another, because it contradicted the majority or
 * missed a call.
 *
 * @param site the field, or the class
 * @param instance the one that received the state
 * @param from the source of the state
 * @param tookNanos how long it took, in nanoseconds
 */
public record Aligned(Site site, String instance, String from, long tookNanos) implements ExtensionEvent {
    @Override
    public EventCode eventCode() {
        return RuntimeCode.INSTANCE_SYNCHRONIZED;
    }

    @Override
    public String topic() {
        return "redundancy";
    }

    @Override
    public Severity severity() {
        return eventCode().severity();
    }

    @Override
    public String message() {
        return eventCode().message();
    }

    @Override
    public void fields(Fields to) {
        to.put("at", site);
        to.put("instance", instance);
        to.put("from", from);
        to.put("tookMs", tookNanos / 1_000_000);
    }
}
