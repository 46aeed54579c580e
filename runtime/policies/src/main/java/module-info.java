/**
 * Provides the policies that guard calls, both for woven code and for guards without weaving, together with events,
 * metrics and configuration.
 */
@SuppressWarnings(
        "module") // Suppresses warnings about the sibling modules named here, which are compiled after this module.
module dev.reknit.policies {
    requires transitive dev.reknit;
    requires com.github.benmanes.caffeine;
    requires java.management;
    requires jdk.jfr;
    requires jdk.management;
    requires org.slf4j;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    // Woven code calls the next two packages. Applications and extensions also use dev.reknit.runtime.
    exports dev.reknit.runtime;
    exports dev.reknit.runtime.redundancy;

    // For applications and extensions.
    exports dev.reknit.runtime.circuitbreaker;
    exports dev.reknit.runtime.classify;
    exports dev.reknit.runtime.config;
    exports dev.reknit.runtime.context;
    exports dev.reknit.runtime.event;
    exports dev.reknit.runtime.jmx;
    exports dev.reknit.runtime.lock;
    exports dev.reknit.runtime.metrics;
    exports dev.reknit.runtime.reliability;
    exports dev.reknit.runtime.time;
    exports dev.reknit.runtime.view;
    exports dev.reknit.runtime.client to
            dev.reknit.springboot,
            dev.reknit.weaver;
    exports dev.reknit.runtime.repeat to
            dev.reknit.durable,
            dev.reknit.workflow;
    exports dev.reknit.runtime.internal to
            dev.reknit.aspectj,
            dev.reknit.backup,
            dev.reknit.durable,
            dev.reknit.jdbc,
            dev.reknit.shipping,
            dev.reknit.springboot,
            dev.reknit.state,
            dev.reknit.store,
            dev.reknit.testkit,
            dev.reknit.weaver,
            dev.reknit.workflow,
            reknit.cluster;

    uses dev.reknit.runtime.DeferredResult;
    uses dev.reknit.runtime.Observer;
    uses dev.reknit.runtime.PackageOpener;
    uses dev.reknit.runtime.PolicyFactory;
    uses dev.reknit.runtime.WorkflowPolicies;
    uses dev.reknit.runtime.context.ContextCarrier;
    uses dev.reknit.runtime.lock.LeaseStoreProvider;

    // This module's own policies and observers are not declared as services, but listed in code; see Services.
    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.runtime.PoliciesOpener;
}
