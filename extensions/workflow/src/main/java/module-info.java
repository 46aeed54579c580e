/** Methods that finish after a crash. */
module dev.reknit.workflow {
    requires transitive dev.reknit.durable;
    requires java.management;
    requires java.sql;
    requires static org.jspecify;

    exports dev.reknit.workflow;
    exports dev.reknit.workflow.testing;

    // JMX needs an unqualified export.
    exports dev.reknit.workflow.internal;

    opens dev.reknit.workflow.internal to
            dev.reknit.durable;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.workflow.internal.WorkflowOpener;
    provides dev.reknit.runtime.WorkflowPolicies with
            dev.reknit.workflow.internal.WorkflowLayers;
}
