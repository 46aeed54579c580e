package dev.reknit.cluster;

import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Severity;

/** What happens to a member of a cluster. */
public sealed interface ClusterEvent extends ExtensionEvent {
    /** The store whose objects the members have. */
    String store();

    /** The name of this member. */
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
     * Another member leads from now on.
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

    /** For a while there has been no leader: this member reaches no majority of the others. */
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
     * The member was so far behind that it has got all objects from the leader.
     *
     * @param index the last entry of the log that is in them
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
     * An object does not go on in this member, since it cannot make a call.
     *
     * @param object its class and key
     * @param reason why not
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

    /** The call of the entry {@code index} was given up. */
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

    /** An object holds something else here than in the others. That came about between the entries {@code after} and {@code before}. */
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

    /** An object, or the whole member, is rebuilt from the others. */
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
