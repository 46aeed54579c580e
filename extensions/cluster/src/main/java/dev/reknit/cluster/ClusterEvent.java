package dev.reknit.cluster;

import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Severity;

/** An event of a cluster member. */
public sealed interface ClusterEvent extends ExtensionEvent {
    /** Returns the name of the store. */
    String store();

    /** Returns the name of this member. */
    String member();

    @Override
    default String topic() {
        return "cluster";
    }

    @Override
    default Severity severity() {
        return eventCode().severity();
    }

    @Override
    default void fields(Fields to) {
        to.put("store", store());
        to.put("member", member());
    }

    /** The member has an empty folder, and waits for the others to admit it. */
    record Waiting(String store, String member) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_AWAITING_ADMISSION;
        }

        @Override
        public String message() {
            return eventCode().message();
        }
    }

    /**
     * A new leader was elected.
     *
     * @param leader its name
     */
    record Elected(String store, String member, String leader) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_LEADER_ELECTED;
        }

        @Override
        public String message() {
            return eventCode().message();
        }

        @Override
        public void fields(Fields to) {
            ClusterEvent.super.fields(to);
            to.put("leader", leader);
        }
    }

    /** This member has had no leader or no quorum for three election timeouts. */
    record WithoutLeader(String store, String member) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_NO_LEADER;
        }

        @Override
        public Severity severity() {
            return eventCode().severity();
        }

        @Override
        public String message() {
            return eventCode().message();
        }
    }

    /**
     * The member was too far behind to catch up from the log, and installed a snapshot from the leader.
     *
     * @param index the last log entry that the snapshot includes
     */
    record Installed(String store, String member, long index) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_SNAPSHOT_INSTALLED;
        }

        @Override
        public String message() {
            return eventCode().message();
        }

        @Override
        public void fields(Fields to) {
            ClusterEvent.super.fields(to);
            to.put("index", index);
        }
    }

    /**
     * An object has stopped on this member, because a call cannot be applied to it.
     *
     * @param object its class and key
     * @param reason the cause
     */
    record Stuck(String store, String member, String object, String reason) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_OBJECT_STUCK;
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
            ClusterEvent.super.fields(to);
            to.put("object", object);
            to.put("reason", reason);
        }
    }

    /** The call in the log entry {@code index} was skipped. */
    record Skipped(String store, String member, String object, long index) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_CALL_SKIPPED;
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
            ClusterEvent.super.fields(to);
            to.put("object", object);
            to.put("index", index);
        }
    }

    /** An object diverged from its replicas between the entries {@code after} and {@code before}. */
    record Diverged(String store, String member, String object, long after, long before) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return ClusterCode.CLUSTER_OBJECT_DIVERGED;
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
            ClusterEvent.super.fields(to);
            to.put("object", object);
            to.put("after", after);
            to.put("before", before);
        }
    }

    /** An automatic repair or change, such as a rebuilt member. The {@link ClusterCode} identifies it. */
    record Renewed(String store, String member, String reason) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, ClusterCode.values(), RuntimeCode.APPLICATION_NOTICE);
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
            ClusterEvent.super.fields(to);
            Notice.fieldsIn(reason, ClusterCode.values(), "reason", to);
        }
    }

    /** A condition that needs an operator. The {@link ClusterCode} identifies it. */
    record Troubled(String store, String member, String reason) implements ClusterEvent {
        @Override
        public EventCode eventCode() {
            return Notice.codeIn(reason, ClusterCode.values(), RuntimeCode.APPLICATION_NOTICE);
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
            ClusterEvent.super.fields(to);
            Notice.fieldsIn(reason, ClusterCode.values(), "reason", to);
        }
    }
}
