/** Objects that survive a crash: encoding, journals, checkpoints and transactions. */
@SuppressWarnings("module") // The modules of the qualified export are built later.
module dev.reknit.durable {
    requires transitive dev.reknit.backup;
    requires transitive dev.reknit.shipping;
    requires transitive dev.reknit.state;
    requires transitive dev.reknit.store;
    requires com.github.benmanes.caffeine;
    requires java.management;
    requires jdk.unsupported;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports dev.reknit.runtime.atomic;
    exports dev.reknit.runtime.durable;
    exports dev.reknit.runtime.durable.backup to
            dev.reknit.policies;
    exports dev.reknit.runtime.durable.check to
            dev.reknit.testkit,
            dev.reknit.workflow;
    exports dev.reknit.runtime.durable.context to
            dev.reknit.workflow;
    exports dev.reknit.runtime.durable.registry to
            dev.reknit.workflow;
    exports dev.reknit.runtime.durable.shared to
            dev.reknit.jdbc;
    exports dev.reknit.runtime.encoding;
    exports dev.reknit.runtime.encoding.bytebuddy;
    exports dev.reknit.runtime.encoding.compare to
            dev.reknit.workflow,
            reknit.cluster;
    exports dev.reknit.runtime.encoding.read to
            dev.reknit.workflow;
    exports dev.reknit.runtime.encoding.stored to
            dev.reknit.workflow;
    exports dev.reknit.runtime.encoding.types;
    exports dev.reknit.runtime.encoding.write to
            dev.reknit.workflow;
    exports dev.reknit.runtime.journal;
    exports dev.reknit.runtime.journal.commands;

    uses dev.reknit.runtime.encoding.StateCodec;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.runtime.durable.DurableOpener;
}
