package dev.reknit.workflow.internal;

import dev.reknit.runtime.PackageOpener;

/**
 * Lets this module take part in sharing the packages that an application has opened to Reknit.
 *
 * @hidden Internal; not part of the API.
 */
public final class WorkflowOpener implements PackageOpener {
    /** Called by the service loader. */
    public WorkflowOpener() {}

    @Override
    public void open(Module application, String packageName, Module to) {
        application.addOpens(packageName, to);
    }
}
