package dev.reknit.runtime.lock;

import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Severity;

/** Events about locks and leader election. */
public final class LeaseEvent {
    private static final String TOPIC = "lock";

    private LeaseEvent() {}

    /**
     * An attempt has acquired a lock.
     *
     * @param lease its name
     * @param token the fencing token
     */
    public record Acquired(String lease, long token) implements ExtensionEvent {
        @Override
        public EventCode eventCode() {
            return RuntimeCode.LOCK_ACQUIRED;
        }

        @Override
        public String topic() {
            return TOPIC;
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
            to.put("lease", lease);
            to.put("token", token);
        }
    }

    /**
     * This process has become the leader.
     *
     * @param lease the name of the leadership
     * @param token the fencing token
     */
    public record Leading(String lease, long token) implements ExtensionEvent {
        @Override
        public EventCode eventCode() {
            return RuntimeCode.LEADERSHIP_ACQUIRED;
        }

        @Override
        public String topic() {
            return TOPIC;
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
            to.put("lease", lease);
            to.put("token", token);
        }
    }

    /**
     * A lease was lost, or could not be acquired, renewed or released. The {@link RuntimeCode} says which.
     *
     * @param lease its name
     * @param reason the headline, code and values on one line
     */
    public record Troubled(String lease, String reason) implements ExtensionEvent {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, RuntimeCode.values(), RuntimeCode.APPLICATION_NOTICE);
        }

        @Override
        public String topic() {
            return TOPIC;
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
            to.put("lease", lease);
            Notice.fieldsIn(reason, RuntimeCode.values(), "reason", to);
        }
    }
}
