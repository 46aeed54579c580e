package dev.reknit.runtime.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of a database error. Classifiers, transactions, stores and workflows all read it from this table.
 *
 * <p>A constant lists SQL states, classes of states (two characters), and error codes of MySQL and MariaDB (after a
 * {@code #}). A state takes precedence over a code, and a code over a class. Codes count only with the states that
 * these servers share among unrelated errors, because other databases use the same numbers.
 */
public enum SqlCondition {
    /** The server could not be reached, or does not accept connections yet. */
    NOT_CONNECTED("08001 08004 57P03"),
    /** The server, the database or the user has too many connections. */
    CONNECTION_LIMIT("53300 #1040 #1203 #1226"),
    /** A connection has failed, before or after a request. The codes are Connector/J's for a lack of hosts. */
    CONNECTION_FAILED("08 90067 90098 90121 #1000001 #1000002"),
    /** An open session has ended. */
    SESSION_LOST("08003 08006 08S02 57P01 57P02 57P05 #1927 #4031"),
    /** The server has ended a session because its transaction was idle or open for too long. */
    TRANSACTION_EXPIRED("25P03 25P04"),
    /**
     * The driver does not know whether the request took effect. With 25S03, MariaDB's driver has replaced a lost
     * session; it may report a lost transaction although that has committed.
     */
    OUTCOME_UNKNOWN("08007 25S03 40003"),
    /** A timeout or an operator has cancelled the request. */
    CANCELLED("57 70 HYT00 HYT01"),
    /** The server lacks disk space or memory, or its operating system has failed. */
    RESOURCE_FAILURE("53 58"),
    /** The transaction is read-only, as on a standby. */
    READ_ONLY("25006"),
    /** A deadlock or a serialization failure. Connector/J also reports a lock timeout this way. */
    CONFLICT("40001 40P01"),
    /** PostgreSQL has not granted a lock in time. */
    LOCK_UNAVAILABLE("55P03"),
    /**
     * Another rejection that may not recur. The codes mean: a row has changed since the snapshot, a full table, a lock
     * timeout, a read-only server (two), and MariaDB's deadlock over the auto-increment lock.
     */
    TEMPORARILY_REJECTED("40 #1020 #1114 #1205 #1290 #1836 #1467"),
    /**
     * Invalid data, a violated constraint, or an error that a trigger raises on purpose. The codes mean: a truncated,
     * missing or malformed value, a value without a partition, and a failed check of a table or view.
     */
    INVALID_DATA("22 23 44 45 P0 40002 #1265 #1364 #1423 #1300 #1366 #1411 #1525 #3854 #1526 #1369 #3819"),
    /** A trigger or function has failed. */
    ROUTINE_FAILED("09 27 2F 38"),
    /** The statement is wrong, or not allowed for this user or in this transaction. */
    INVALID_STATEMENT("02 0A 21 25 42"),
    /** The statement exceeds a fixed limit of the server. */
    TOO_COMPLEX("54"),
    /** The server has rejected the credentials. */
    LOGIN_DENIED("28"),
    /** The server has found a bug or corrupt data. */
    INTERNAL_ERROR("XX"),
    /** Any other error, also one without a state. */
    OTHER("");

    private static final Set<String> GENERAL_STATES = Set.of("HY000", "01000", "25000", "42000", "70100");
    private static final Map<String, SqlCondition> BY_KEY = new HashMap<>();

    static {
        for (SqlCondition each : values()) {
            for (String key : each.keys.split(" ", -1)) {
                BY_KEY.put(key, each);
            }
        }
    }

    private final String keys;

    SqlCondition(String keys) {
        this.keys = keys;
    }

    /** Returns the meaning of an SQL state and a vendor's error code. */
    public static SqlCondition of(@Nullable String state, int code) {
        if (state == null || state.length() < 2) {
            return OTHER;
        }
        SqlCondition exact = BY_KEY.get(GENERAL_STATES.contains(state) ? "#" + code : state);
        return exact != null ? exact : BY_KEY.getOrDefault(state.substring(0, 2), OTHER);
    }

    /** Returns whether a connection could not be opened, or its session has ended. */
    public boolean isConnectionFailure() {
        return switch (this) {
            case NOT_CONNECTED, CONNECTION_LIMIT, CONNECTION_FAILED -> true;
            default -> followsRequest();
        };
    }

    /** Returns whether a session has ended, or an outcome is unknown, so that a request may have been sent. */
    public boolean followsRequest() {
        return this == SESSION_LOST || this == TRANSACTION_EXPIRED || this == OUTCOME_UNKNOWN;
    }

    /** Returns whether the same operation may succeed later. */
    public boolean isTemporary() {
        return switch (this) {
            case CANCELLED, RESOURCE_FAILURE, READ_ONLY, CONFLICT, LOCK_UNAVAILABLE, TEMPORARILY_REJECTED -> true;
            default -> isConnectionFailure();
        };
    }

    /** Returns whether the server has rejected the changes themselves, and would do so again. */
    public boolean rejectsChanges() {
        return this == INVALID_DATA || this == ROUTINE_FAILED;
    }
}
