package dev.reknit.runtime.durable;

import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.event.Site;

/** Events about the replicas of an object, in addition to those of any pool. */
public sealed interface ReplicaEvent extends ExtensionEvent {
    @Override
    default String topic() {
        return "redundancy";
    }

    @Override
    default Severity severity() {
        return eventCode().severity();
    }

    /**
     * A standby has become the primary.
     *
     * @param site the method that was called
     * @param object the name and the key
     * @param from the number of the replica that failed
     * @param to the number of the new primary
     * @param reason how the former primary failed
     * @param source the source of the new primary's state
     * @param replayed the number of replayed calls
     * @param tookNanos the time from the failure until the new primary could take the call, in nanoseconds
     */
    record Promoted(
            Site site, String object, int from, int to, String reason, String source, long replayed, long tookNanos)
            implements ReplicaEvent {
        @Override
        public EventCode eventCode() {
            return RuntimeCode.REPLICA_PROMOTED;
        }

        @Override
        public String message() {
            return eventCode().message();
        }

        @Override
        public void fields(Fields fields) {
            fields.put("at", site);
            fields.put("object", object);
            fields.put("from", from);
            fields.put("to", to);
            fields.put("reason", reason);
            fields.put("source", source);
            fields.put("replayed", replayed);
            fields.put("tookMicros", tookNanos / 1_000);
        }
    }

    /**
     * Standbys cannot follow the primary in the way that the annotation specifies. Instead they receive the state when
     * it is needed.
     *
     * @param site the method, or the class
     * @param object the name and the key
     * @param reason the headline, code and values on one line
     */
    record Behind(Site site, String object, String reason) implements ReplicaEvent {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, RuntimeCode.values(), RuntimeCode.APPLICATION_NOTICE);
        }

        @Override
        public String message() {
            return eventCode().message();
        }

        @Override
        public void fields(Fields to) {
            to.put("at", site);
            to.put("object", object);
            Notice.fieldsIn(reason, RuntimeCode.values(), "reason", to);
        }
    }
}
