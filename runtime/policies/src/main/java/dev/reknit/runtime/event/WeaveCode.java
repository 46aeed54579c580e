package dev.reknit.runtime.event;

/** The codes of {@link Event.AnnotationDoubtful}: warnings of the weaver that the agent logs. */
public enum WeaveCode implements Condition {
    ANNOTATION_NOT_APPLIED("annotation not applied"),
    ANNOTATION_LEFT_TO_ASPECTJ("class already woven by AspectJ"),
    ATTRIBUTE_INEFFECTIVE("annotation attribute is ineffective"),
    ATTRIBUTE_VALUE_AMBIGUOUS("configured attribute value is ambiguous"),
    COMPOSED_ATTRIBUTE_IGNORED("attribute of a composed annotation does not reach its policy"),
    METHOD_DEFERS_WORK("method defers work beyond its annotations"),
    METHOD_CALLER_SENSITIVE("woven method sees its own class as its caller"),
    ATOMIC_DATABASE_EXCLUDED("database changes are outside the transaction"),
    ATOMIC_FILES_EXCLUDED("file changes are outside the transaction"),
    REPLAY_REPEATS_SIDE_EFFECT("replay repeats a side effect"),
    REPLAY_USES_UNSAVED_FIELD("journaled method uses a field that is not saved"),
    REPLAY_INPUT_UNRECORDED("journaled method reads an input that is not recorded"),
    REPLAY_ORDER_UNSTABLE("journaled method iterates in a nondeterministic order"),
    REPLAY_USES_OTHER_OBJECT("journaled method uses another durable object"),
    JOURNALED_METHOD_WAITS("wait() in a journaled method can deadlock"),
    WRITE_NOT_JOURNALED("method changes durable state without @Journaled"),
    RETRY_WITHOUT_ROLLBACK("exception is retried although its changes are not rolled back"),
    WRITE_INHERITED("inherited method changes state undetected"),
    WRITE_BY_REFLECTION("durable class writes fields by reflection"),
    STATE_MAY_HOLD_LAMBDA("state may hold a lambda, which cannot be saved"),
    STATE_ARGUMENT_OVERWRITTEN("recovery overwrites a constructor argument"),
    STATE_CONSTANT_UNEQUAL("constant is recovered as a copy that does not equal it"),
    STATE_CONSTANT_MUTABLE("changes to a constant are not saved"),
    STATE_TRANSIENT_UNSET("transient fields are unset after recovery"),
    STATE_CLASS_UNWOVEN("class of the state is not woven"),
    STATE_MODULE_UNWOVEN("module of the state is not woven"),
    STATE_MAY_BE_UNSAVEABLE("state may hold a value that cannot be saved"),
    STATE_LIBRARY_FIELD("field of a library cannot be rolled back or saved"),
    STATE_EMPTY("journaled class has no state"),
    STATE_BEHIND_SUPERTYPE("implementation of a declared type is not recovered exactly"),
    STATE_MAY_BE_SERVICE("thread-safe object is treated as state"),
    EPHEMERAL_UNMATCHED("name in reknit/ephemeral matches nothing"),
    CONSTANT_UNMATCHED("name in reknit/constants matches nothing"),
    CONSTANT_MAY_CHANGE("constant that is saved by name may change"),
    METHOD_TOO_LONG("method is too long to separate the writes of threads"),
    STATE_HAS_POOL_INSTANCES("instances of a pool are treated as state"),
    REST_CLIENT_UNGUARDED("policies of a REST client interface have no effect"),
    LIBRARY_UNWOVEN("named library is not woven");

    @SuppressWarnings(
            "ImmutableEnumChecker") // The warning is suppressed because the list in the definition is unmodifiable.
    private final Definition definition;

    WeaveCode(String message) {
        definition = new Definition("weave", Severity.WARN, message, "member annotation reason", "");
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
