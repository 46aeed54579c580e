/** Methods that finish after a crash. */
@SuppressWarnings("module") // The modules of the qualified exports are built later.
module dev.reknit.workflow {
    requires transitive dev.reknit.durable;
    requires java.management;
    requires java.sql;
    requires static org.jspecify;

    exports dev.reknit.workflow;
    exports dev.reknit.workflow.testing;
    exports dev.reknit.workflow.internal;
    exports dev.reknit.workflow.internal.engine to
            dev.reknit.springboot;
    exports dev.reknit.workflow.internal.execution to
            dev.reknit.springai;
    // JMX needs unqualified exports.
    exports dev.reknit.workflow.internal.operator;
    exports dev.reknit.workflow.internal.store;

    opens dev.reknit.workflow.internal to
            dev.reknit.durable;
    opens dev.reknit.workflow.internal.store to
            dev.reknit.durable;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.workflow.internal.WorkflowOpener;
    provides dev.reknit.runtime.WorkflowPolicies with
            dev.reknit.workflow.internal.WorkflowLayers;
}
